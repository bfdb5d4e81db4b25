using ShardConsole.NodeAgent.Load;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Redis.Routing;

/// <summary>Remembers what was counted.</summary>
internal sealed class FakeLoad : ILoadRecorder
{
    public List<(SegmentId Segment, bool IsWrite, int BytesIn, int BytesOut)> Counted { get; } = [];

    /// <summary>Keys walked by commands over the key space.</summary>
    public long Walked { get; private set; }

    public bool WantsSample => false;

    public void Served(SegmentId segment, bool isWrite, int bytesIn, int bytesOut, long cpuTicks, long latencyTicks)
    {
        lock (Counted)
        {
            Counted.Add((segment, isWrite, bytesIn, bytesOut));
        }
    }

    /// <summary>Called before each attempt at a read, on the thread that makes it.</summary>
    public Action? OnExpect { get; set; }

    public void Expect(SegmentId segment, long latencyTicks) => OnExpect?.Invoke();

    public WorkLog Work { get; } = new(TimeProvider.System);

    public void Scanned(SegmentId segment, long keys) => Walked += keys;

    public List<long> WorkedTicks { get; } = [];

    public void Worked(SegmentId segment, long cpuTicks) => WorkedTicks.Add(cpuTicks);

    public void Followed(SegmentId segment, long cpuTicks)
    {
    }

    public void Sample(ReadOnlySpan<byte> command, SegmentId segment, ReadOnlySpan<byte> key, long connection)
    {
    }
}
