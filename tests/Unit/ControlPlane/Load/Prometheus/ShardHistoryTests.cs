using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.Prometheus.Core;

namespace ShardConsole.Unit.ControlPlane.Load.Prometheus;

/// <summary>Two shards over 100 steps: the pods a1 and a2 use 300 millicores as a primary, and b1 uses 100.</summary>
public sealed class ShardHistoryTests
{
    private const int Steps = 100;

    private static readonly WatchedCluster Cluster = new(
        ["10.0.0.1:6379", "10.0.0.2:6379"],
        [new("10.0.0.1:6379", "run-a1", 0), new("10.0.0.3:6379", "run-a2", 0), new("10.0.0.2:6379", "run-b1", 1)], [0, 0, 1, 1]);

    private readonly List<Life> lives = [new("a1", 300), new("a2", 5, Role: "slave"), new("b1", 100)];
    private Func<int, float> size = _ => 2;

    [Fact]
    public void A_shard_follows_its_primary_through_a_failover_that_shows_two_primaries_for_a_step()
    {
        lives[0] = lives[0] with { From = 50 };
        lives[1] = lives[1] with { From = 51 };
        lives.AddRange(new Life("a2", 300, To: 51), new Life("a1", 5, To: 50, Role: "slave"));

        var history = Read();

        Assert.Equal(Steps, history.Steps.Count);
        Assert.All(history.Steps, step => Assert.Equal([300, 100], step.Values[LoadMetric.Cpu]));
        Assert.Equal([5, 0], history.Steps[0].Values[LoadMetric.FollowerCpu]);
    }

    [Fact]
    public void A_replaced_server_inherits_the_shard_that_lacks_a_primary()
    {
        lives[2] = lives[2] with { From = 40 };
        lives.Add(new Life("old", 70, To: 40));

        var history = Read();

        Assert.Equal([300, 70], history.Steps[0].Values[LoadMetric.Cpu]);
        Assert.Equal(["b1", "old"], history.Preview.Shards[1].Series);
    }

    [Fact]
    public void Before_a_resize_only_the_total_is_used()
    {
        lives.Add(new Life("removed", 50, To: 30));
        size = step => step < 30 ? 3 : 2;

        var history = Read();

        Assert.Equal([[450], [300, 100]], history.Steps.Skip(29).Take(2).Select(step => step.Values[LoadMetric.Cpu]));
        Assert.Equal((30 * 300, "removed"), (history.LayoutSince, Assert.Single(history.Preview.Former)));
        Assert.Contains(
            history.Preview.Warnings, warning => warning.StartsWith("Slots moved at about 1970-01-01 02:30", StringComparison.Ordinal));
    }

    [Fact]
    public void Keys_that_jump_between_shards_are_a_change_of_layout()
    {
        lives[0] = lives[0] with { Keys = step => step < 60 ? 9000 : 5000 };
        lives[2] = lives[2] with { Keys = step => step < 60 ? 1000 : 5000 };

        Assert.Equal(60 * 300, Read().LayoutSince);
    }

    [Fact]
    public void A_gap_stays_a_gap_and_is_reported()
    {
        lives[2] = lives[2] with { From = 40 };
        lives.Add(new Life("b1", 100, To: 16));

        var history = Read();

        Assert.Equal(Steps - 24, history.Steps.Count);
        Assert.Contains("at most for 2 h from 1970-01-01 01:20 UTC", history.Preview.Warnings[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("gaps", "lacks a primary's series")]
    [InlineData("young", "Only 25 minutes")]
    [InlineData("nothing", "No current series")]
    [InlineData("two", "outside this cluster (x1). Add cluster=\"shop\" to the selector.")]
    [InlineData("other", "only servers of another cluster")]
    [InlineData("partial", "no server of the shard of 10.0.0.2:6379")]
    [InlineData("two before", "matches a second cluster before")]
    public void Unusable_series_are_refused_with_the_cause(string fault, string message)
    {
        Life[] changed = fault switch
        {
            "gaps" => [lives[0], new("b1", 100, To: 20), new("b1", 100, From: 90)],
            "young" => [lives[0], new("b1", 100, From: 95)],
            "two" => [.. lives, new("x1", 1)],
            "other" => [new("x1", 1)],
            "partial" => [lives[0]],
            "two before" => [.. lives, new("x1", 1, To: 50), new("x2", 1, To: 50)],
            _ => [],
        };
        lives.Clear();
        lives.AddRange(changed);

        Assert.Contains(message, Assert.Throws<PrometheusException>(Read).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Load_is_divided_by_measured_shares_within_a_shard_or_within_the_cluster()
    {
        Assert.Equal([75, 25, 20, 20], SlotSplit.Divide([100, 40], Cluster.Owners, [3, 1, 0, float.NaN]));
        Assert.Equal([30, 10, 60, 0], SlotSplit.Divide([100], Cluster.Owners, [3, 1, 6, 0]));
    }

    [Theory]
    [InlineData("job=\"valkey\"", "{job=\"valkey\"}")]
    [InlineData("{job=~\"v.*\", env!='a}b'}", "{job=~\"v.*\", env!='a}b'}")]
    [InlineData("{job=valkey}", null)]
    [InlineData("{job=\"a\"} or up{}", null)]
    public void A_selector_is_a_list_of_label_matchers(string text, string? selector) =>
        Assert.Equal(selector, ExporterQueries.Selector(text));

    private ShardHistory Read()
    {
        List<ExporterSeries> Of(Func<Life, int, float> value) => lives.ConvertAll(life => new ExporterSeries(
            new Dictionary<string, string>
            {
                ["pod"] = life.Pod,
                ["role"] = life.Role,
                ["run_id"] = $"run-{life.Pod}",
                ["cluster"] = life.Pod[0] == 'x' ? "other" : "shop",
            },
            [.. Enumerable.Range(0, Steps).Select(step => step >= life.From && step < life.To ? value(life, step) : float.NaN)]));

        var series = Enum.GetValues<Signal>().ToDictionary(signal => signal, IReadOnlyList<ExporterSeries> (signal) => signal switch
        {
            Signal.ClusterSize => [new(new Dictionary<string, string>(), [.. Enumerable.Range(0, Steps).Select(size)])],
            Signal.Cpu => Of((life, _) => life.Cpu),
            Signal.Keys => Of((life, step) => life.Keys?.Invoke(step) ?? 1000),
            Signal.ActiveTime or Signal.IoThreads => [],
            _ => Of((_, _) => 1),
        });
        return ShardHistory.Of(new ExporterHistory(0, Steps, [.. series[Signal.Info].Where(s => s.Values[^1] > 0)], series), Cluster, "{}");
    }

    private sealed record Life(string Pod, float Cpu, int From = 0, int To = Steps, string Role = "master", Func<int, float>? Keys = null);
}
