import java.io.File;
import java.lang.reflect.Modifier;

/** Prints the public names of the compiled Java client in the given folder, as src/last-manual/kinds.ts describes them. */
final class Names {
  public static void main(String[] arguments) throws ClassNotFoundException {
    for (String file : new File(arguments[0], "tranca").list()) {
      Class<?> type = Class.forName("tranca." + file.replace(".class", ""), false, Names.class.getClassLoader());
      if (!isPublic(type)) continue;
      String name = type.getSimpleName();
      System.out.println(name);
      for (var one : type.getConstructors()) System.out.println(name + " new-" + name + "\t" + one.toGenericString());
      for (var one : type.getFields()) System.out.println(name + " " + one.getName() + "\t" + one.toGenericString());
      for (var one : type.getMethods()) {
        if (!one.getDeclaringClass().getPackageName().equals("tranca")) continue;
        System.out.println(name + " " + one.getName() + "\t" + one.toGenericString());
      }
    }
  }

  private static boolean isPublic(Class<?> type) {
    return type == null || Modifier.isPublic(type.getModifiers()) && isPublic(type.getEnclosingClass());
  }
}
