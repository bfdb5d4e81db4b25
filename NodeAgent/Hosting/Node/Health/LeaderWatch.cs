using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Hosting.Node.Health;

/// <summary>What a replica knows of its group's leadership.</summary>
internal readonly record struct Leadership(GroupId Group, ulong Term, bool HasLeader);

/// <summary>Tells an election from a lost quorum, and counts elections. Time is an argument. Not thread-safe.</summary>
/// <param name="graceMs">How long a group may be without a leader before that is a problem; three times that at the start.</param>
internal sealed class LeaderWatch(long graceMs)
{
    private const int MostNames = 5;

    private Dictionary<GroupId, (ulong Term, long? LeaderlessSince)> groups = [];

    /// <summary>How often a group was observed in a new term. Terms are not consecutive, so their difference is no count.</summary>
    public long Elections { get; private set; }

    /// <summary>Groups that have been without a leader for longer than the grace.</summary>
    public IReadOnlyList<GroupId> Leaderless { get; private set; } = [];

    /// <summary>True once all groups have had a leader at the same time.</summary>
    public bool HasStarted { get; private set; }

    /// <summary>Null while no group is <see cref="Leaderless"/>.</summary>
    public NodeProblem? Problem => Leaderless.Count == 0 ? null : new(
        NodeProblem.NoQuorum,
        $"No leader for {string.Join(", ", Leaderless.Take(MostNames))}"
        + $"{(Leaderless.Count > MostNames ? $" and {Leaderless.Count - MostNames} more" : "")}: this node reaches no majority of their "
        + "replicas. Start the nodes that are down, or check the network and TLS between the nodes.");

    public void Observe(IReadOnlyList<Leadership> seen, long nowMs)
    {
        var before = groups;
        groups = [];
        foreach (var (group, term, hasLeader) in seen)
        {
            var (lastTerm, since) = before.GetValueOrDefault(group, (term, null));
            Elections += term > lastTerm ? 1 : 0;
            groups[group] = (term, hasLeader ? null : since ?? nowMs);
        }

        // At a start the other nodes may be starting too.
        var limitMs = HasStarted ? graceMs : 3 * graceMs;
        Leaderless = [.. seen.Select(s => s.Group).Where(group => nowMs - groups[group].LeaderlessSince >= limitMs)];
        HasStarted |= seen.All(s => s.HasLeader);
    }
}
