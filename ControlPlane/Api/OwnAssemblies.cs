using System.Reflection;
using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Api;

/// <summary>The control plane's assemblies. Requests and options use types of both.</summary>
internal static class OwnAssemblies
{
    public static IReadOnlyList<Assembly> All { get; } = [typeof(OwnAssemblies).Assembly, typeof(Planner).Assembly];

    public static Type? FindType(string fullName) => All.Select(assembly => assembly.GetType(fullName)).OfType<Type>().FirstOrDefault();
}
