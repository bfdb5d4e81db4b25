using ShardConsole.Shared.Cluster;

namespace ShardConsole.Shared.Contracts;

/// <summary>A stored key and its size.</summary>
public readonly record struct SampledKey(KeyName Name, long Bytes);

/// <summary>Asks a node for a few random keys of segments that it leads.</summary>
public sealed record KeySampleRequest(IReadOnlyList<int> Segments)
{
    /// <summary>POST to a node's admin port: an array of <see cref="KeySample"/>.</summary>
    public const string Route = "/v1/keys/sample";

    /// <summary>A node ignores further segments.</summary>
    public const int MaxSegments = 64;

    /// <summary>A node ignores further keys.</summary>
    public const int MaxKeys = 256;

    /// <summary>Keys of those segments that are to be weighed.</summary>
    public IReadOnlyList<string>? Keys { get; init; }
}

/// <summary>All keys of a small segment, or some that were drawn from a larger one, with replacement.</summary>
public sealed record KeySample(int Segment, IReadOnlyList<SampledKey> Keys)
{
    /// <summary>The keys of the request that the segment has.</summary>
    public IReadOnlyList<SampledKey>? Weighed { get; init; }
}
