using System.Runtime.CompilerServices;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>
/// Makes the processes that tests start compile their code lazily. A production node optimizes every method at its first call,
/// which about doubles the CPU time of the short-lived nodes here.
/// </summary>
internal static class QuickStart
{
    [ModuleInitializer]
    internal static void Apply()
    {
        Environment.SetEnvironmentVariable("DOTNET_TC_QuickJit", "1");

        // The runtime's default of 100 ms, in hexadecimal.
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCountingDelayMs", "64");
    }
}
