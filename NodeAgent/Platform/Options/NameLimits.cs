namespace ShardConsole.NodeAgent.Platform.Options;

/// <summary>Limits on the names that gossip carries.</summary>
internal static class NameLimits
{
    /// <summary>Longest node name, zone or cluster id, in UTF-8 bytes.</summary>
    public const int MaxNameBytes = 64;

    /// <summary>Longest host, in UTF-8 bytes: the longest DNS name.</summary>
    public const int MaxHostBytes = 253;
}
