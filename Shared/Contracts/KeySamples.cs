using ShardConsole.Shared.Cluster;

namespace ShardConsole.Shared.Contracts;

/// <summary>A stored key and its size.</summary>
public readonly record struct SampledKey(KeyName Name, long Bytes);

/// <summary>Asks a node for a few random keys of segments that it leads.</summary>
public sealed record KeySampleRequest(IReadOnlyList<int> Segments)
{
    /// <summary>POST to a node's admin port: an array of <see cref="KeySample"/>. Older nodes answer 404.</summary>
    public const string Route = "/v1/keys/sample";

    /// <summary>A node ignores further segments.</summary>
    public const int MaxSegments = 64;
}

/// <summary>The keys that were drawn from one segment, with replacement.</summary>
public sealed record KeySample(int Segment, IReadOnlyList<SampledKey> Keys);
