using System;
using System.Linq;
using System.Reflection;

// Prints the public names of the .NET client, with which it is compiled, as src/last-manual/kinds.ts describes them.
var assembly = Assembly.GetExecutingAssembly();
foreach (var type in assembly.GetExportedTypes())
{
    var name = type.Name.Split('`')[0];
    Console.WriteLine(name);
    foreach (var member in type.GetMembers().Where(one => one.DeclaringType.Assembly == assembly))
    {
        var path = member is ConstructorInfo ? $"{name} new-{name}" : $"{name} {member.Name}";
        Console.WriteLine($"{path}\t{member}");
        if (member is PropertyInfo { SetMethod.IsPublic: true }) Console.WriteLine($"{path} (set)");
        foreach (var parameter in (member as MethodBase)?.GetParameters() ?? [])
            if (parameter.IsOptional) Console.WriteLine($"{path} {parameter.Name}");
    }
}
