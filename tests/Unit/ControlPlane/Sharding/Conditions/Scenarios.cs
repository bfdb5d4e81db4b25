using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.ControlPlane.Sharding.Incidents;
using ShardConsole.Unit.Support;
using ClusterCase = ShardConsole.Unit.ControlPlane.Core.Planning.ClusterCase;

namespace ShardConsole.Unit.ControlPlane.Sharding.Conditions;

/// <summary>A cause for each kind of condition. It is applied before each poll, until the condition holds.</summary>
internal static class Scenarios
{
    private static readonly ForecastFrame Forecast = new(TestClock.Start, LoadMetric.Cpu, [], [], [], [], [], [], [], []);

    public static readonly IReadOnlyDictionary<string, Cause> All = new Dictionary<string, Cause>
    {
        ["data-lost"] = Reads(new() { Keys = 0, Flushes = 1 }),
        ["cluster-unreachable"] = Reads(new() { Down = 6 }),
        ["server-down"] = Reads(new() { Down = 1 }),
        ["connection-limit"] = Reads(new() { Connections = Readings.MaxClients }),
        ["client-errors"] = Reads(new() { Error = "CLUSTERDOWN" }),
        ["error-rate"] = Reads(new() { Error = "WRONGTYPE" }),
        ["memory-full"] = Reads(new() { Memory = Readings.MaxMemory }),
        ["memory-errors"] = Reads(new() { Error = "OOM" }),
        ["memory-high"] = Reads(new() { Memory = Readings.MaxMemory * 4 / 5 }),
        ["client-buffers"] = Reads(new() { Buffers = Readings.MaxMemory / 3 }),
        ["cache-displaced"] = Does(s =>
            s.First = new() { Policy = "volatile-lru", Keys = s.First.Keys + 2000, Memory = s.First.Memory + 1_000_000 }),
        ["stalls"] = Reads(new() { StallMs = 600 }),
        ["errors-rose"] = Reads(new() { Error = "NOPERM" }),
        ["hits-fell"] = Reads(new() { Policy = "allkeys-lru", Misses = 38 }),
        ["limit-near"] = Does(s => s.First = new() { Connections = s.First.Connections + 15 }),
        ["saturated"] = Reads(new() { Millicores = 950 }),
        ["overload"] = Reads(new() { Millicores = 850 }),
        ["keyless-load"] = Reads(new() { Millicores = 600, KeylessMillicores = 500 }),
        ["traffic-high"] = Reads(new() { Network = Readings.MaxNetwork }),

        ["replicas-inconsistent"] = Node(new() { Check = CheckOutcome.Unrepaired }),
        ["replica-repaired"] = Node(new() { Check = CheckOutcome.Repaired }),
        ["orphans"] = Node(new() { Orphans = [new(new SegmentId(3), "Retained", 4, Reports.S2, 1, 2, 3)] }),
        ["shards-unavailable"] = Node(new() { Status = s => s with { Replicas = [] } }),
        ["under-replicated"] = Node(new() { Status = s => s with { Replicas = [.. s.Replicas.Where(FleetNode.Leads)] } }),
        ["no-meta-leader"] = Node(new() { HasMetaLeader = false }),
        ["node-fault"] = Node(new() { Status = s => s with { Problems = [new("Disk full", "Free it.", IsFault: true)] } }),
        ["node-warning"] = Node(new() { Status = s => s with { Problems = [new("Little disk space", "Free it.")] } }),

        ["disk-error"] = Server(new() { Info = "aof_last_write_status:err" }),
        ["save-failed"] = Server(new() { Info = "rdb_last_bgsave_status:err" }),
        ["too-few-replicas"] = Server(new() { Info = "min_slaves_good_slaves:0" }),
        ["writes-paused"] = Server(new() { Info = "paused_actions:write paused_reason:client_pause" }),
        ["clients-blocked"] = Server(new() { Info = "blocked_clients:4 total_blocking_keys:0" }),
        ["partial-info"] = Server(new() { Info = "maxmemory:" }),
        ["cpu-unknown"] = Server(new() { Info = "used_cpu_user: used_cpu_sys:" }),
        ["cpu-overstated"] = Server(new() { Info = "io_threads_active:1" }),
        ["full-syncs"] = Does(s => s.First = new() { Server = new() { Info = $"sync_full:{s.World.Real.GetUtcNow().Ticks}" } }),
        ["replica-lag"] = Server(new() { Info = "master_repl_offset:90000000 slave0:state=online,offset=1" }),
        ["moves-hindered"] = Server(new() { Lines = ("0-4095", $"0-4095 [7->-{new string('b', 40)}]") }),
        ["link-down"] = Server(new() { Info = "master_link_status:down", OfReplica = true }),
        ["replica-errors"] = Reads(new() { Error = "MASTERDOWN", Server = new() { OfReplica = true } }),
        ["script-busy"] = Server(new() { Refusal = PollError.Busy }),
        ["loading"] = Server(new() { Refusal = PollError.Loading }),
        ["sign-in-refused"] = Server(new() { Refusal = PollError.SignIn }),
        ["cluster-fail"] = Server(new() { IsClusterOk = false }),
        ["slots-unowned"] = Server(new() { Lines = ("0-4095", "1-4095") }),
        ["bus-unreachable"] = Server(new() { Lines = (".1:7001@0 master", ".1:7001@0 master,fail?") }),
        ["no-failover"] = Server(new() { Lines = ("slave a", "slave,nofailover a") }),
        ["shared-majority"] = Server(new() { Zones = "aacbca" }),
        ["too-few-domains"] = Server(new() { Zones = "aabbba" }),
        ["replica-too-small"] = Server(new() { Info = "maxmemory:1000", OfReplica = true }),
        ["shared-copies"] = Server(new() { Zones = "abcaca" }),
        ["throttled"] = Reads(new() { Millicores = 120, Server = new() { Plateau = 120 } }),
        ["cpu-limit"] = Does(s =>
            s.First = new() { Millicores = 120, Server = new() { Plateau = s.First.Server.Plateau > 0 ? null : 120 } }),
        ["move-harm"] = Server(new() { Ledger = WithEvictingMove }),
        ["moves-paused"] = Server(new()
        {
            Ledger = l => l with { Record = l.Record with { Halt = new("system", "A stall.", TestClock.Start) { IsAutomatic = true } } },
        }),

        ["hot-key"] = Does(s => s.Findings.Board = new ClusterCase().Loaded(130, 10).Board()),
        ["shard-overload"] = Does(s => s.Findings.Board = new ClusterCase().With(1, 40, 40, 40).With(2, 10).Board()),
        ["overload-predicted"] = Does(s => s.Findings.Board = new ClusterCase { Shape = step => step < 12 ? 1 : 20 }.Loaded(50, 5).Board()),
        ["memory-runs-out"] = Does(s =>
        {
            var board = new ClusterCase().Loaded(5, 5).Board();
            var course = new ResourceCourse(s.World.Fleet.State.Nodes[0].Id, NodeResource.Memory, []) { FullAt = board.MadeAt.AddHours(1) };
            s.Findings.Board = board with { Outlook = board.Outlook with { Resources = [course] } };
        }),
        ["unrelieved"] = Does(s => s.Findings.Planning = new(null, null, null!, [], [])
        {
            NoPlan = NoPlan.NoMoveHelps,
            Findings = [new(FindingKind.Overload, SubjectKind.Node, "n1", FindingResource.Cpu, default, default, 0.7, 1, 1, default)],
        }),
        ["capacity-short"] = Does(s => s.Findings.Latest = FakeCapacity.Report(null)),
        ["capacity-runs-out"] = Does(s => s.Findings.Latest = FakeCapacity.Report(null)),
        ["promise-missed"] = Does(s => s.Findings.Missed = new Dictionary<string, PlanPromise>
        {
            ["7c1e94d0"] = new(PromiseVerdict.Missed) { Nodes = [new(Reports.N1, "n1", 0.6, 0.9, 1, PromiseMiss.NotRelieved)] },
        }),
        ["clients-hurt"] = s => s.World.Settings.HoldPoliciesAsync(
            [new("7c1e94d0", new(ClientTroubleKind.Redirects, "n1", 40, 0, s.World.Real.GetUtcNow()))], default),
        ["plan-waiting"] = Does(s => s.Findings.Plans = [OrdinaryCache.PlanFor(Reports.N1, PlanState.Proposed)]),
        ["plan-blocked"] = Does(s => s.Findings.Plans = [Blocked(OrdinaryCache.PlanFor(Reports.N1, PlanState.Running))]),
        ["plan-failed"] = FailPlanAsync,
        ["migration-stalled"] = Does(s => s.Findings.Migrations =
            [new(1, "p", 1, new(2), Reports.S1, Reports.S2, MigrationPhase.Shadowing, false, 0, 0, 0, 0, 0, 0, 0, [])]),
        ["scaling"] = Does(s => s.Findings.Alerts = [new("A resize failed", "The provisioner exited with 1.")]),
        ["configuration-refused"] = Does(s => s.Configuration.Alerts = [new("The file was not applied", "Line 3 is not YAML.")]),
        ["constraint-unresolved"] = ExcludeLostNodeAsync,
        ["job-failed"] = Does(s => s.Findings.Failing = ["forecast"]),
        ["forecast-stale"] = Does(s => s.Forecasts.Forecast = Forecast with { MadeAt = TestClock.Start.AddHours(-1) }),
        ["skill-lost"] = Does(s => s.Forecasts.Result = new(Forecast, new([], []), new(-0.2, -0.2), [], 14)),
        ["running-late"] = Does(s =>
        {
            s.First = new() { Down = 6 };
            s.OwnClock.Advance(TimeSpan.FromSeconds(5));
        }),
        ["import-failed"] = Does(s => s.Store(new ImportLogRow { State = "failed" })),
        ["event-learned"] = Does(s => s.Store(new EventProposalRow { State = "open" })),
        ["key-expires"] = Does(s => s.Store(new ApiKeyRow { ExpiresAt = TestClock.Start.AddDays(2), LastUsedAt = TestClock.Start })),
    };

    internal delegate Task Cause(ConditionScene scene);

    private static Cause Does(Action<ConditionScene> change) => scene =>
    {
        change(scene);
        return Task.CompletedTask;
    };

    private static Cause Reads(Readings readings) => Does(scene => scene.First = readings);

    private static Cause Node(NodeReadings readings) => Reads(new() { Node = readings });

    private static Cause Server(ServerReadings readings) => Reads(new() { Server = readings });

    private static Ledger WithEvictingMove(Ledger ledger)
    {
        var (slots, at) = (SlotSet.Parse("0"), TestClock.Start.ToUnixTimeMilliseconds());
        return ledger.With(new SlotMove(1, "p", 1, default, slots, Reports.S1, Reports.S2, [new(MigrationPhase.Done, at, "system", 0, "")])
        {
            Job = new(MigrationDialect.Export, slots, "a", "b", [], at, 1, 1) { Evicted = 9 },
        });
    }

    private static StoredPlan Blocked(StoredPlan plan) => plan with
    {
        Findings = plan.Findings with { Wait = new(default, "n2 is too busy") { Refusal = FleetAnswer.CodeOf(FleetRefusal.OverComfort) } },
    };

    private static Task ExcludeLostNodeAsync(ConditionScene scene)
    {
        // Only a cluster that has not responded accepts the name.
        scene.World.Fleet.State = FleetState.Unknown;
        return scene.World.SetAsync(values => values with { Constraints = [new("repair", ConstraintKind.Exclude, true, [], ["gone"])] });
    }

    private static async Task FailPlanAsync(ConditionScene scene)
    {
        var (world, plan) = (scene.World, PlanWorld.Of("hot", 2));
        world.Fleet.State = Reports.State();
        await world.ProposeAsync(plan);
        await world.Desk.ApproveAsync(plan.Hash, null, null, "ann", "", default);
        world.Fleet.Fault = (plan.Hash, new InvalidOperationException());
        using var driver = world.Driver(new RolloutOptions { MaxFaultyTurns = 1 });
        for (var turn = 0; turn < 4; turn++)
        {
            await driver.TurnAsync(default);
        }
    }
}
