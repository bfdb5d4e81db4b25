using System.Runtime.Versioning;

namespace ShardConsole.Shared.Startup;

/// <summary>Guards the code that only Linux can run: procfs, cgroups, epoll, thread scheduling and fdatasync.</summary>
public static class HostSystem
{
    /// <summary>For tests: with the value 1, a process on Linux runs the fallbacks that macOS and Windows use.</summary>
    public const string NoLinuxVariable = "SHARDCONSOLE_TEST_NO_LINUX";

#pragma warning disable RS0030 // This is the replacement.
    [SupportedOSPlatformGuard("linux")]
    public static bool IsLinux { get; } = OperatingSystem.IsLinux() && Environment.GetEnvironmentVariable(NoLinuxVariable) != "1";
#pragma warning restore RS0030
}
