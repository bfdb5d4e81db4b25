using System.Net;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Members;

/// <summary>A CLUSTER subcommand for one server.</summary>
internal sealed record MemberCommand(NodeSnapshot Server, params object[] Arguments);

/// <summary>What a join or a removal still needs, judged by what the servers report.</summary>
/// <param name="Commands">To be sent in this order.</param>
internal sealed record MemberWork(Progress Progress, params IReadOnlyList<MemberCommand> Commands);

/// <summary>Decides how servers join and leave a Valkey or Redis Cluster.</summary>
internal static class MemberRules
{
    /// <param name="shards">Each a primary, then its replicas.</param>
    /// <param name="provisioned">By a newcomer's id, the IP address that its provisioner gave it, where that is known.</param>
    public static MemberWork Join(
        IReadOnlyList<IReadOnlyList<NodeSnapshot>> shards, Topology cluster, IReadOnlyDictionary<string, IPAddress> provisioned)
    {
        var newcomers = shards.SelectMany(shard => shard).ToList();
        var members = cluster.Servers.Select(s => s.Now).OfType<NodeSnapshot>().ToList();
        var known = members.SelectMany(m => m.View).Where(line => line is { InHandshake: false, HasFailed: false, Ip.Length: > 0 })
            .Where(line => members.Exists(m => m.Self.Id == line.Id)).DistinctBy(line => line.Id).ToList();

        // Meeting every member takes a fraction of the time that gossip needs.
        MemberCommand[] meetings =
        [
            .. from server in newcomers
               from line in known
               where !Knows(server, line.Id)
               let member = members.First(m => m.Self.Id == line.Id)
               from meeting in Meetings(server, member, line, provisioned.GetValueOrDefault(server.Self.Id))
               select meeting,
        ];
        var unknown = newcomers.Find(server => !members.Concat(newcomers).All(m => Knows(m, server.Self.Id) && Knows(server, m.Self.Id)));
        if (unknown is not null || meetings.Length > 0)
        {
            return new(
                Progress.Waiting($"Not every member knows {(unknown ?? meetings[0].Server).Address}. Check the cluster bus."), meetings);
        }

        var replicas = shards.SelectMany(shard => shard.Skip(1).Select(replica => (Replica: replica, Primary: shard[0]))).ToList();
        MemberCommand[] pairings =
        [
            .. replicas.Where(pair => pair.Replica.Self.PrimaryId != pair.Primary.Self.Id)
                .Select(pair => new MemberCommand(pair.Replica, "REPLICATE", pair.Primary.Self.Id)),
        ];

        // A server accepts slots before its state is ok, and then answers CLUSTERDOWN.
        var waitsFor = newcomers.Where(server => !server.IsClusterOk)
            .Select(server => $"{server.Address} does not report cluster_state:ok.")
            .Concat(replicas.Where(pair => !pair.Replica.Info.IsLinkedToPrimary
                    || !members.TrueForAll(m => m.View.Any(l => l.Id == pair.Replica.Self.Id && l.PrimaryId == pair.Primary.Self.Id)))
                .Select(pair => $"{pair.Replica.Address} does not replicate {pair.Primary.Address} yet. Check primaryauth on it."));
        return new(waitsFor.Select(Progress.Waiting).FirstOrDefault(Progress.Done), pairings);
    }

    /// <summary>Why some members cannot be reset now; null if they can.</summary>
    /// <param name="copies">The servers that each shard has to keep.</param>
    /// <param name="shardOf">The shard of a primary, by its id.</param>
    public static Progress? WhyNeeded(
        IReadOnlyList<Server> leaving, Topology cluster, IReadOnlyDictionary<ShardId, int> copies, Func<string, ShardId> shardOf)
    {
        var staying = cluster.Servers.ExceptBy(leaving.Select(server => server.Id), server => server.Id).ToList();
        foreach (var server in leaving)
        {
            if (cluster.Owners.Contains(server.Id) || server.Now?.Self.Slots.Count > 0)
            {
                return Progress.Refused($"{server.Name} is now the primary of a shard with slots. Fail that shard over to another server.");
            }

            if (server is { Now: null, HasFailed: false })
            {
                return Progress.Waiting($"{server.Name} does not respond: {server.Error}");
            }

            if (staying.Find(other => other.Line.PrimaryId == server.Id && !other.HasFailed) is { } replica)
            {
                return Progress.Waiting($"{replica.Name} replicates {server.Name}. Attach it to another primary.");
            }

            // With its last slot, a shard's servers become replicas of the receiver, which has lost nothing when they go.
            if (server.Line.PrimaryId is { } primary && cluster.Owners.Contains(primary)
                && staying.Count(other => other.Now is not null && (other.Id == primary || other.Line.PrimaryId == primary))
                    < copies.GetValueOrDefault(shardOf(primary)))
            {
                return Progress.Waiting($"{server.Name} now serves another shard, which would be left with fewer copies than it had.");
            }
        }

        return null;
    }

    /// <summary>A hard reset gives a server a new id, so it cannot rejoin by itself. Replicas go first, or they would follow it.</summary>
    public static IEnumerable<MemberCommand> Resets(IEnumerable<NodeSnapshot> leaving) => leaving.Where(server => server.View.Length > 1)
        .OrderBy(server => server.Self.IsPrimary).Select(server => new MemberCommand(server, "RESET", "HARD"));

    /// <summary>Makes every member forget the removed servers that it still lists without slots.</summary>
    public static IEnumerable<MemberCommand> Forgets(Topology cluster, IReadOnlyCollection<string> removed) =>
        from member in cluster.Servers
        where member.Now is not null && !removed.Contains(member.Id)
        from line in member.Now!.View
        where removed.Contains(line.Id) && !cluster.Owners.Contains(line.Id) && member.Line.PrimaryId != line.Id
        select new MemberCommand(member.Now!, "FORGET", line.Id);

    // MEET takes only the IP address of a cluster bus. Where the member may list a name or its clients' address, it calls the newcomer.
    private static IEnumerable<MemberCommand> Meetings(NodeSnapshot newcomer, NodeSnapshot member, NodeEntry listed, IPAddress? ip)
    {
        var isBusAddress = IPAddress.TryParse(listed.Ip, out _) ? !member.Setup.AnnouncesClientAddress : false;
        if (isBusAddress != false)
        {
            yield return new MemberCommand(newcomer, "MEET", listed.Ip, listed.Port, listed.BusPort);
        }

        if (isBusAddress != true && ip is not null)
        {
            yield return new MemberCommand(member, "MEET", ip.ToString(), newcomer.Self.Port, newcomer.Self.BusPort);
        }
    }

    private static bool Knows(NodeSnapshot server, string id) => server.View.Any(line => line.Id == id && !line.InHandshake);
}
