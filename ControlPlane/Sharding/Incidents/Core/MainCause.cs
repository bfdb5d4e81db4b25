using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Why a node is busy or full, in sentences that may name keys; empty if that is unknown.</summary>
internal static class MainCause
{
    public static string OfCpu(ClusterTerms terms, string node) => HeatText.MainCause(terms.Explain(node), withRemedy: true).Trim();

    public static string OfMemory(ClusterTerms terms, string node) => MemoryText.MainCause(terms.Explain(node)?.Memory).Trim();
}
