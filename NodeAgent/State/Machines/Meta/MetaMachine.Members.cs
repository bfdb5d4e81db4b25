namespace ShardConsole.NodeAgent.State.Machines.Meta;

/// <summary>The member list in the meta group's log: who joins, who is emptied, who leaves.</summary>
internal sealed partial class MetaMachine
{
    private MetaResult Join(MemberJoined command, ulong index)
    {
        var member = command.Member;
        if (State.Members.FirstOrDefault(m => m.Id == member.Id) is { } known)
        {
            return known == member
                ? new MetaResult(Accepted(0), [], false)
                : Refused(0, "same-identity", $"Node {member.Id} is already a member, as {known.Name} at {known.Addresses.Host}:{known.Addresses.PeerPort}: two nodes were started with one identity. Start the new one with an empty data folder.");
        }

        if (State.Members.FirstOrDefault(m => m.Name == member.Name) is { } namesake)
        {
            return Refused(0, "name-taken", $"The name {member.Name} belongs to node {namesake.Id} at {namesake.Addresses.Host}:{namesake.Addresses.PeerPort}. Start the new node with another name, or remove the old one first.");
        }

        if (State.Genesis is null || State.Members.Length >= ReplicaOptions.MaxMembers)
        {
            return Refused(0, "limit", $"The cluster has {State.Members.Length} members; the limit is {ReplicaOptions.MaxMembers}. Remove one first.");
        }

        if (State.FirstFreeShard + command.Shards - 1 > ReplicaOptions.MaxShardNumber)
        {
            return Refused(0, "limit", $"The next shard number, {State.FirstFreeShard}, exceeds the limit of {ReplicaOptions.MaxShardNumber}. Bootstrap a new cluster.");
        }

        // What nodes outside the meta group know goes by the epoch, so the member list has part in it.
        State = State with { Members = State.Members.Add(member), Map = State.Map with { Epoch = State.Map.Epoch + 1 } };
        Bear(member.Id, command.Shards, index);
        return new MetaResult(Accepted(0), [], true);
    }

    private MetaResult Update(UpdateMember command)
    {
        if (MemberChanges.Updated(State, command.Member) is not { } updated)
        {
            return Refused(0, "stale", $"Node {command.Member.Id} is unchanged, or is not a member.");
        }

        State = State with { Members = [.. State.Members.Select(m => m.Id == updated.Id ? updated : m)], Map = State.Map with { Epoch = State.Map.Epoch + 1 } };
        return new MetaResult(Accepted(0), [], true);
    }

    private MetaResult Replace(ReplaceMember command, ulong index)
    {
        var (before, member) = (State, command.Member);
        if (State.Members.Any(m => m.Id == member.Id))
        {
            return Join(new MemberJoined(command.UnixMs, member), index);
        }

        if (State.Members.FirstOrDefault(m => m.Id == command.Dead && m.Name == member.Name) is not { } dead)
        {
            return Refused(0, "stale", $"The name {member.Name} no longer belongs to node {command.Dead}.");
        }

        // With no replicas left to inherit, the successor brings shards of its own like any new node.
        State = MemberChanges.Vacate(State, dead, member.Id);
        var inherits = State.Replacements.Any(r => r.Successor == member.Id && State.Map.Shards.Any(s => s.Replicas.Contains(r.Replaced)));
        var result = Join(new MemberJoined(command.UnixMs, member) { Shards = inherits ? 0 : State.ShardsPerNode }, index);
        State = result.Answer.Accepted ? State : before;
        return result;
    }

    private MetaResult Leave(MemberLeft command)
    {
        if (State.Members.FirstOrDefault(m => m.Id == command.Node) is not { } member)
        {
            return Refused(0, "not-member", $"Node {command.Node} is not a member of the cluster.");
        }

        if (State.GroupCountOf(command.Node) is > 0 and var groups)
        {
            return Refused(0, "not-empty", $"{member.Name} still has replicas in {groups} groups. Drain it first.");
        }

        State = State with
        {
            Members = State.Members.Remove(member), Draining = State.Draining.Remove(command.Node), Map = State.Map with { Epoch = State.Map.Epoch + 1 },
            Replacements = State.Replacements.RemoveAll(r => r.Replaced == command.Node),
        };
        return new MetaResult(Accepted(0), [], true);
    }

    private MetaResult Raise(RaiseLevel command, ulong index)
    {
        if (command.To > MetaCommand.NewestLevel)
        {
            throw new InvalidDataException(
                $"The meta group has used command level {command.To} since entry {index}, but this version supports only up to {MetaCommand.NewestLevel}. Start the node with the same version as the others.");
        }

        if (command.To <= State.Level)
        {
            return Refused(0, "stale", $"The level is {State.Level} already.");
        }

        if (State.Level < LibraryCommand.FirstLevel && command.To >= LibraryCommand.FirstLevel)
        {
            State = State with { Libraries = LibraryRules.AwaitImports(State.Libraries, State.Members) };
        }

        State = State with { Level = command.To };
        return new MetaResult(Accepted(0), [], false);
    }

    private MetaResult Drain(DrainMember command, ulong index)
    {
        if (State.Members.All(m => m.Id != command.Node))
        {
            return Refused(0, "not-member", $"Node {command.Node} is not one of the cluster's {State.Members.Length} members.");
        }

        if (command.Drains == State.Draining.Contains(command.Node))
        {
            // Asked again it may name shards that were not to go before.
            Retire(command with { Drains = true });
            return new MetaResult(Accepted(0), [], false);
        }

        State = State with { Draining = command.Drains ? State.Draining.Add(command.Node).Sort() : State.Draining.Remove(command.Node) };
        Retire(command);
        foreach (var change in command.Drains ? [] : State.ReplicaChanges.Values.Where(c => c.Emptied == command.Node).ToList())
        {
            _ = Cancel(change, new CancelReplicas(command.UnixMs, change.Id, command.By, "The drain was cancelled"), index);
        }

        return new MetaResult(Accepted(0), [], false);
    }
}
