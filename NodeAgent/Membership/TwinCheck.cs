using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Membership;

/// <summary>
/// Asks, before a node takes part in anything, whether another one runs with the identity of its data folder. Two of them would vote and acknowledge as one: what a majority is said to
/// hold could be lost with a minority. The one that comes later is refused, and the other is told.
/// </summary>
internal static class TwinCheck
{
    /// <summary>How long somebody may take to answer, milliseconds. A port where nobody listens refuses at once; only a machine that is gone costs this time.</summary>
    private const int AnswerMs = 1_000;

    /// <summary>Asks the seeds and the founders where this identity was last seen, and then whoever answers there.</summary>
    /// <param name="options">As gossip is driven.</param>
    /// <param name="genesis">Of the data folder; null where it belongs to no cluster.</param>
    /// <returns>As <see cref="HighestSeen"/>; 0 for a node without a cluster.</returns>
    /// <exception cref="StartupException">A node with this identity answers, or a node of a cluster that was recovered from this one.</exception>
    public static async Task<ulong?> ThrowIfThereIsOneAsync(GossipOptions options, Genesis? genesis)
    {
        var self = options.Self;
        var places = options.Seeds.Concat((genesis?.Members ?? []).Select(m => new GossipAddress(m.Addresses.Host, m.Addresses.GossipPort))).Where(a => a != self.Address).Distinct().ToList();
        var answers = await AskAsync(options, places);
        if (answers.Select(a => a.SenderCluster()).FirstOrDefault(cluster => ClusterLineage.Supersedes(cluster, self.ClusterId)) is { } successor)
        {
            _ = RecoveryFence.TrySet(options.DataFolder, successor);
            throw new StartupException(RecoveryFence.Refusal(options.DataFolder));
        }

        var elsewhere = await AskAsync(options, Seen(self, answers).Except(places));
        if (answers.Concat(elsewhere).FirstOrDefault(a => a.From == self.Member.Id) is { } twin)
        {
            throw new StartupException(
                $"The node at {twin.Members.FirstOrDefault(m => m.Meta.Member.Id == self.Member.Id)?.Meta.Address} is already running with the identity of this data folder ({self.Member.Id}): one folder is a copy of the other. Start this node with an empty folder to join as a new member, or stop the other node first.");
        }

        return genesis is null ? 0 : HighestSeen(self, answers);
    }

    /// <summary>Asks nodes what they know of the members, without announcing this one.</summary>
    public static async Task<List<PushPull>> AskAsync(GossipOptions options, IEnumerable<GossipAddress> places)
    {
        var quick = options with { PushPullTimeoutMs = AnswerMs };
        using var net = new GossipNet(quick, new GossipCounters(), new NetworkCounter(), TimeProvider.System);

        // Incarnation 0 changes no node's record of this one, which may be of a twin or of a later state of this folder.
        var self = new MemberRecord(options.Self, 0, MemberState.Alive, 0, NodeGossip.Empty);
        var question = new PushPull(options.Self.Member.Id, ClusterTags.Of(options.Self.ClusterId), false, [self]);
        return [.. (await Task.WhenAll(places.Select(to => net.ExchangeAsync(to, question, CancellationToken.None)))).OfType<PushPull>()];
    }

    /// <summary>The highest incarnation of this node that the other members of its cluster know; null if none has responded.</summary>
    public static ulong? HighestSeen(NodeMeta self, IEnumerable<PushPull> answers) => answers
        .Where(answer => answer.From != self.Member.Id && answer.SenderCluster() == self.ClusterId)
        .Max(answer => (ulong?)(answer.Members.FirstOrDefault(m => m.Meta.Member.Id == self.Member.Id)?.Incarnation ?? 0));

    /// <summary>Addresses at which others hold this identity for reachable.</summary>
    private static IEnumerable<GossipAddress> Seen(NodeMeta self, IEnumerable<PushPull> answers) => answers.SelectMany(a => a.Members)
        .Where(m => m.Meta.Member.Id == self.Member.Id && m.State is MemberState.Alive or MemberState.Suspect && m.Meta.Address != self.Address)
        .Select(m => m.Meta.Address).Distinct();
}
