using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Components.Explorer;

/// <summary>Our own nodes: the simulated fleet, with keys, sampled requests and failures.</summary>
internal sealed class ModelNodes : IModelCluster, IReplicaControl, IMemberControl, IIntegrity
{
    private readonly Exploration shape;
    private readonly ModelKeys keys;
    private readonly IServiceProvider services;
    private readonly TimeProvider time;
    private long sequence;

    public ModelNodes(Exploration shape, ModelKeys keys, IServiceProvider services)
    {
        (this.shape, this.keys, this.services, time) = (shape, keys, services, services.GetRequiredService<TimeProvider>());
        var options = new SimulatedOptions
        {
            Nodes = shape.Nodes,
            Segments = shape.Segments,
            NodeCpuMillicores = 1000,
            NodeGigabytes = 0.4,
        };
        Fleet = new SimulatedFleet(options, MigrationLimits.Default, time);
        Fleet.Changed += Publish;
    }

    public event Action? Changed;

    public SimulatedFleet Fleet { get; }

    public FleetState State { get; private set; } = FleetState.Unknown;

    public FleetCapabilities Capabilities => FleetCapabilities.All;

    public HashSet<string> Stopped { get; } = [];

    public async Task TickAsync()
    {
        Fleet.Advance(IModelCluster.TickSeconds);
        var (state, start) = (State, time.GetUtcNow().AddSeconds(-IModelCluster.TickSeconds));
        _ = services.GetRequiredService<DataFolder>().Bind(state.ClusterId, shape.Segments);
        var stored = keys.Stored.SelectMany(slot => slot).ToLookup(key => state.Layout.SegmentOf(key.Slot));
        foreach (var segment in Enumerable.Range(0, shape.Segments).Select(number => new SegmentId((ushort)number)))
        {
            Fleet.Resize(segment, stored[segment].Sum(key => key.Bytes));
        }

        var map = state.Map with { Shards = [.. state.Map.Shards.Select(Elected)] };
        var samples = keys.SampleRequests(state.Layout, start.ToUnixTimeMilliseconds())
            .ToLookup(sample => map.Find(map.OwnerOf(sample.Segment))!.PreferredLeader);
        var rates = Array.ConvertAll(keys.LoadBySegment(state.Layout), load => 1e6 * load / SimulatedLoad.MicrosPerRequest(1));
        var reports = new SimulatedLoad(Fleet.Options, (_, _) => rates, Fleet.Members, Fleet.SegmentBytes).Reports(
            state.ClusterId, map, state.Migrations, state.Halted, start, start.ToUnixTimeMilliseconds(), 1000 * IModelCluster.TickSeconds,
            boot: 1, ++sequence);
        foreach (var plain in reports.Where(report => IsUp(report.Node)))
        {
            var memory = (long)(shape.Fullness * state.Find(plain.Node)!.Member.Capacity.MemoryBytes);
            var report = plain with
            {
                Segments = [.. plain.Segments.Select(load => load.Keys < 0 ? load : load with { Keys = stored[load.Segment].Count() })],
                Samples = [.. samples[plain.Node]],
                Status = plain.Status with { Use = plain.Status.Use with { MemoryBytes = Math.Max(memory, plain.Status.Use.MemoryBytes) } },
            };
            Assert.Equal(new(IntakeVerdict.Taken), await services.GetRequiredService<ILoadSink>().AcceptAsync(report, default));
            Fleet.Reported(report);
        }

        Fleet.Advance(0);
        var groups = services.GetRequiredService<KeyGroupCache>();
        var request = groups.RequestFor([.. groups.Due(16).Where(node => !Stopped.Contains(node.Key)).SelectMany(due => due)]);
        foreach (var id in request.Segments.Select(segment => new SegmentId((ushort)segment)))
        {
            var weighed = stored[id].Where(key => request.Keys!.Contains(key.Parsed.Key)).Select(k => new SampledKey(k.Parsed, k.Bytes));
            groups.Record(request, new KeySample(id.Value, keys.SampleStored(state.Layout.SlotsOf(id).Slots)) { Weighed = [.. weighed] });
        }
    }

    public Task GrowAsync() => Fleet.AddNodeAsync("", default);

    public Task<IReadOnlyList<FleetAnswer>> StartMovesAsync(IReadOnlyList<StartMigration> moves, CancellationToken cancellation) =>
        Fleet.StartMovesAsync(moves, cancellation);

    public Task<FleetAnswer> ChangeMoveAsync(
        ulong migration, MoveChange change, string by, string reason, CancellationToken cancellation) =>
        Fleet.ChangeMoveAsync(migration, change, by, reason, cancellation);

    public Task<FleetAnswer> SetHaltAsync(SetHalt request, CancellationToken cancellation) =>
        Fleet.SetHaltAsync(request, cancellation);

    public Task<FleetAnswer> SetLimitsAsync(MigrationLimits limits, CancellationToken cancellation) =>
        Fleet.SetLimitsAsync(limits, cancellation);

    public Task<FleetAnswer> ChangeMemberAsync(
        NodeId node, MemberChange change, string by, string reason, CancellationToken cancellation) =>
        Fleet.ChangeMemberAsync(node, change, by, reason, cancellation);

    public Task<FleetAnswer> ReplaceReplicaAsync(GroupId group, ReplaceReplica request, CancellationToken cancellation) =>
        Fleet.ReplaceReplicaAsync(group, request, cancellation);

    public Task<FleetAnswer> TransferLeaderAsync(ShardId shard, TransferLeader request, CancellationToken cancellation) =>
        Fleet.TransferLeaderAsync(shard, request, cancellation);

    public Task<FleetAnswer> CancelReplicasAsync(ulong change, string by, string reason, CancellationToken cancellation) =>
        Fleet.CancelReplicasAsync(change, by, reason, cancellation);

    public Task<IReadOnlyList<ShardId>> CompareAsync(ShardId? shard, string by, string reason, CancellationToken cancellation) =>
        Fleet.CompareAsync(shard, by, reason, cancellation);

    public Task<FleetAnswer> DropOrphanAsync(SegmentId segment, string by, string reason, CancellationToken cancellation) =>
        Fleet.DropOrphanAsync(segment, by, reason, cancellation);

    private bool IsUp(NodeId node) => Fleet.State.Find(node) is { } found && !Stopped.Contains(found.Member.Name);

    private ShardInfo Elected(ShardInfo shard) => IsUp(shard.PreferredLeader) || 2 * shard.Replicas.Count(IsUp) <= shard.Replicas.Length
        ? shard : shard with { PreferredLeader = shard.Replicas.First(IsUp) };

    private void Publish()
    {
        FleetNode Seen(FleetNode node) =>
            IsUp(node.Id) ? node : node with { Health = NodeHealth.Dead, HeardAt = State.Find(node.Id)?.HeardAt };

        var nodes = Fleet.State.Nodes.Select(Seen).ToList();
        State = Fleet.State with
        {
            Nodes = nodes,
            AnsweredAt = nodes.Max(node => node.HeardAt),
            MetaLeader = Fleet.State.MetaReplicas.FirstOrDefault(IsUp),
        };
        Changed?.Invoke();
    }
}
