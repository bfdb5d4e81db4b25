using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Load;

/// <summary>Counts what clients do. Lock-free, never throws, never allocates.</summary>
internal interface ILoadRecorder
{
    /// <summary>A served command on a segment, as leader.</summary>
    /// <param name="segment">The segment.</param>
    /// <param name="isWrite">Whether it was an acknowledged write.</param>
    /// <param name="bytesIn">Request bytes.</param>
    /// <param name="bytesOut">Reply bytes.</param>
    /// <param name="cpuTicks">Time spent on it on a processor, in ticks of the node's TimeProvider (an estimate).</param>
    /// <param name="latencyTicks">From parsed to replied, in the same ticks.</param>
    void Served(SegmentId segment, bool isWrite, int bytesIn, int bytesOut, long cpuTicks, long latencyTicks);

    /// <summary>A hint that <see cref="Served"/> will come for a segment: its counters can be fetched from memory while something else is done.</summary>
    /// <param name="segment">The segment.</param>
    /// <param name="latencyTicks">About how long the command will have taken from parsed to replied.</param>
    void Expect(SegmentId segment, long latencyTicks);

    /// <summary>Keys that a command over the whole key space walked in a segment, as leader. Their CPU is the command's.</summary>
    void Scanned(SegmentId segment, long keys);

    /// <summary>CPU of a command that is still running on a segment. <see cref="Served"/> must not count it again.</summary>
    void Worked(SegmentId segment, long cpuTicks);

    /// <summary>Takes what belongs to no key, and slow commands. Unlike the other members, it takes a short lock.</summary>
    WorkLog Work { get; }

    /// <summary>Entries applied as follower.</summary>
    void Followed(SegmentId segment, long cpuTicks);

    /// <summary>Whether the next command should be offered to <see cref="Sample"/>.</summary>
    bool WantsSample { get; }

    /// <summary>Offers one command to the sampled query log.</summary>
    void Sample(ReadOnlySpan<byte> command, SegmentId segment, ReadOnlySpan<byte> key, long connection);
}
