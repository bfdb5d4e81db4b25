using System.Text.Json;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.Prometheus.Core;

namespace ShardConsole.Unit.ControlPlane.Load.Prometheus;

/// <summary>Three noisy days of two Valkey primaries, a and b. Both use 200 millicores, and three times that around noon.</summary>
public sealed class HistoryAuditTests
{
    private const int DaySteps = 288, Steps = 3 * DaySteps;

    private readonly Random random = new(62);
    private readonly Dictionary<Signal, Func<int, double>> ofA = new() { [Signal.Cpu] = Usual };

    private WatchedCluster cluster = new(["a:1", "b:1"], [new("a:1", "", 0), new("b:1", "", 1)], [0, 1])
    {
        IsValkey = true,
        MemoryLimitBytes = 1 << 30,
    };

    [Fact]
    public void A_plausible_history_has_no_warning() => Assert.Empty(Read().Preview.Warnings);

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 0)]
    [InlineData(true, DaySteps)]
    public void Active_time_replaces_the_cpu_time_of_a_thread_that_busy_polls(bool hasIoThreadsToday, int exportedFrom)
    {
        cluster = cluster with { HasIoThreads = hasIoThreadsToday };
        (ofA[Signal.Cpu], ofA[Signal.ActiveTime]) = (_ => 980, step => step < exportedFrom ? double.NaN : 200);

        var history = Read();

        Assert.Equal(Steps - exportedFrom, history.Steps.Count);
        Assert.InRange(history.Preview.Shards[0].PeakMillicores, 200, 210);
        Assert.Equal(exportedFrom > 0, history.Preview.Warnings.Any(w => w.Contains("of a:1 are skipped", StringComparison.Ordinal)));
    }

    // Active time is wall time, so it includes the time in which a CPU limit throttles the server.
    [Fact]
    public void Without_io_threads_the_cpu_time_counts()
    {
        ofA[Signal.ActiveTime] = step => 1.5 * Usual(step);

        Assert.InRange(Read().Preview.Shards[0].PeakMillicores, 600, 630);
    }

    [Theory]
    [InlineData("threads today", "redis_exporter 1.87 or later. The same applies to 1")]
    [InlineData("threads once", "redis_exporter 1.87 or later")]
    [InlineData("cores", "cores for 6")]
    [InlineData("limit", "of --node-cpu 250")]
    [InlineData("stopped", "a:1 shows no CPU time at all for 3")]
    [InlineData("memory", "above today's limit")]
    [InlineData("spike", "mixes several servers' counters")]
    public void An_implausible_history_is_flagged_with_its_cause(string fault, string warning)
    {
        cluster = cluster with { HasIoThreads = fault == "threads today", CapacityMillicores = fault == "limit" ? 250 : 1000 };
        ofA[Signal.IoThreads] = step => fault == "threads once" && step is > 140 and < 150 ? 1 : 0;
        ofA[Signal.Memory] = step => fault == "memory" && step < DaySteps ? 4e9 : 1e9;
        ofA[Signal.Cpu] = step => fault switch
        {
            "cores" => 4 * Usual(step),
            "stopped" when step is >= 400 and < 436 => 0,
            "spike" when step == 517 => 3e5,
            _ => Usual(step),
        };

        var preview = Read().Preview;

        Assert.Contains(warning, Assert.Single(preview.Warnings), StringComparison.Ordinal);
        Assert.InRange(preview.Shards[0].PeakMillicores, 600, 2520);
    }

    [Fact]
    public void A_history_that_is_mostly_impossible_is_refused_with_its_cause()
    {
        ofA[Signal.Cpu] = step => step % 5 == 0 ? Usual(step) : 9e4;

        Assert.Contains("Scrape each server by its own", Assert.Throws<PrometheusException>(Read).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(200, 230, "")]
    [InlineData(900, 200, nameof(DoubtKind.OtherReading))]
    [InlineData(200, 700, nameof(DoubtKind.OtherReading))]
    [InlineData(8, 9, nameof(DoubtKind.OtherLevel))]
    [InlineData(640, 600, nameof(DoubtKind.OtherLevel))]
    public void The_history_is_compared_with_the_load_measured_now(double importedNow, double measured, string expected)
    {
        ofA[Signal.Cpu] = step => step >= Steps - 24 ? importedNow : Usual(step);
        ShardStep[] now = [new(300 * Steps, new Dictionary<LoadMetric, double[]> { [LoadMetric.Cpu] = [measured, 190] })];

        var doubts = LoadComparison.Doubts(Read().Steps, now, cluster).ToList();

        Assert.Equal(expected, string.Join(',', doubts.Select(doubt => doubt.Kind)));
        Assert.All(doubts, doubt => Assert.Equal(("a:1", measured), (doubt.Server, doubt.Reference)));
    }

    [Fact]
    public void A_cluster_that_the_last_release_stored_is_read_with_a_whole_core()
    {
        var stored = JsonSerializer.Deserialize<WatchedCluster>(
            """{"Primaries":["a:1"],"Servers":[{"Address":"a:1","RunId":"r","Shard":0}],"Owners":[0,0]}""")!;

        Assert.Equal(("a:1", 1000, 0), (stored.Servers[0].Address, stored.CapacityMillicores, stored.MemoryLimitBytes));
    }

    private static double Usual(int step) => step % DaySteps is >= 132 and < 156 ? 600 : 200;

    private ShardHistory Read()
    {
        ExporterSeries Of(string server, Func<int, double> value) => new(
            new Dictionary<string, string> { ["instance"] = server, ["role"] = "master" },
            [.. Enumerable.Range(0, Steps).Select(step => (float)(value(step) * (0.95 + (0.1 * random.NextDouble()))))]);

        var series = Enum.GetValues<Signal>().ToDictionary(signal => signal, IReadOnlyList<ExporterSeries> (signal) => signal switch
        {
            Signal.Cpu => [Of("a:1", ofA[signal]), Of("b:1", Usual)],
            Signal.Info => [Of("a:1", _ => 1), Of("b:1", _ => 1)],
            _ => ofA.TryGetValue(signal, out var value) ? [Of("a:1", value)] : [],
        });
        return ShardHistory.Of(new ExporterHistory(0, Steps, series[Signal.Info], series), cluster, "{}");
    }
}
