using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>Everything that keeps, approves and carries out plans, over the two-node cluster of <see cref="Reports"/> and an empty database.</summary>
internal sealed class PlanWorld : IDisposable
{
    private readonly ServiceProvider services;
    private readonly IFleet driven;

    /// <param name="other">The fleet instead of <see cref="Fleet"/>.</param>
    /// <param name="stored">Settings that another host has stored, and that this one has not validated.</param>
    public PlanWorld(IFleet? other = null, Func<SettingsValues, SettingsValues>? stored = null, TestDatabase? database = null)
    {
        Database = database ?? new();
        var fleet = other ?? Fleet;
        Clock = TestClock.Model(Real);
        var start = new SettingsStart(new ScoringOptions(), new PlanningOptions(), new ApprovalOptions(), new RolloutOptions(), new ForecastOptions());
        if (stored is not null)
        {
            using var db = Database.CreateDbContext();
            db.SettingsVersions.Add(new() { Version = 1, Differences = SettingsJson.Differences(start.Values, stored(start.Values)) });
            db.SaveChanges();
        }

        services = PlanServices.Of(Database, fleet, Patterns, Clock, Real);
        Desk = Get<PlanDesk>();
        Fleet.State = Reports.State();
        driven = fleet;
    }

    public TestDatabase Database { get; }

    public FakeTimeProvider Real { get; } = TestClock.Real();

    public ModelClock Clock { get; }

    public ScriptedFleet Fleet { get; } = new();

    public ScriptedPatterns Patterns { get; } = new();

    public LoadIntake Intake => Get<LoadIntake>();

    public HistoryStore History => Get<HistoryStore>();

    public ForecastStore Forecasts => Get<ForecastStore>();

    public ScoreKeeper Scores => Get<ScoreKeeper>();

    public PlanStore Plans => Get<PlanStore>();

    public PlanCheck Check => Get<PlanCheck>();

    public PlanGates Gates => Get<PlanGates>();

    public AuditTrail Audit => Get<AuditTrail>();

    public PlanDesk Desk { get; }

    public SteeringDesk Steering => Get<SteeringDesk>();

    public PlanMaker Maker => Get<PlanMaker>();

    public PlanningInputs Inputs => Get<PlanningInputs>();

    public PromiseMonitor Promises => Get<PromiseMonitor>();

    public MembershipPlans Membership => Get<MembershipPlans>();

    public SettingsStore Settings => Get<SettingsStore>();

    public SettingsDesk SettingsDesk => Get<SettingsDesk>();

    /// <summary>What the clients' 99th percentile is, milliseconds.</summary>
    public double ClientP99Ms { get; set; } = double.NaN;

    /// <summary>Puts other settings in force.</summary>
    public async Task SetAsync(Func<SettingsValues, SettingsValues> change) =>
        Assert.True((await Settings.ChangeAsync(now => (change(now.Values), null), "root", "", null, default)).Done);

    /// <summary>A plan that moves even segments from shard 1 to shard 2; the reason makes it another plan.</summary>
    public static Plan Of(string reason, params int[] segments) => new(
        "load", TestClock.Start, 1, reason,
        [.. segments.Select((s, i) => new Move(i + 1, new SegmentId((ushort)s), Reports.S1, Reports.S2, 40, 1000, "because"))],
        new PlanPreconditions([Reports.S1, Reports.S2], [Reports.N1, Reports.N2], 0.3, [100, 100]));

    public async Task<StoredPlan> ProposeAsync(Plan plan, PlanBasis? basis = null)
    {
        await Plans.ProposeAsync(plan, new PlanFindings(1000, 1.5, 1.1, 30, 0, 0.9, null, null, [], [], "no policy") { Basis = basis }, "planner", default);
        return (await Plans.FindAsync(plan.Hash, default))!;
    }

    public async Task<StoredPlan> FindAsync(Plan plan) => (await Plans.FindAsync(plan.Hash, default))!;

    public PlanJob Job() => Get<PlanJob>();

    public T Get<T>()
        where T : notnull => services.GetRequiredService<T>();

    /// <summary>A driver as after a start of the program.</summary>
    public RolloutDriver Driver(RolloutOptions? options = null) =>
        new(Plans, Check, Gates, driven, Settings, () => ClientP99Ms, options ?? new RolloutOptions(), Clock, Real, NullLogger<RolloutDriver>.Instance);

    public void Dispose()
    {
        services.Dispose();
        Database.Dispose();
    }
}
