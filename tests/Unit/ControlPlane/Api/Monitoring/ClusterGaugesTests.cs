using System.Text;
using Prometheus;
using ShardConsole.ControlPlane.Api.Monitoring;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Api.Monitoring;

public sealed class ClusterGaugesTests
{
    [Fact]
    public async Task Durations_are_real_seconds_and_unknown_values_have_no_sample()
    {
        var now = TestClock.Start;
        var summary = new ClusterSummary(
            "c-1", "test", true, "n1", 1, false, "", now.AddMinutes(-10), null, 0, 0, MigrationLimits.Default, 0, 0, now, 60, false);
        ShardRow Shard(ushort id, double peak, DateTimeOffset? crossesAt) =>
            new(new ShardId(id), default, default, [], 1, 0, 0, 0, 125, peak, null, 250, crossesAt);
        NodeRow Node(string name, DateTimeOffset? fullAt) => new(
            default, name, "", NodeHealth.Alive, default!, default!, [new("memory", 0.5, 1, null, 1, 0.7) { FullAt = fullAt }], [], [], "",
            0, [], new Dictionary<string, int>());
        var registry = Metrics.NewCustomRegistry();
        var gauges = new ClusterGauges(new Gauges(Metrics.WithCustomRegistry(registry)), summary);

        gauges.AddHealth([Node("n1", now.AddHours(1)), Node("n2", null)]);
        gauges.AddForecast(new ForecastSkill(0.25, double.NaN), TimeSpan.FromMinutes(5));
        gauges.AddShards([Shard(1, 500, now.AddHours(2)), Shard(2, 375, now.AddMinutes(-1)), Shard(3, double.NaN, null)]);

        using var text = new MemoryStream();
        await registry.CollectAndExportAsTextAsync(text, TestContext.Current.CancellationToken);
        var samples = Encoding.UTF8.GetString(text.ToArray()).Split('\n').Where(line => line is not ([] or ['#', ..]))
            .Select(line => line["shardconsole_".Length..]).Order(StringComparer.Ordinal);
        Assert.Equal(
            [
                "cluster_time_to_memory_full_seconds{node=\"n1\"} 60",
                "forecast_age_seconds 10",
                "forecast_interval_seconds 5",
                "forecast_skill_ratio{horizon=\"1h\"} 0.25",
                "shard_predicted_load_cores{shard=\"s-01\"} 0.5",
                "shard_predicted_load_cores{shard=\"s-02\"} 0.375",
                "shard_time_to_threshold_seconds{shard=\"s-01\"} 120",
                "shard_time_to_threshold_seconds{shard=\"s-02\"} 0",
            ],
            samples.Where(line => line.Split('_') is ["forecast", ..] or [_, "predicted" or "time", ..]));
    }
}
