using System.Collections.Immutable;
using ShardConsole.NodeAgent.Coordination.AntiEntropy;
using ShardConsole.NodeAgent.Coordination.Replicas;
using ShardConsole.NodeAgent.Hosting.Admin;
using ShardConsole.NodeAgent.Hosting.Node.Health;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Membership;
using ShardConsole.NodeAgent.Replication.Drivers;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>The admin port's view of the node. Changes of the meta group are proposed here where this node leads it.</summary>
internal sealed class AdminBackend(
    NodeHost host, NodeHealthMonitor health, ClusterKnowledge knowledge, IMembership membership, IStatusSource status, ILoadView load, IMigrationView migrations, ReplicaDriver replicas, AntiEntropyDriver integrity, ulong boot, string name, TimeProvider time)
    : IAdminBackend
{
    /// <inheritdoc/>
    public string? NotServing => health.NotServing;

    /// <inheritdoc/>
    public NodeState State() => new(
        knowledge.Self, name, boot, host.Loop.Now / 1000, Version, status.Status() with { Use = load.Last.Use },
        [.. membership.View.Members.Values.Select(m => new GossipView(
            m.Id, m.Meta.Member.Name, m.State.ToString().ToLowerInvariant(), m.Incarnation, m.Gossip.Epoch, m.Gossip.MapDigest, m.Gossip.Use, m.RoundTripMicros))]);

    /// <inheritdoc/>
    public ClusterState Cluster() => knowledge.State is { } state
        ? state with { MetaLeader = knowledge.MetaLeader.Node }
        : new ClusterState("", ShardMap.Empty, 0, [], MigrationLimits.Default, false, "", default);

    /// <inheritdoc/>
    public IReadOnlyList<MigrationStatus> Migrations() => migrations.Migrations;

    /// <inheritdoc/>
    public NotMetaLeader? RedirectToMetaLeader()
    {
        if (host.Meta is { ServingTerm: > 0 })
        {
            return null;
        }

        var leader = knowledge.MetaLeader.Node;
        return new NotMetaLeader(
            leader, knowledge.Members.TryGetValue(leader, out var member) && leader != knowledge.Self ? member.Addresses.Endpoint(member.Addresses.AdminPort) : "");
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<MetaAnswer>> StartAsync(IReadOnlyList<StartMigration> moves, CancellationToken cancellation)
    {
        // A move that is known is answered as before, whatever has happened to its target since.
        var known = (host.Meta?.Machine.State ?? MetaState.Empty).KnownMoves(moves.Select(m => m.PlanHash).ToHashSet());
        var busy = await migrations.WhyNotTakeAsync(moves).WaitAsync(cancellation);

        // All are proposed before any is waited for: they go through one commit.
        return await Task.WhenAll(moves.Select((move, i) =>
            !known.Contains((move.PlanHash, move.MoveNumber)) && (WhyDead(move.To) ?? (busy[i] is { } reason ? new MetaAnswer(false, 0, "over-comfort", reason) : null)) is { } refusal
                ? Task.FromResult(refusal)
                : ProposeAsync(BeginMigration.Of(move, NowMs), cancellation)));
    }

    /// <inheritdoc/>
    public Task<MetaAnswer> ChangeAsync(ulong migration, string verb, ChangeMigration request, CancellationToken cancellation) => verb switch
    {
        "cancel" => ProposeAsync(new AbortMigration(NowMs, migration, request.By, request.Reason), request, cancellation),
        "pause" => ProposeAsync(new PauseMigration(NowMs, migration, true, request.By, request.Reason), request, cancellation),
        "resume" => ProposeAsync(new PauseMigration(NowMs, migration, false, request.By, request.Reason), request, cancellation),
        "rollback" => ProposeAsync(new RollBack(NowMs, migration, request.By, request.Reason), request, cancellation),
        "finish" => ProposeAsync(new FinishMigration(NowMs, migration) { By = request.By, Reason = request.Reason.Length == 0 ? "The rollback window was ended" : request.Reason }, request, cancellation),
        _ => Task.FromResult(new MetaAnswer(false, migration, "unsupported", $"This version does not support the migration action {verb}.")),
    };

    /// <inheritdoc/>
    public Task<MetaAnswer> SetHaltAsync(SetHalt request, CancellationToken cancellation) =>
        ProposeAsync(new ChangeHalt(NowMs, request.Halted, request.By, request.Reason), cancellation);

    /// <inheritdoc/>
    public Task<MetaAnswer> SetLimitsAsync(MigrationLimits limits, CancellationToken cancellation) => ProposeAsync(new ChangeLimits(NowMs, limits), cancellation);

    /// <inheritdoc/>
    public IReadOnlyList<ReplicaChangeStatus> Replicas() => replicas.Statuses;

    /// <inheritdoc/>
    public Task<MetaAnswer> ReplaceAsync(GroupId group, ReplaceReplica request, CancellationToken cancellation)
    {
        var state = host.Meta?.Machine.State ?? MetaState.Empty;
        return ReplicaRequests.Replace(state, group, request, NowMs) switch
        {
            (null, var answer) => Task.FromResult(answer!),
            var (command, _) => ProposeAsync(command, cancellation),
        };
    }

    /// <inheritdoc/>
    public Task<MetaAnswer> TransferAsync(ShardId shard, TransferLeader request, CancellationToken cancellation)
    {
        // The preference would be stored, and take effect whenever that node returns.
        var isNew = knowledge.Map.Find(shard) is { } known && known.PreferredLeader != request.To && known.Replicas.Contains(request.To);
        if (isNew && !knowledge.IsAlive(request.To) && knowledge.Members.TryGetValue(request.To, out var target))
        {
            var detail = $"Node {target.Name} is down and cannot lead {shard}. Choose another replica, or bring the node back.";
            return Task.FromResult(new MetaAnswer(false, 0, "dead-node", detail));
        }

        return ProposeAsync(new SetLeader(NowMs, shard, request.From, request.To, request.By, request.Reason), cancellation);
    }

    /// <inheritdoc/>
    public Task<MetaAnswer> CancelReplicasAsync(ulong change, ChangeMigration request, CancellationToken cancellation) =>
        ProposeAsync(new CancelReplicas(NowMs, change, request.By, request.Reason), request, cancellation);

    /// <inheritdoc/>
    public Task<MetaAnswer> ChangeMemberAsync(NodeId node, string verb, ChangeMigration request, CancellationToken cancellation) => verb == "leave"
        ? ProposeAsync(new MemberLeft(NowMs, node, request.By, request.Reason), request, cancellation)
        : ProposeAsync(new DrainMember(NowMs, node, verb is "drain" or "retire", request.By, request.Reason) { Retires = verb == "retire" ? LedBy(node) : [] }, request, cancellation);

    /// <inheritdoc/>
    public NodeIntegrity Integrity() => integrity.Status;

    /// <inheritdoc/>
    public Task<ImmutableArray<ShardId>> CheckAsync(StartCheck request) =>
        integrity.BeginAsync(request.Shard, request.Reason.Length > 0 ? $"{request.By}: {request.Reason}" : request.By);

    /// <inheritdoc/>
    public Task<DropOutcome> DropOrphanAsync(SegmentId segment, ChangeMigration request) => integrity.DropAsync(segment);

    private ImmutableArray<ShardId> LedBy(NodeId node) => [.. (host.Meta?.Machine.State ?? MetaState.Empty).Map.Shards.Where(s => s.PreferredLeader == node).Select(s => s.Id)];

    private MetaAnswer? WhyDead(ShardId to) => knowledge.Map.Find(to) is { } target && target.Replicas.Count(knowledge.IsAlive) is var live && live * 2 <= target.Replicas.Length
        ? new MetaAnswer(false, 0, "dead-node", $"Shard {to} has no majority of live replicas ({live} of {target.Replicas.Length}). Move to another shard, or bring its nodes back.")
        : null;

    private static string Version => typeof(AdminBackend).Assembly.GetName().Version?.ToString(3) ?? "";

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    private Task<MetaAnswer> ProposeAsync(MetaCommand command, ChangeMigration request, CancellationToken cancellation) =>
        ProposeAsync(command with { RequestId = request.RequestId }, cancellation);

    private Task<MetaAnswer> ProposeAsync(MetaCommand command, CancellationToken cancellation) => host.Meta is { } meta
        ? meta.ProposeAsync(command, cancellation)
        : Task.FromResult(new MetaAnswer(false, 0, "unavailable", "This node has no replica of the meta group."));
}
