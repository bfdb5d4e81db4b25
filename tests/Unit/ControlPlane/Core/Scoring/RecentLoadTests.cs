using System.Collections;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

/// <summary>What the last hour tells of a segment is found once, however often scores are made.</summary>
public sealed class RecentLoadTests
{
    [Fact]
    public void The_hour_is_read_once_and_what_is_measured_counts_each_time()
    {
        var buckets = new Counted([.. Enumerable.Range(0, 12).Select(i => new float[] { 100 + (10 * i), 50 })]);
        var measured = new MeasuredLoad([210, 50], []) { RecentCpu = buckets };
        var first = measured.Estimate(LoadRole.Lead, 0);
        Assert.Equal(ReactiveEstimate.Of(210, [.. buckets.Select(b => b[0])], 5), first);

        var reads = buckets.Reads;
        Assert.Equal(first with { Now = 400 }, (measured with { Cpu = [400, 50] }).Estimate(LoadRole.Lead, 0));
        Assert.Equal(reads, buckets.Reads);
    }

    private sealed class Counted(IReadOnlyList<float[]> columns) : IReadOnlyList<float[]>
    {
        public int Reads { get; private set; }

        public int Count => columns.Count;

        public float[] this[int index]
        {
            get
            {
                Reads++;
                return columns[index];
            }
        }

        public IEnumerator<float[]> GetEnumerator() => columns.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
