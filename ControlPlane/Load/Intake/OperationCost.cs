using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>
/// What a request costs, in microseconds, for everything above the fleet. It fits nothing itself: on our nodes <see cref="CostModel"/>
/// tells reads from writes, and a polled server's requests cost what its fleet has charged them. Not safe for concurrent use.
/// </summary>
internal sealed class OperationCost(int segments)
{
    /// <summary>Assumed until measured, µs.</summary>
    public const double DefaultRead = 20;

    /// <summary>Assumed until measured, µs.</summary>
    public const double DefaultWrite = 60;

    /// <summary>Assumed until measured, µs.</summary>
    public const double DefaultFollow = 30;

    /// <summary>Weight of the defaults, in operations squared: overruled by about a hundred operations a second.</summary>
    private const double Prior = 2e5;

    private const double Measured = 50 * Prior;

    /// <summary>With it, a thousand followed writes weigh as much as the default.</summary>
    private const double FollowerWeight = Prior / 1000;

    private const double RecentKeep = 0.97;
    private const double CostlyMicros = 200;
    private const double MaxWeight = 16;

    /// <summary>Costly commands that take more CPU than this in one report are a workload, and not an idle server's health checks.</summary>
    private const double BusyMicros = 10_000;

    private const double MaxBusyWeight = 4;

    private const double LeastMicros = 0.5;

    /// <summary>A larger fall of the cost under saturation is more likely a change in the kind of requests.</summary>
    private const float MostBatchingGain = 1.5f;

    private readonly CostModel model = new(segments);
    private readonly float[] unsaturated = [.. Enumerable.Repeat(float.NaN, segments)];

    // Each report is weighted by its requests.
    private readonly CostWindow led = new(), followed = new();
    private bool isMixed;
    private (double Requests, double Cpu) recent;

    /// <summary>Whether recent requests outweigh the defaults by far. On an idle cluster the costs drift back to the defaults.</summary>
    public bool IsMeasured => led.Sum() is var (reads, writes, _, _) && reads + writes + Prior >= Measured;

    /// <summary>Adds the report of one of our nodes.</summary>
    public void Add(IReadOnlyList<SegmentLoad> loads)
    {
        static double Kib(SegmentLoad load) => (load.BytesIn + load.BytesOut) / 1024.0;

        foreach (var load in loads.Where(load => load.Segment.Value < segments))
        {
            model.Add(load.Segment.Value, new Operations(load.Reads, load.Writes, Kib(load), load.ScannedKeys), load.CpuMicros);
        }

        Add(new Operations(loads.Sum(l => l.Reads), loads.Sum(l => l.Writes), loads.Sum(Kib)), loads.Sum(l => l.CpuMicros));
    }

    /// <summary>Adds commands that are not told apart, so reads and writes both get their mean cost.</summary>
    public void AddMixed(double commands, double cpuMicros)
    {
        Add(new Operations(commands, 0, 0), cpuMicros);
        isMixed = true;
    }

    /// <summary>Adds what the followers of one moment spent on a number of writes.</summary>
    public void AddFollower(double count, double cpuMicros) => followed.Add(new Operations(0, count, 0), cpuMicros, FollowerWeight);

    /// <summary>The costs as they stand, each at least 0.5 µs.</summary>
    public (double Read, double Write, double Follow) Current()
    {
        var ((reads, writes, kib, cpu), followers) = (led.Sum(), followed.Sum());
        var follow = Math.Max(LeastMicros, (followers.CpuMicros + (Prior * DefaultFollow)) / (followers.Writes + Prior));
        var (requests, prices) = (reads + writes, model.Common());
        if (requests < 1)
        {
            return (DefaultRead, DefaultWrite, follow);
        }

        // The model gives the proportions. It ignores outliers, so the level comes from the measured CPU.
        var ofBytes = prices.Kib * kib / requests;
        var read = Math.Max(LeastMicros, prices.Read + ofBytes);
        var write = isMixed ? read : Math.Max(LeastMicros, prices.Write + ofBytes);
        var level = cpu / ((reads * read) + (writes * write));
        double Drawn(double assumed, double price, double seen) =>
            Math.Max(LeastMicros, double.Lerp(assumed, level * price, seen / (seen + Prior)));

        return (Drawn(DefaultRead, read, reads), Drawn(DefaultWrite, write, isMixed ? requests : writes), follow);
    }

    /// <inheritdoc cref="CostModel.Of"/>
    public OperationPrices PricesOf(int segment) => model.Of(segment);

    /// <summary>Remembers what a segment's traffic cost just before its node saturated.</summary>
    public void Saturated(int segment, float millicores, float bytesPerSecond) =>
        unsaturated[segment] = CostModel.PerByte(millicores, bytesPerSecond);

    /// <summary>
    /// That cost as a multiple of the present one; 1 if either is unknown. A saturated server works through its queue in batches, so its
    /// segments look lighter than they will be after a move.
    /// </summary>
    public float BatchingGain(int segment, float millicores, float bytesPerSecond) =>
        unsaturated[segment] / CostModel.PerByte(millicores, bytesPerSecond) is var gain && float.IsFinite(gain)
            ? Math.Clamp(gain, 1, MostBatchingGain) : 1;

    private void Add(Operations done, double cpuMicros)
    {
        // A few costly commands can keep a server busy. They are as much evidence as many cheap ones, and must overrule the defaults.
        // One costly report among cheap ones is a stall, and gets no such weight.
        var requests = done.Reads + done.Writes;
        recent = ((RecentKeep * recent.Requests) + requests, (RecentKeep * recent.Cpu) + cpuMicros);
        var micros = requests > 0 ? Math.Min(cpuMicros / requests, recent.Cpu / recent.Requests) : 0;
        var boost = Math.Clamp(micros / CostlyMicros, 1, MaxWeight);
        boost *= boost > 1 ? Math.Clamp(cpuMicros / BusyMicros, 1, MaxBusyWeight) : 1;
        led.Add(done, cpuMicros, boost * boost * requests);
    }
}
