using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Health;
using ShardConsole.ControlPlane.Sharding.Health.Core;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.ControlPlane.Core.Planning;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.ControlPlane.Sharding.Timeline;

namespace ShardConsole.Unit.ControlPlane.Sharding.Conditions;

/// <summary>A recorded cluster under every source of conditions.</summary>
internal sealed class ConditionScene : IDisposable
{
    private static readonly ScoreBoard CalmBoard = new ClusterCase { Nodes = 3, Shards = 3, Threshold = 840 }.Loaded(9, 9, 9).Board();

    private static readonly ConditionRule[] Notices = [ConditionTable.ImportFailed, ConditionTable.EventLearned, ConditionTable.KeyExpires];

    private readonly RecordingPlane plane;
    private readonly IRecordedCluster cluster;
    private Dictionary<int, PrimaryMark> marks = [];

    public ConditionScene(ServerKinds engine)
    {
        Type[] sources = [typeof(ICapacityQueries), typeof(IPromises), typeof(IScalingStatus), typeof(IJobStatus)];
        plane = new RecordingPlane(World, further:
        [
            .. sources.Select(type => ServiceDescriptor.Singleton(type, Findings)), ServiceDescriptor.Singleton(Configuration),
            ServiceDescriptor.Singleton(_ => new Punctuality(OwnClock)), ServiceDescriptor.Singleton(new PlanningOptions()),
            ServiceDescriptor.Singleton<ActionList, ActionList>(),
        ]);
        World.Fleet.Capabilities = FleetCapabilities.All with { HasPrimaries = engine != ServerKinds.Nodes };
        var clients = plane.Get<ClientHistory>();
        cluster = engine == ServerKinds.Nodes ? new RecordedNodes(clients) : new RecordedServers(engine, clients);
    }

    public PlanWorld World { get; } = new();

    public Readings First { get; set; } = Readings.Calm;

    public PlaneFindings Findings { get; } = new();

    public ConfigurationStatus Configuration { get; } = new();

    /// <summary>Advancing it makes the control plane's timers late.</summary>
    public FakeTimeProvider OwnClock { get; } = new();

    public FakeCluster Forecasts => (FakeCluster)plane.Get<IForecastReader>();

    public ClusterHealth Health => plane.Get<HealthMonitor>().Current;

    /// <summary>Returns the kinds that hold after the next poll.</summary>
    public async Task<List<string>> PollAsync()
    {
        World.Real.Advance(TimeSpan.FromSeconds(IRecordedCluster.PollSeconds));
        var polled = cluster.Poll(First, World.Real.GetUtcNow());
        var state = World.Fleet.State = polled with { Migrations = [.. polled.Migrations, .. Findings.Migrations] };
        var (clients, sent) = (plane.Get<ClientHistory>(), World.Real.GetUtcNow().AddSeconds(-4));
        clients.AddProbe(new(state.Nodes[1].Id, sent, sent, 0));
        clients.AddProbe(new(state.Nodes[0].Id, sent, sent, 0));
        clients.AddProbe(new(state.Nodes[0].Id, sent, sent.AddMilliseconds(First.StallMs), First.StallMs));
        plane.Get<HealthMonitor>().Check();
        var members = state.Nodes.Select(node => new MemberLoad(node.Member, node.IsServing, node.Use) { Evicts = node.Evicts });
        var board = Findings.Board ?? CalmBoard with { Members = [.. members] };
        (var found, marks) = DataLoss.Find(marks, state);
        found.AddRange(await plane.Get<ConditionReader>().ReadAsync(default));
        found.AddRange(
            new LoadConditions(state, board, Overloads.Of(board), Relief.None, ClusterTerms.OwnNodes, _ => new("k", 0.9, 9)).Find());
        found.AddRange(PlanConditions.OfPlans(Findings.Plans, state));
        var items = await plane.Get<ActionList>().ReadAsync(default);
        var rules = found.Select(condition => condition.Rule).Concat(Notices.IntersectBy(items.Select(i => i.Kind), rule => rule.ItemKind));
        var isUnrelieved = Findings.Planning is { } result && UnrelievedOverload.Of(result, ClusterTerms.OwnNodes) is not null;
        return [.. (isUnrelieved ? rules.Append(ConditionTable.Unrelieved) : rules).Select(rule => rule.Kind)];
    }

    public void Store(object row)
    {
        using var db = World.Database.CreateDbContext();
        db.Add(row);
        db.SaveChanges();
    }

    /// <summary>Removes every cause.</summary>
    public void Cure()
    {
        (First, Configuration.Alerts, Forecasts.Forecast, Forecasts.Result) = (new() { Flushes = First.Flushes }, [], null, null);
        Findings.Clear();
        OwnClock.Advance(TimeSpan.FromMinutes(2));
        using var db = World.Database.CreateDbContext();
        db.Imports.ExecuteDelete();
        db.EventProposals.ExecuteDelete();
        db.ApiKeys.ExecuteDelete();
    }

    public void Dispose()
    {
        plane.Dispose();
        World.Dispose();
    }
}
