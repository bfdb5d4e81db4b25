using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Members.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Members;

/// <summary>What a person or a program may do with members, replicas and their equality. The cluster decides; everything is audited, refusals too.</summary>
/// <param name="starter">Starts nodes; null where the machines are not in the control plane's hands.</param>
internal sealed class MemberDesk(IFleet fleet, DrainStore drains, IMemberQueries queries, INodeStarter? starter, AuditTrail audit, TimeProvider realTime) : IMemberDesk, IIntegrityDesk
{
    /// <inheritdoc/>
    public async Task<Outcome> AddAsync(string zone, string by, string reason, CancellationToken cancellation)
    {
        if (fleet.Capabilities.HasPrimaries)
        {
            return new Outcome("unsupported", "Add a node with the cluster's own tool (valkey-cli --cluster add-node). ShardConsole then proposes a plan to fill it.");
        }

        if (starter is null)
        {
            return new Outcome("not-local", "The control plane can only start nodes of a local cluster. Start the node on its own machine; POST /join-tokens (administrator) returns a token and the command.");
        }

        var (name, problem) = await starter.AddNodeAsync(zone, cancellation);
        await audit.AddAsync(by, "node-added", name ?? "", problem is null ? reason : $"refused ({problem}): {reason}", cancellation);
        return name is null ? new Outcome("limit", problem!) : new Outcome(null, $"{name} is starting and will join automatically.", name);
    }

    /// <inheritdoc/>
    public Task<Outcome> DrainAsync(NodeId node, bool thenLeave, string by, string reason, CancellationToken cancellation) =>
        EmptyAsync(node, MemberChange.Retire, thenLeave && !fleet.Capabilities.HasPrimaries, by, reason, cancellation);

    /// <inheritdoc/>
    public async Task<Outcome> CancelDrainAsync(NodeId node, string by, string reason, CancellationToken cancellation)
    {
        var name = MemberRows.Name(fleet.State, node);
        var answer = await fleet.WithMembers(m => m.ChangeMemberAsync(node, MemberChange.CancelDrain, by, reason, cancellation));
        if (answer.Accepted)
        {
            drains.Change(known => [.. known.Where(d => d.Node != node)]);
        }

        return await DoneAsync(answer, by, "drain-ended", name, reason, $"The drain of {name} is cancelled. Running replica changes are rolled back; finished ones stay.", cancellation);
    }

    /// <inheritdoc/>
    public async Task<Outcome> LeaveAsync(NodeId node, string by, string reason, CancellationToken cancellation)
    {
        var name = MemberRows.Name(fleet.State, node);
        var answer = await fleet.WithMembers(m => m.ChangeMemberAsync(node, MemberChange.Leave, by, reason, cancellation));
        var stopped = answer.Accepted && starter is not null && await starter.RetireNodeAsync(name, cancellation);
        return await DoneAsync(answer, by, "member-left", name, reason, stopped ? $"{name} has been removed and stopped." : $"{name} has been removed. You can stop its process now.", cancellation);
    }

    /// <inheritdoc/>
    public async Task<Outcome> RemoveAsync(NodeId node, string by, string reason, CancellationToken cancellation)
    {
        if (fleet.State.Find(node) is { IsServing: true } alive)
        {
            return new Outcome("alive", $"{alive.Member.Name} is up, and only a dead node can be removed by force. Decommission it instead (drain, then leave).", alive.Member.Name);
        }

        // Its shards stay: they are led by others already, and want their replicas back rather than a plan.
        return await EmptyAsync(node, MemberChange.Drain, thenLeave: true, by, reason, cancellation);
    }

    /// <inheritdoc/>
    public async Task<Outcome> FillAsync(NodeId node, string by, string reason, CancellationToken cancellation)
    {
        var state = fleet.State;
        var name = MemberRows.Name(state, node);
        var plan = queries.FillPlan(node);
        if (plan.Moves.Count == 0)
        {
            return new Outcome("nothing-to-do", $"Nothing to move: {name} already has its share of replicas and leaders, is draining, or is down.", name);
        }

        var begun = 0;
        foreach (var move in plan.Moves)
        {
            var answer = await fleet.WithReplicas(r => r.ReplaceReplicaAsync(GroupId.Of(move.Shard), new ReplaceReplica(IdOf(state, move.From), node, by, $"Filling {name}: {move.Reason}"), cancellation));
            if (!answer.Accepted)
            {
                var refused = answer with { Detail = $"{begun} of {plan.Moves.Count} replica moves started; the one for {move.Shard} was refused: {answer.Detail}" };
                return await DoneAsync(refused, by, "fill-started", name, reason, "", cancellation);
            }

            begun++;
        }

        return await DoneAsync(
            FleetAnswer.Accept(), by, "fill-started", name, $"{plan.Moves.Count} replicas, {plan.Moves.Count(m => m.TakesLead)} of them leaders: {reason}",
            $"Moving {plan.Moves.Count} replicas to {name}, {plan.Moves.Count(m => m.TakesLead)} of them leaders.", cancellation);
    }

    /// <inheritdoc/>
    public async Task<Outcome> ReplaceAsync(GroupId group, NodeId from, NodeId to, string by, string reason, CancellationToken cancellation)
    {
        var state = fleet.State;
        var answer = await fleet.WithReplicas(r => r.ReplaceReplicaAsync(group, new ReplaceReplica(from, to, by, reason), cancellation));
        var what = from.IsNone ? $"Adding a replica on {MemberRows.Name(state, to)}."
            : to.IsNone ? $"Removing the replica on {MemberRows.Name(state, from)}." : $"Moving the replica from {MemberRows.Name(state, from)} to {MemberRows.Name(state, to)}.";
        var outcome = await DoneAsync(answer, by, "replicas-changed", $"{group}", $"{what} {reason}", what, cancellation);
        return answer.Accepted ? outcome with { Id = $"{answer.Id}" } : outcome;
    }

    /// <inheritdoc/>
    public async Task<Outcome> CancelReplicasAsync(ulong change, string by, string reason, CancellationToken cancellation)
    {
        var answer = await fleet.WithReplicas(r => r.CancelReplicasAsync(change, by, reason, cancellation));
        return await DoneAsync(answer, by, "replicas-cancelled", $"{change}", reason, $"Rolling back replica change {change}.", cancellation);
    }

    /// <inheritdoc/>
    public async Task<Outcome> CompareAsync(ShardId? shard, string by, string reason, CancellationToken cancellation)
    {
        IReadOnlyList<ShardId> begun = [];
        var answer = await fleet.WithIntegrity(async integrity =>
        {
            begun = await integrity.CompareAsync(shard, by, reason, cancellation);
            return begun.Count > 0 ? FleetAnswer.Accept()
                : FleetAnswer.Refuse(FleetRefusal.Unavailable, shard is null ? "No shard leader is reachable. Retry when the nodes are up." : $"The leader of {shard} is not reachable. Retry when the shard has a leader.");
        });
        var done = begun.Count == 1 ? $"Consistency check of {begun[0]} started." : $"Consistency checks of {begun.Count} shards started.";
        if (shard is null && fleet.State.Map.Shards.Select(s => s.Id).Except(begun).ToList() is [_, ..] skipped)
        {
            done += $" No leader responded for {string.Join(", ", skipped)}. Retry those when their nodes are up.";
        }

        var outcome = await DoneAsync(answer, by, "comparison-started", shard?.ToString() ?? "all shards", reason, done, cancellation);
        return answer.Accepted ? outcome with { Id = string.Join(',', begun) } : outcome;
    }

    /// <inheritdoc/>
    public async Task<Outcome> DropOrphanAsync(SegmentId segment, string by, string reason, CancellationToken cancellation)
    {
        var answer = await fleet.WithIntegrity(i => i.DropOrphanAsync(segment, by, reason, cancellation));
        return await DoneAsync(answer, by, "orphan-dropped", $"segment {segment}", reason, $"Dropped the orphaned copy of segment {segment}.", cancellation);
    }

    private async Task<Outcome> EmptyAsync(NodeId node, MemberChange how, bool thenLeave, string by, string reason, CancellationToken cancellation)
    {
        var state = fleet.State;
        var answer = await fleet.WithMembers(m => m.ChangeMemberAsync(node, how, by, reason, cancellation));
        if (answer.Refusal is FleetRefusal.Version or FleetRefusal.Invalid)
        {
            // Not every member knows yet how shards go: its shards stay and go to others as they are.
            answer = await fleet.WithMembers(m => m.ChangeMemberAsync(node, MemberChange.Drain, by, reason, cancellation));
        }

        if (answer.Accepted)
        {
            var asked = new Drain(node, by, reason, realTime.GetUtcNow().ToUnixTimeMilliseconds(), DrainBook.Held(state, node).Count, thenLeave);
            drains.Change(known => DrainBook.Request(known, asked));
        }

        var name = MemberRows.Name(state, node);
        return await DoneAsync(answer, by, "drain-started", name, thenLeave ? $"{reason} (decommission)" : reason, $"{name} is draining{(thenLeave ? " and will then be removed" : "")}.", cancellation);
    }

    private static NodeId IdOf(FleetState state, string name) => state.Nodes.FirstOrDefault(n => n.Member.Name == name)?.Id ?? default;

    private async Task<Outcome> DoneAsync(FleetAnswer answer, string by, string action, string subject, string detail, string done, CancellationToken cancellation)
    {
        var entry = new AuditEntry(by, action, subject, answer.Accepted ? detail : $"refused ({answer.Code}): {detail}");
        await audit.AddOrDeferAsync(entry, cancellation);
        return answer.Accepted ? new Outcome(null, done, subject) : new Outcome(answer.Code!, answer.Detail ?? "The cluster refused the request.", subject);
    }
}
