using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Fleets.Redis.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Components.Explorer;

/// <summary>The product's fleet for Valkey and Redis, polled from model servers. It opens no socket.</summary>
internal sealed class ModelValkey : IModelCluster, IMemberControl, IDiagnosis, IMoveSafety, IRequestMonitor
{
    private readonly List<ModelServer> servers = [];
    private readonly Exploration shape;
    private readonly ModelKeys keys;
    private readonly IServiceProvider services;
    private readonly RedisFleet fleet;
    private Topology? topology;
    private long polls;

    public ModelValkey(Exploration shape, ModelKeys keys, IServiceProvider services)
    {
        (this.shape, this.keys, this.services, fleet) = (shape, keys, services, services.GetRequiredService<RedisFleet>());
        var primaries = shape.Seed % 2 == 0 ? shape.Nodes : (shape.Nodes + 1) / 2;
        foreach (var slots in Enumerable.Range(0, Slot.Count).GroupBy(slot => slot * primaries / Slot.Count))
        {
            servers.Add(new ModelServer(servers.Count, shape, keys) { Slots = SlotSet.Of(slots) });
        }

        while (servers.Count < shape.Nodes)
        {
            servers.Add(new ModelServer(servers.Count, shape, keys) { Primary = servers[servers.Count - primaries] });
        }
    }

    public event Action? Changed { add => fleet.Changed += value; remove => fleet.Changed -= value; }

    public FleetState State => fleet.State;

    public FleetCapabilities Capabilities => fleet.Capabilities;

    public HashSet<string> Stopped { get; } = [];

    public async Task TickAsync()
    {
        var now = services.GetRequiredService<TimeProvider>().GetUtcNow();
        var lines = servers.ConvertAll(server => server.Line(isSelf: false, hasFailed: !IsUp(server)));
        var isOk = servers.TrueForAll(server => IsUp(server) || server.Slots.Count == 0);
        var answers = servers.FindAll(IsUp).ConvertAll(s => s.Poll(lines, servers.Count(r => r.Primary == s && IsUp(r)), isOk, now));
        topology = Topology.Merge(answers, new HashSet<string>(), topology) ?? topology!.Silent();
        var view = await fleet.ObserveAsync(topology, now, () =>
            new Ledger(new ClusterRecord("redis-1"), SlotLayout.Even(shape.Segments), ImmutableSortedDictionary<ulong, SlotMove>.Empty));
        _ = services.GetRequiredService<DataFolder>().Bind(State.ClusterId, shape.Segments);
        services.GetRequiredService<ClientPoller>().Record(view);
        await fleet.ShowAsync(await ReportAsync(view));
        await MoveAsync(view);
        FailOver();
    }

    public Task GrowAsync()
    {
        servers.Add(new ModelServer(servers.Count, shape, keys));
        return Task.CompletedTask;
    }

    public Task<IReadOnlyList<NodeDiagnosis>> DiagnoseAsync(CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<NodeDiagnosis>>(
            topology is null ? [] : ClusterDoctor.Diagnose(topology, fleet.Policy, new HashSet<SlotSet>()));

    public Task<IReadOnlyList<MonitorResult>?> CaptureAsync(MonitorLimits limits, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<MonitorResult>?>([]);

    public IReadOnlyList<MonitorCost> Estimate(MonitorLimits limits) => fleet.Estimate(limits);

    public IReadOnlyList<MigrationCheck> Checks() => fleet.Checks();

    public FewerCopies? FewerCopiesOf(string planHash, IEnumerable<(ShardId From, ShardId To)> moves) =>
        fleet.FewerCopiesOf(planHash, moves);

    public string? WhyRefused(ShardId from, ShardId to, bool acceptsFewerCopies) => fleet.WhyRefused(from, to, acceptsFewerCopies);

    public Task<FleetAnswer> AcceptFewerCopiesAsync(string planHash, CancellationToken cancellation) =>
        fleet.AcceptFewerCopiesAsync(planHash, cancellation);

    public Task<IReadOnlyList<FleetAnswer>> StartMovesAsync(IReadOnlyList<StartMigration> moves, CancellationToken cancellation) =>
        fleet.StartMovesAsync(moves, cancellation);

    public Task<FleetAnswer> ChangeMoveAsync(
        ulong migration, MoveChange change, string by, string reason, CancellationToken cancellation) =>
        fleet.ChangeMoveAsync(migration, change, by, reason, cancellation);

    public Task<FleetAnswer> SetHaltAsync(SetHalt request, CancellationToken cancellation) =>
        fleet.SetHaltAsync(request, cancellation);

    public Task<FleetAnswer> SetLimitsAsync(MigrationLimits limits, CancellationToken cancellation) =>
        fleet.SetLimitsAsync(limits, cancellation);

    public Task<FleetAnswer> ChangeMemberAsync(
        NodeId node, MemberChange change, string by, string reason, CancellationToken cancellation) =>
        fleet.ChangeMemberAsync(node, change, by, reason, cancellation);

    private bool IsUp(ModelServer server) => !Stopped.Contains(server.Name);

    private ModelServer Find(string id) => servers.Single(server => server.Id == id);

    private MoveSize SizeOf(SlotSet slots)
    {
        var stored = slots.Slots.SelectMany(slot => keys.Stored[slot]).ToList();
        return new MoveSize(stored.Count, stored.Sum(key => key.Bytes));
    }

    private async Task<LoadReadings> ReportAsync(ClusterView view)
    {
        var groups = services.GetRequiredService<KeyGroupCache>();
        var (reports, readings) = (new Dictionary<string, LoadReport>(), new Dictionary<string, ServerReading>());
        var hints = new SlotHints(slot => slot.Keys == 0 ? 0 : keys.Stored[slot.Slot].Sum(key => key.Bytes), null);
        var stored = groups.Stored();
        foreach (var (shard, server) in view.Shards.SelectMany(s => s.Servers.Where(server => server.Now is not null), ValueTuple.Create))
        {
            var meter = Find(server.Id).Meter;
            meter.Measure(server.Now!, isDisturbed: false);
            if (meter.Settle(server, shard, view, hints, []) is { } report)
            {
                reports[server.Id] = report with { ClusterId = State.ClusterId, Boot = 1, Sequence = polls + 1 };
                await services.GetRequiredService<ILoadSink>().AcceptAsync(reports[server.Id], default);
            }

            meter.Memory.Add(MemoryAccount.Read(server, [.. stored[shard.Primary.Name]]));
            readings[server.Id] = new(meter.Cpu, meter.Split, null, new RoundTrip(0.2, 1), [], null, meter.Memory.Latest, null);
        }

        // As on real servers, the names arrive over several polls.
        foreach (var slot in keys.Stored.Where(slot => slot.Key % 4 == polls % 4))
        {
            groups.Record(slot.Key, keys.SampleStored([slot.Key]), slot.Count(), 0);
            groups.RecordHot(slot.Key, shape.Engine == Engine.Valkey ? [.. slot.Intersect(keys.Hot).Select(key => key.Parsed)] : []);
        }

        polls++;
        return new LoadReadings(reports, null) { Servers = readings };
    }

    private async Task MoveAsync(ClusterView view)
    {
        var gate = await MoveDriver.GateAsync(services.GetRequiredService<PlanGates>(), fleet.Ledger!, default);
        var schedule = await fleet.UpdateAsync((ledger, _) =>
        {
            var followed = ledger.With(ledger.Jobs.SelectMany(job =>
                new JobFollower(job, view, fleet.Policy, ledger.Record.Halt, new(0, SizeOf(job[0].Job!.Slots).Keys)).Run().Moves));
            var sizes = followed.Open.ToDictionary(move => move.Id, move => SizeOf(move.Slots));
            var next = new JobScheduler(followed, view, fleet.Policy, sizes, _ => 0) { WhyHeld = gate }.Run();
            return (next.Ledger, next);
        });
        foreach (var job in schedule.Ledger.Jobs.Select(moves => moves[0].Job!))
        {
            var (source, target) = (Find(job.Source), Find(job.Target));
            if (schedule.Start.Contains(job))
            {
                source.Job = new EngineJob($"{polls}", job.Slots, IsImport: false, "snapshotting", "", 0, polls) { IsLive = true };
            }
            else if (source.Job is { IsLive: true } live)
            {
                var moved = IsUp(source) && IsUp(target) && job.Stop is null ? job.Slots : SlotSet.Empty;
                source.Job = live with { State = moved.Count > 0 ? "success" : "failed", IsLive = false };
                source.Slots = SlotSet.Of(source.Slots.Slots.Except(moved.Slots));
                target.Slots = SlotSet.Of(target.Slots.Slots.Union(moved.Slots));
            }
        }
    }

    private void FailOver()
    {
        foreach (var replica in servers.Where(server => IsUp(server) && server.Primary is { } primary && !IsUp(primary)))
        {
            var former = replica.Primary!;
            (replica.Primary, replica.Slots, former.Primary, former.Slots) = (null, former.Slots, replica, SlotSet.Empty);
        }
    }
}
