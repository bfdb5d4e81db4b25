namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>What a provisioner last said about the limits of its servers. Safe for concurrent use.</summary>
internal sealed class PodLimits
{
    private volatile IReadOnlyList<ServerRule> rules = [];

    public IReadOnlyList<ServerRule> Rules { get => rules; set => rules = value; }
}
