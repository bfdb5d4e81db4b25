using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;
using ShardConsole.Shared.Startup;
using static System.IO.Path;

namespace ShardConsole.ControlPlane.Fleets.LocalCluster;

/// <summary>Locates the node program that was built or published with the control plane.</summary>
internal static class AgentProgram
{
    private const string Name = "ShardConsole.NodeAgent";
    private const string NativeName = "shardconsole-node";

    private static readonly string ExecutableSuffix = OperatingSystem.IsWindows() ? ".exe" : "";

    /// <summary>Its path: the native build if installed, else the self-contained executable or a .dll. The file may be missing.</summary>
    public static string Path
    {
        get
        {
            var here = TrimEndingDirectorySeparator(AppContext.BaseDirectory);
            if (NativeIn(here, Avx2.IsSupported && Bmi2.IsSupported && Fma.IsSupported) is { } native)
            {
                return native;
            }

            if (here == TrimEndingDirectorySeparator(RuntimeEnvironment.GetRuntimeDirectory()))
            {
                return Combine(here, Name + ExecutableSuffix);
            }

            // In a checkout each project has its own output folder: artifacts/bin/<project>/<configuration>.
            var installed = Combine(here, $"{Name}.dll");
            var built = GetFullPath(Combine(here, "..", "..", "NodeAgent", GetFileName(here), $"{Name}.dll"));
            return !File.Exists(installed) && File.Exists(built) ? built : installed;
        }
    }

    /// <summary>The fastest native build in a folder that the processor can run; null if there is none.</summary>
    public static string? NativeIn(string folder, bool hasAvx2)
    {
        string[] names = hasAvx2 ? [$"{NativeName}-avx2", NativeName] : [NativeName];
        return names.Select(name => Combine(folder, name)).FirstOrDefault(File.Exists);
    }

    /// <summary>Checks that the files of a node program exist.</summary>
    /// <exception cref="StartupException">One is missing.</exception>
    public static void Check(string program)
    {
        if (FilesOf(program).FirstOrDefault(file => !File.Exists(file)) is { } missing)
        {
            var remedy = program == Path ? "Reinstall ShardConsole, or rebuild the checkout." : "Correct or remove LocalCluster:AgentPath.";
            throw new StartupException($"The node program is missing: there is no file {missing}. {remedy}");
        }
    }

    /// <summary>The executable and the leading arguments that start a node program.</summary>
    public static string[] Command(string program) => IsLibrary(program) ? [DotnetHost(), program] : [program];

    private static string[] FilesOf(string program)
    {
        if (IsLibrary(program))
        {
            return [program, ChangeExtension(program, ".runtimeconfig.json")];
        }

        var isLauncher = GetFileName(program) is Name or $"{Name}.exe";
        return isLauncher ? [program, .. FilesOf(Join(GetDirectoryName(program), $"{Name}.dll"))] : [program];
    }

    private static bool IsLibrary(string program) => program.EndsWith(".dll", StringComparison.Ordinal);

    // The host of the running runtime (<root>/shared/Microsoft.NETCore.App/<version>), because a service may have none on its PATH.
    private static string DotnetHost()
    {
        var host = GetFullPath(Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", "dotnet" + ExecutableSuffix));
        return File.Exists(host) ? host : "dotnet";
    }
}
