using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>What REST reads, over the scripted fleet; load is NaN in every second column, as gaps are.</summary>
internal sealed class FakeCluster(ScriptedFleet fleet) : IClusterQueries, IHistoryReader, IForecastReader, ISegmentList, IForecastTrigger
{
    public event Action? Changed;

    public ForecastFrame? Forecast { get; set; }

    public ForecastResult? Result { get; set; }

    public int SegmentCount { get; set; } = 64;

    public DateTimeOffset? Oldest => TestClock.Start.AddDays(-1);

    public TimeSpan Interval => TimeSpan.FromMinutes(5);

    public long MergedTurns => 0;

    public double LearntShare => 1;

    public void RaiseChanged() => Changed?.Invoke();

    /// <summary>Changes the summary, to stand for another kind of cluster.</summary>
    public Func<ClusterSummary, ClusterSummary> Shape { get; set; } = summary => summary;

    public SlotLayout? OwnLayout() => fleet.State.OwnLayout;

    public ClusterSummary Summary() => Shape(new(
        Reports.Cluster, "test", true, "n1", fleet.State.Map.Epoch, fleet.State.Halted, fleet.State.HaltedBy, null, "nothing was measured yet", 0, 0, fleet.State.Limits,
        double.NaN, 0, TestClock.Start, 1, false));

    public ShardMap Map() => fleet.State.Map;

    public IReadOnlyList<NodeRow> Nodes() => [.. fleet.State.Nodes.Select(n => new NodeRow(
        n.Id, n.Member.Name, "", n.Health, n.Member.Capacity, n.Use, [new DimensionUse("cpu", 0.5, double.NaN, null, double.PositiveInfinity, 0.7)], [Reports.S1], [], "1", 0,
        [double.NaN], new Dictionary<string, int>()))];

    public IReadOnlyList<ShardRow> Shards() => ShardRows.Of(fleet.State, null, null, 250);

    public Task<Overview> OverviewAsync(CancellationToken cancellation) => throw new InvalidOperationException("made to fail");

    public Task<Overview> OverviewAtAsync(DateTimeOffset at, CancellationToken cancellation) => Task.FromResult(new Overview(
        double.NaN, double.NaN, "", double.NaN, null, 12, 0.5, 0, double.NaN, double.NaN, new LoadSeries("mcore", [at], [1], [], [], [], []), new ShardStrips([], 0, [], []), []));

    public Task<IReadOnlyList<NeedsYou>> NeedsAsync(CancellationToken cancellation) => Task.FromResult<IReadOnlyList<NeedsYou>>([]);

    public Task<SegmentDetail?> SegmentAsync(SegmentId segment, CancellationToken cancellation) => Task.FromResult<SegmentDetail?>(null);

    public Task<IReadOnlyList<SearchHit>> SearchAsync(string text, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<SearchHit>>([new SearchHit("key", text, "", Urls.Overview)]);

    public IReadOnlyList<MigrationRow> Migrations() => [.. fleet.State.Migrations.Select(m => new MigrationRow(
        m, m.PlanHash, Reports.N1, Reports.N2, double.NaN, double.NaN, "", TestClock.Start, m.Phase.IsEnded() ? TestClock.Start : null))];

    public KeyGroupReport Groups { get; set; } = KeyGroupReport.Empty;

    public IReadOnlyList<ServerClients> ServerClients { get; set; } = [];

    public KeyGroupReport KeyGroups() => Groups;

    public IReadOnlyList<ServerClients> Clients(TimeSpan span) => ServerClients;

    public IReadOnlyList<MoveRate> MoveRates() => [new MoveRate(TestClock.Start, 1000, double.NaN)];

    public Task<SegmentMatrix> ReadAsync(LoadMetric metric, DateTimeOffset from, DateTimeOffset to, TimeSpan step, CancellationToken cancellation)
    {
        var columns = (int)((to - from) / step);
        return Task.FromResult(new SegmentMatrix(
            [.. Enumerable.Range(0, columns).Select(c => from + (c * step))], [.. Enumerable.Repeat(step, columns)],
            [.. Enumerable.Range(0, columns).Select(c => Enumerable.Range(0, SegmentCount).Select(s => c % 2 == 0 ? s : float.NaN).ToArray())]));
    }

    public ForecastFrame? Latest(LoadMetric metric) => Forecast;

    public ForecastResult? LatestResult(LoadMetric metric) => Result;

    public Task<SegmentMatrix> ForecastOfThePastAsync(LoadMetric metric, TimeSpan lead, DateTimeOffset from, DateTimeOffset to, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public IReadOnlyList<SegmentRow> Segments() => [.. Enumerable.Range(0, SegmentCount).Select(i => new SegmentRow(
        new SegmentId((ushort)i), 256 * i, (256 * i) + 255, fleet.State.Map.Owners[i], Reports.N1, i, 100 * i, double.NaN, 0, double.NaN, double.NaN, null, double.NaN))];

    public Task<bool> RunNowAsync(CancellationToken cancellation) => Task.FromResult(Forecast is not null);
}
