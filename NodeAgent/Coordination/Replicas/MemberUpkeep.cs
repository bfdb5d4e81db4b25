using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Coordination.Replicas;

/// <summary>The meta leader's upkeep of the member list, for one term: records restarted members and removes replaced ones.</summary>
internal sealed class MemberUpkeep(ReplicaOptions options)
{
    private const int UpdateStep = 1;
    private const int LeaveStep = 2;

    private readonly RepeatGuard guard = new(options.RepeatMs * 1000L);

    /// <summary>The commands that are due.</summary>
    /// <param name="announced">What a node announces in gossip, or null while it is unreachable.</param>
    public List<MetaCommand> Tick(MetaState state, Func<NodeId, Member?> announced, long nowMs, long unixMs)
    {
        var commands = new List<MetaCommand>();
        foreach (var recorded in state.Members)
        {
            // A leader with outdated gossip may record a former address. It corrects that as soon as its gossip has caught up.
            if (announced(recorded.Id) is { } current && current != recorded && MemberChanges.Updated(state, current) is { } updated
                && guard.MayTake(UpdateStep, recorded.Id.Value, nowMs * 1000))
            {
                commands.Add(new UpdateMember(unixMs, updated));
            }
        }

        foreach (var (replaced, successor) in state.Replacements)
        {
            if (state.GroupCountOf(replaced) == 0 && guard.MayTake(LeaveStep, replaced.Value, nowMs * 1000))
            {
                commands.Add(new MemberLeft(unixMs, replaced, "cluster", $"Replaced by node {successor}"));
            }
        }

        guard.Keep(id => state.Members.Any(m => m.Id.Value == id));
        return commands;
    }
}
