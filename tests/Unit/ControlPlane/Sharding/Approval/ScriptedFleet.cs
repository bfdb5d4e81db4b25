using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>A cluster whose snapshot and answers the test decides, and that remembers what it was asked.</summary>
internal sealed class ScriptedFleet : IFleet, IReplicaControl, IMemberControl, IIntegrity
{
    private readonly Dictionary<MoveId, ulong> begun = [];
    private ulong lastId = 100;
    private ulong lastKnown;

    public event Action? Changed;

    public FleetState State { get; set; } = FleetState.Unknown;

    public FleetCapabilities Capabilities { get; set; } = FleetCapabilities.All;

    public List<StartMigration> Started { get; } = [];

    /// <summary>Moves that were begun: the cluster knows each by its id and begins it once, however often it is asked.</summary>
    public List<MoveId> Begun { get; } = [];

    public List<SetHalt> Halts { get; } = [];

    public List<MigrationLimits> Limits { get; } = [];

    /// <summary>Why requests are refused; null accepts them.</summary>
    public string? Refusal { get; set; }

    /// <summary>What is thrown where a move of this plan is to begin or to be cancelled; null: nothing.</summary>
    public (string PlanHash, Exception Thrown)? Fault { get; set; }

    /// <summary>Shows a move of a plan in the snapshot; in a phase after the commit its segment has the new owner.</summary>
    public void Show(Plan plan, int number, MigrationPhase phase)
    {
        var move = plan.Moves[number - 1];
        var status = new MigrationStatus(
            (ulong)(1000 + number), plan.Hash, number, move.Segment, move.From, move.To, phase, false, 0, 0, 0, 0, 0, 0, 0, []);
        var migrations = State.Migrations.Where(m => (m.PlanHash, m.MoveNumber) != (plan.Hash, number)).Append(status).ToList();
        State = State with { Migrations = migrations, Map = phase == MigrationPhase.Done ? Moved(move.Segment, move.To) : State.Map };
        Changed?.Invoke();
    }

    /// <summary>Tells that the snapshot has changed.</summary>
    public void Raise() => Changed?.Invoke();

    public ShardMap Moved(SegmentId segment, ShardId to) => State.Map.Apply(new SegmentMoved(segment, to, "test"));

    /// <summary>So many moves were started with each request.</summary>
    public List<int> Batches { get; } = [];

    public async Task<IReadOnlyList<FleetAnswer>> StartMovesAsync(IReadOnlyList<StartMigration> moves, CancellationToken cancellation)
    {
        Batches.Add(moves.Count);
        return await Task.WhenAll(moves.Select(StartAsync));
    }

    private Task<FleetAnswer> StartAsync(StartMigration move)
    {
        if (Fault is { } fault && fault.PlanHash == move.PlanHash)
        {
            throw fault.Thrown;
        }

        Started.Add(move);
        var id = new MoveId(move.PlanHash, move.MoveNumber);
        if (Refusal is null && !begun.TryGetValue(id, out lastKnown))
        {
            begun[id] = lastKnown = ++lastId;
            Begun.Add(id);
        }

        return Answer(Refusal is null ? lastKnown : 0);
    }

    /// <summary>What was asked about single migrations, in words.</summary>
    public List<string> Steered { get; } = [];

    public Task<FleetAnswer> ChangeMoveAsync(ulong migration, MoveChange change, string by, string reason, CancellationToken cancellation)
    {
        Steered.Add($"{change} {migration} by {by}: {reason}");
        return Answer(migration);
    }

    public Task<FleetAnswer> SetHaltAsync(SetHalt request, CancellationToken cancellation)
    {
        Halts.Add(request);
        return Answer(0);
    }

    /// <summary>What the cluster waits for before it takes limits.</summary>
    public Task LimitsGate { get; set; } = Task.CompletedTask;

    public async Task<FleetAnswer> SetLimitsAsync(MigrationLimits limits, CancellationToken cancellation)
    {
        await LimitsGate;
        Limits.Add(limits);
        State = State with { Limits = limits };
        return await Answer(0);
    }

    /// <summary>What was asked about members, replicas and comparisons, in words.</summary>
    public List<string> Asked { get; } = [];

    public Task<FleetAnswer> ChangeMemberAsync(NodeId node, MemberChange change, string by, string reason, CancellationToken cancellation) => Ask($"{change} {node.Value:x} by {by}: {reason}", 0);

    public Task<FleetAnswer> ReplaceReplicaAsync(GroupId group, ReplaceReplica request, CancellationToken cancellation) =>
        Ask($"{group} from {request.From.Value:x} to {request.To.Value:x} by {request.By}: {request.Reason}", 7);

    public Task<FleetAnswer> TransferLeaderAsync(ShardId shard, TransferLeader request, CancellationToken cancellation) =>
        Ask($"{shard} led by {request.To.Value:x}, not {request.From.Value:x}, by {request.By}: {request.Reason}", 0);

    public Task<FleetAnswer> CancelReplicasAsync(ulong change, string by, string reason, CancellationToken cancellation) => Ask($"cancel {change} by {by}: {reason}", change);

    public async Task<IReadOnlyList<ShardId>> CompareAsync(ShardId? shard, string by, string reason, CancellationToken cancellation) =>
        (await Ask($"compare {shard?.ToString() ?? "all"} by {by}: {reason}", 0)).Accepted ? shard is { } one ? [one] : [.. State.Map.Shards.Select(s => s.Id)] : [];

    public Task<FleetAnswer> DropOrphanAsync(SegmentId segment, string by, string reason, CancellationToken cancellation) => Ask($"drop {segment} by {by}: {reason}", 0);

    private Task<FleetAnswer> Ask(string what, ulong id)
    {
        Asked.Add(what);
        return Answer(id);
    }

    private Task<FleetAnswer> Answer(ulong id) =>
        Task.FromResult(Refusal is null ? FleetAnswer.Accept(id) : FleetAnswer.Refuse(Refusal, $"refused with {Refusal}"));
}
