package tranca;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * A wrapper that refuses statements after its transaction has ended. A thread of the transaction's work may outlive the
 * work, for example after the timeout of a future. Its statement would then follow the ROLLBACK, and commit a document
 * whose number has returned.
 *
 * <p>It is used for pools whose connections are proxies, such as Tomcat's. {@link Connections#discard} does not work
 * there, because the pool would hand out the dead connection again.
 */
final class GuardedConnection {
  /**
   * All public interfaces of a class. The wrapper implements the driver's interfaces too, because a program may cast to
   * them.
   */
  private static final ClassValue<Class<?>[]> INTERFACES = new ClassValue<>() {
    @Override
    protected Class<?>[] computeValue(Class<?> type) {
      Set<Class<?>> all = new LinkedHashSet<>(List.of(type.getInterfaces()));
      for (Class<?> one : type.getInterfaces()) all.addAll(List.of(get(one)));
      if (type.getSuperclass() != null) all.addAll(List.of(get(type.getSuperclass())));
      all.removeIf(one -> !Modifier.isPublic(one.getModifiers()) || !one.getModule().isExported(one.getPackageName()));
      return all.toArray(new Class<?>[0]);
    }
  };

  final Connection view;
  private final ReentrantReadWriteLock running = new ReentrantReadWriteLock();
  private volatile boolean isOpen = true;

  GuardedConnection(Connection connection) {
    view = (Connection) guard(connection);
  }

  /** Refuses further statements, and waits for those that have begun, as the driver's ROLLBACK would. */
  void end() {
    isOpen = false;
    running.writeLock().lock();
    running.writeLock().unlock();
  }

  private Object guard(Object target) {
    Class<?> type = target.getClass();
    return Proxy.newProxyInstance(type.getClassLoader(), INTERFACES.get(type), (proxy, method, args) -> {
      if (method.getName().startsWith("execute")) return execute(target, proxy, method, args);
      Object result = TrackedConnection.forward(target, proxy, method, args);
      Class<?> declared = method.getReturnType();
      if (declared == Connection.class) return view;
      return result != null && declared.isInterface() && Statement.class.isAssignableFrom(declared) ? guard(result) : result;
    });
  }

  private Object execute(Object target, Object proxy, Method method, Object[] args) throws Throwable {
    running.readLock().lock();
    try {
      if (isOpen) return TrackedConnection.forward(target, proxy, method, args);
      TrancaException ended = Mistake.of("transactionEnded", method.getName());
      throw new SQLException(ended.getMessage(), ended);
    } finally {
      running.readLock().unlock();
    }
  }
}
