using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Load.Prometheus;
using ShardConsole.ControlPlane.Load.Prometheus.Core;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.Prometheus;

/// <summary>One shard of two segments used 100 millicores throughout the first day. Measurements begin on the second.</summary>
public sealed class EstimateTests : IDisposable
{
    private const long Day = 86_400;

    private static readonly int[] Owners = [0, 0];

    private readonly TestDatabase database = new();
    private readonly FrameTable table;
    private readonly EstimateStore store;

    public EstimateTests() => store = new EstimateStore(database, table = new FrameTable(database));

    public void Dispose() => database.Dispose();

    [Fact]
    public async Task The_split_follows_the_first_measurements_and_then_each_hour_of_a_measured_day()
    {
        await MeasureAsync(0, 3, 1);
        var estimate = await ImportAsync();
        Assert.Equal([75, 25], await ImportedAsync(hour: 12));
        Assert.Null(await new EstimatedFrames(table, Owners).RefineAsync(estimate, At(1.5), default));

        for (var hour = 1; hour < 24; hour++)
        {
            await MeasureAsync(hour, hour == 12 ? 1 : 3, hour == 12 ? 9 : 1);
        }

        await store.RefineAsync(estimate, (await new EstimatedFrames(table, Owners).RefineAsync(estimate, At(2), default))!, default);

        Assert.Equal([10, 90], await ImportedAsync(hour: 12));
        Assert.Equal([75, 25], await ImportedAsync(hour: 13));
        Assert.True((await store.ReadAsync(default))!.IsRefined);
    }

    [Fact]
    public async Task A_second_import_replaces_the_first()
    {
        await MeasureAsync(0, 1, 1);
        await ImportAsync();
        await ImportAsync();

        Assert.Equal([50, 50], await ImportedAsync(hour: 3));
        Assert.Equal(
            [("done", true, false), ("taken back", true, false)],
            new ImportStore(database).List(9).Select(row => (row.State, row.IsEstimated, row.IsGenerated)));
    }

    [Fact]
    public async Task Nothing_is_divided_before_load_was_measured() =>
        Assert.Contains(
            "No load was measured", (await Assert.ThrowsAsync<PrometheusException>(ImportAsync)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void No_policy_approves_a_plan_that_rests_on_an_estimate(bool isEstimated, bool approves)
    {
        var facts = new PolicyFacts("load", 1, 1, 1, 60) { IsEstimated = isEstimated };

        Assert.Equal(approves, AutoApply.Decide(new AutoApplyPolicy("all", true, 9, 9, 0, 0), [], facts, At(1)).Approves);
    }

    private static DateTimeOffset At(double days) => DateTimeOffset.UnixEpoch.AddDays(days);

    private Task MeasureAsync(int hour, double first, double second)
    {
        var frame = new MetricFrame(2);
        frame.Add(0, first, 3600, covers: true);
        frame.Add(1, second, 3600, covers: true);
        var row = new FrameRow
        {
            Tier = (byte)HistoryTier.Hour,
            Metric = (byte)LoadMetric.Cpu,
            Start = Day + (3600 * hour),
            Data = frame.Encode()
        };
        return table.WriteAsync([row], [], default);
    }

    private async Task<Estimate> ImportAsync()
    {
        var steps = Enumerable.Range(0, 288)
            .Select(i => new ShardStep(300 * i, new Dictionary<LoadMetric, double[]> { [LoadMetric.Cpu] = [100] }));
        var history = new ShardHistory([.. steps], 0, new PrometheusPreview(At(0), At(1), [], [], []));
        var frames = await new EstimatedFrames(table, Owners).DivideAsync(history, At(1.01), default);
        await new PrometheusImport(store, table)
            .KeepAsync(new("p", history.Preview, new(0, At(1), Owners, 0, false), frames), "ann", At(1), default);
        return (await store.ReadAsync(default))!;
    }

    private async Task<IEnumerable<double>> ImportedAsync(int hour)
    {
        var row = Assert.Single(await table.ReadAsync(HistoryTier.FiveMinutes, LoadMetric.Cpu, 3600 * hour, (3600 * hour) + 1, default));
        return Owners.Select((_, segment) => Math.Round(MetricFrame.Decode(row.Data, 2)!.Mean(segment, LoadMetric.Cpu, 300)));
    }
}
