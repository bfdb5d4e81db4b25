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
    /// <returns>The highest incarnation of this node that somebody remembers; 0: nobody does, or nobody answers.</returns>
    /// <exception cref="StartupException">A node with this identity answers, or a node of a cluster that was recovered from this one.</exception>
    public static async Task<ulong> ThrowIfThereIsOneAsync(GossipOptions options, Genesis? genesis)
    {
        using var net = new GossipNet(options with { PushPullTimeoutMs = AnswerMs }, new GossipCounters(), new NetworkCounter(), TimeProvider.System);
        var self = options.Self;

        // Of no incarnation: who knows this node goes on sending to where it was, which is right where that is another one.
        var question = new PushPull(self.Member.Id, ClusterTags.Of(self.ClusterId), false, [new MemberRecord(self, 0, MemberState.Alive, 0, NodeGossip.Empty)]);
        var places = options.Seeds.Concat((genesis?.Members ?? []).Select(m => new GossipAddress(m.Addresses.Host, m.Addresses.GossipPort))).Where(a => a != self.Address).Distinct().ToList();
        var answers = await AskAsync(places);
        if (answers.Select(a => a.SenderCluster()).FirstOrDefault(cluster => ClusterLineage.Supersedes(cluster, self.ClusterId)) is { } successor)
        {
            _ = RecoveryFence.TrySet(options.DataFolder, successor);
            throw new StartupException(RecoveryFence.Refusal(options.DataFolder));
        }

        if (answers.Concat(await AskAsync(Seen(self, answers).Except(places))).FirstOrDefault(a => a.From == self.Member.Id) is { } twin)
        {
            throw new StartupException(
                $"The node at {twin.Members.FirstOrDefault(m => m.Meta.Member.Id == self.Member.Id)?.Meta.Address} is already running with the identity of this data folder ({self.Member.Id}): one folder is a copy of the other. Start this node with an empty folder to join as a new member, or stop the other node first.");
        }

        return answers.SelectMany(a => a.Members).Where(m => m.Meta.Member.Id == self.Member.Id).Select(m => m.Incarnation).DefaultIfEmpty().Max();

        async Task<List<PushPull>> AskAsync(IEnumerable<GossipAddress> where) =>
            [.. (await Task.WhenAll(where.Select(place => net.ExchangeAsync(place, question, CancellationToken.None)))).OfType<PushPull>()];
    }

    /// <summary>Addresses at which others hold this identity for reachable.</summary>
    private static IEnumerable<GossipAddress> Seen(NodeMeta self, IEnumerable<PushPull> answers) => answers.SelectMany(a => a.Members)
        .Where(m => m.Meta.Member.Id == self.Member.Id && m.State is MemberState.Alive or MemberState.Suspect && m.Meta.Address != self.Address)
        .Select(m => m.Meta.Address).Distinct();
}
