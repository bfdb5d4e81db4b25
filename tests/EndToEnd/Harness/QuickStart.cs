using System.Runtime.CompilerServices;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>
/// Makes the processes that tests start compile their code lazily. A production node optimizes every method at its first call,
/// which about doubles the CPU time of the short-lived nodes here.
/// </summary>
internal static class QuickStart
{
    /// <summary>Names the program of a control plane's local nodes.</summary>
    public const string LocalNodeVariable = "SHARDCONSOLE_LocalCluster__AgentPath";

    [ModuleInitializer]
    internal static void Apply()
    {
        Environment.SetEnvironmentVariable(LocalNodeVariable, NodeProcess.Native);
        Environment.SetEnvironmentVariable("DOTNET_TC_QuickJit", "1");

        // Count calls from the start. By default nothing is optimized while new methods are still being compiled.
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCountingDelayMs", "0");

        // Optimize a method after 16,384 calls instead of 30. For most methods of a short-lived process it never pays.
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", "4000");

        // Saves remapping a page for each compiled method.
        Environment.SetEnvironmentVariable("DOTNET_EnableWriteXorExecute", "0");

        // Idle pool threads that spin take the cores from the other processes.
        Environment.SetEnvironmentVariable("DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", "0");

        // The control plane spends a tenth of its CPU time on keeping its heap small.
        Environment.SetEnvironmentVariable("DOTNET_GCConserveMemory", "0");
        Environment.SetEnvironmentVariable("DOTNET_GCgen0MaxBudget", "4000000");

        // For the compiler of the install tests. Both programs have it off already.
        Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "0");
    }
}
