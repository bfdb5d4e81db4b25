using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Why a node is busy or full, in sentences that may name keys; empty if that is unknown.</summary>
internal static class MainCause
{
    public static string OfCpu(ClusterTerms terms, string node) => HeatText.MainCause(terms.Explain(node), withRemedy: true).Trim();

    public static string OfMemory(ClusterTerms terms, string node) => MemoryText.MainCause(terms.Explain(node)?.Memory).Trim();

    /// <summary>The largest part is not to blame for a growth, so this waits until a part is seen to grow.</summary>
    public static string OfGrowth(ClusterTerms terms, string node) =>
        terms.Explain(node)?.Memory is { Causes: [{ BytesPerSecond: > 0 }, ..] } memory ? MemoryText.MainCause(memory).Trim() : "";
}
