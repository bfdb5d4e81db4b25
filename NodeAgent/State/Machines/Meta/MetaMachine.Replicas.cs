using System.Collections.Immutable;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.State.Machines.Meta;

/// <summary>Replicas in the meta group's log: M decides the desired replicas, the group carries the change out, the map shows what is.</summary>
internal sealed partial class MetaMachine
{
    private MetaResult Set(SetReplicas command, ulong index)
    {
        if (State.ChangeOf(command.Group) is { IsCancelled: false } same && same.Wanted.SequenceEqual(command.Wanted))
        {
            return new MetaResult(Accepted(same.Id), [], false);
        }

        if (WhyNotSet(command) is { } refusal)
        {
            return new MetaResult(refusal, [], false);
        }

        var before = State.ReplicasOf(command.Group);
        var leads = State.Map.Find(command.Group.Shard)?.PreferredLeader ?? default;
        var preferred = command.Group == GroupId.Meta ? default
            : !command.PreferredLeader.IsNone ? command.PreferredLeader
            : command.Wanted.Contains(leads) ? leads
            : command.Wanted.FirstOrDefault(n => !before.Contains(n), command.Wanted[0]);
        var change = new ReplicaChange(index, command.Group, before, command.Wanted, leads, preferred) { Emptied = command.Emptied, Repairs = command.Repairs }
            .Enter(ReplicaPhase.Requested, command.UnixMs, command.By, index, command.Reason);
        if (command.Group != GroupId.Meta && !command.Emptied.IsNone)
        {
            // Only a dead node's are moved while they are to go: then the shard stays, led by another.
            State = State with { Retiring = State.Retiring.Remove(command.Group.Shard) };
        }

        return Put(change, LeadMeanwhile(change));
    }

    /// <summary>A preferred leader that has to go gives way at once to the one of those that stay which is it for the fewest shards: so leadership moves before replicas do.</summary>
    private bool LeadMeanwhile(ReplicaChange change)
    {
        var staying = change.Before.Where(change.Wanted.Contains).ToList();
        if (change.Group == GroupId.Meta || staying.Count == 0 || staying.Contains(change.PreferredBefore))
        {
            return false;
        }

        var next = staying.Contains(change.PreferredLeader) ? change.PreferredLeader : staying.MinBy(n => (State.Map.Shards.Count(s => s.PreferredLeader == n), n.Value));
        State = State with { Map = State.Map.Apply(new ReplicasChanged(change.Group.Shard, change.Before, next)) };
        return true;
    }

    /// <summary>Names another preferred leader. What a change of replicas has decided for the shard is not overruled while it is under way.</summary>
    private MetaResult Lead(SetLeader command)
    {
        if (State.Map.Find(command.Shard) is not { } shard)
        {
            return Refused(0, "unknown-shard", $"Shard {command.Shard} is not in the shard map (epoch {State.Map.Epoch}).");
        }

        if (shard.PreferredLeader == command.Leader)
        {
            return new MetaResult(Accepted(0), [], false);
        }

        if (State.Halted)
        {
            return Refused(0, "halted", $"Rebalancing is paused by {State.HaltedBy}. Resume it first.");
        }

        if (State.Retiring.Contains(command.Shard))
        {
            return Refused(0, "retiring", $"Shard {command.Shard} is being removed with its node. Cancel the drain to keep it.");
        }

        if (State.ChangeOf(GroupId.Of(command.Shard)) is { } change)
        {
            return Refused(0, "replicas-under-way", $"Replica change {change.Id} of {command.Shard} is running ({change.Phase}). Wait for it, or cancel it.");
        }

        if (shard.PreferredLeader != command.Expected)
        {
            return Refused(0, "stale", $"The preferred leader of {command.Shard} is {shard.PreferredLeader}, not {command.Expected}. Reload and retry.");
        }

        if (!shard.Replicas.Contains(command.Leader))
        {
            return Refused(0, "replicas", $"Node {command.Leader} has no replica of {command.Shard}. Choose one of {Names(shard.Replicas)}.");
        }

        State = State with { Map = State.Map.Apply(new ReplicasChanged(command.Shard, shard.Replicas, command.Leader)) };
        return new MetaResult(Accepted(0), [], true);
    }

    private MetaAnswer? WhyNotSet(SetReplicas command)
    {
        MetaAnswer No(string error, string detail) => new(false, 0, error, detail);
        var now = State.ReplicasOf(command.Group);
        if (now.IsEmpty)
        {
            return No("unknown-shard", $"Group {command.Group} is not in the shard map (epoch {State.Map.Epoch}).");
        }

        if (State.BirthOf(command.Group.Shard) is { IsOpen: false } birth && command.Group != GroupId.Meta)
        {
            return No("not-born", $"Shard {birth.Shard} is waiting for node {birth.Node} to open it. Retry later.");
        }

        if (command.Group != GroupId.Meta && command.Emptied.IsNone && command.Repairs.IsNone && State.Retiring.Contains(command.Group.Shard))
        {
            return No("retiring", $"Shard {command.Group} is being removed with its node, so its replicas cannot change. Cancel the drain to keep it.");
        }

        if (State.ChangeOf(command.Group) is { } other)
        {
            return No("replicas-under-way", $"Replica change {other.Id} of {command.Group} is running ({other.Phase}). Wait for it, or cancel it.");
        }

        if (!now.SequenceEqual(command.Expected))
        {
            return No("stale", $"The replicas of {command.Group} are {Names(now)}, not {Names(command.Expected)}. Reload and retry.");
        }

        if (command.Wanted.Length is < 1 or > ReplicaOptions.MaxReplicas || command.Wanted.Distinct().Count() != command.Wanted.Length || !command.Wanted.Sort().SequenceEqual(command.Wanted))
        {
            return No("replicas", $"Invalid replicas for {command.Group}: {Names(command.Wanted)}. List 1 to {ReplicaOptions.MaxReplicas} distinct nodes in ascending order.");
        }

        if (now.SequenceEqual(command.Wanted))
        {
            return No("replicas", $"Group {command.Group} already has exactly these replicas: {Names(now)}.");
        }

        if (!command.PreferredLeader.IsNone && !command.Wanted.Contains(command.PreferredLeader))
        {
            return No("replicas", $"The preferred leader {command.PreferredLeader} is not among the requested replicas {Names(command.Wanted)}.");
        }

        foreach (var node in command.Wanted.Where(n => !now.Contains(n)))
        {
            if (State.Members.All(m => m.Id != node))
            {
                return No("not-member", $"Node {node} is not one of the cluster's {State.Members.Length} members. Add it to the cluster first.");
            }

            if (State.Draining.Contains(node))
            {
                return No("draining", $"Node {node} is draining. Choose another node, or cancel the drain.");
            }
        }

        return null;
    }

    private MetaResult OnReplicas(ulong id, Func<ReplicaChange, MetaResult> change) => State.ReplicaChanges.TryGetValue(id, out var record)
        ? change(record)
        : State.EndedReplicaChanges.FirstOrDefault(c => c.Id == id) is { } ended
            ? Refused(id, "too-late", $"Replica change {id} of {ended.Group} has already ended ({ended.Phase}).")
            : Refused(id, "unknown-change", $"There is no replica change {id}. Finished changes are retained for a limited time.");

    private MetaResult Note(ReplicaChange record, NoteReplicas command, ulong index)
    {
        if (!command.Target.SequenceEqual(record.Target))
        {
            return Refused(record.Id, "stale", $"Group {record.Group} reported progress towards {Names(command.Target)}, but its target is now {Names(record.Target)}.");
        }

        if (command.Voters.IsEmpty || !record.MayNote(command.Index, command.Voters, command.Learners))
        {
            return Refused(record.Id, "stale", $"The replicas of {record.Group} are known as of index {record.NotedIndex}; the report for index {command.Index} is outdated.");
        }

        var mapChanged = ShowReplicas(record, command.Voters);
        var noted = record with { Voters = command.Voters, Learners = command.Learners, NotedIndex = command.Index };
        var phase = noted.PhaseOf(command.Voters, command.Learners);
        if (phase != record.Phase || phase is ReplicaPhase.Done or ReplicaPhase.Cancelled)
        {
            noted = noted.Enter(phase, command.UnixMs, Cluster, index, Describe(noted));
        }

        if (phase is not (ReplicaPhase.Done or ReplicaPhase.Cancelled))
        {
            return Put(noted, mapChanged);
        }

        var ended = State.EndedReplicaChanges.Add(noted);
        State = State with
        {
            ReplicaChanges = State.ReplicaChanges.Remove(noted.Id),
            EndedReplicaChanges = ended.Length > ReplicaOptions.MaxEnded ? ended.RemoveAt(0) : ended,
        };
        Widened(noted);
        return new MetaResult(Accepted(noted.Id), [], mapChanged);
    }

    /// <summary>The map shows what is: the voters that the group has, and a preferred leader among them.</summary>
    private bool ShowReplicas(ReplicaChange record, ImmutableArray<NodeId> voters)
    {
        if (record.Group == GroupId.Meta)
        {
            State = State with { MetaReplicas = voters };
            return false;
        }

        var shown = State.Map.Find(record.Group.Shard)!;
        var leader = voters.Contains(record.TargetLeader) ? record.TargetLeader : voters.Contains(shown.PreferredLeader) ? shown.PreferredLeader : voters[0];
        if (shown.Replicas.SequenceEqual(voters) && shown.PreferredLeader == leader)
        {
            return false;
        }

        State = State with { Map = State.Map.Apply(new ReplicasChanged(shown.Id, voters, leader)) };
        return true;
    }

    private MetaResult Cancel(ReplicaChange record, CancelReplicas command, ulong index)
    {
        if (record.IsCancelled)
        {
            return new MetaResult(Accepted(record.Id), [], false);
        }

        var cancelled = (record with { IsCancelled = true }).Enter(record.Phase, command.UnixMs, command.By, index, command.Reason.Length == 0 ? "Cancelled" : $"Cancelled: {command.Reason}");
        return Put(cancelled, mapChanged: false);
    }

    private MetaResult Put(ReplicaChange record, bool mapChanged)
    {
        State = State with { ReplicaChanges = State.ReplicaChanges.SetItem(record.Id, record) };
        return new MetaResult(Accepted(record.Id), [], mapChanged);
    }

    private static string Describe(ReplicaChange record) => record.Learners.IsEmpty
        ? $"Voters {Names(record.Voters)}"
        : $"Voters {Names(record.Voters)}, learners {Names(record.Learners)}";

    private static string Names(ImmutableArray<NodeId> nodes) => nodes.IsEmpty ? "none" : string.Join(", ", nodes);
}
