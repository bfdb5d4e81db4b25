using System.Net;
using System.Net.Sockets;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Members;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Carries out what <see cref="MemberRules"/> decides, on connections of its own.</summary>
internal sealed class RedisMembership(RedisFleet fleet, RedisAccess access, ModelClock clock, TimeProvider time) : IMembership, IDisposable
{
    private const int MaxRemoved = 256;

    /// <summary>ShardConsole's own connections to a member: that of the fleet, and that of this class.</summary>
    private const int OwnConnections = 2;

    /// <summary>A reset server answers CLUSTERDOWN, so it first has to have redirected no client for this long.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan MaxLinger = TimeSpan.FromSeconds(60);

    private readonly Dictionary<ServerAddress, NodeReader> readers = [];
    private ClusterClient? client;
    private (long Redirects, long ChangedAt, long Began)? lingering;

    private ClusterRecord Record => fleet.Ledger!.Record;

    public string? InspectionCaveat => fleet.Checks().FirstOrDefault(check => check.Id == MoveChecks.UsersId)?.NotChecked is { } why
        ? $"The new servers' ACL users cannot be compared with the cluster's: {why} Grant +acl|list, or check them yourself." : null;

    public async Task<Progress> InspectAsync(string name, string address, IReadOnlyList<NodeId> members, CancellationToken cancellation)
    {
        if (ReaderOf(address) is not { } reader || await SurveyAsync(cancellation) is not { } cluster)
        {
            return Progress.Waiting($"{name} cannot be compared with the cluster: {client?.Problem}");
        }

        return await reader.PollAsync(PollDepth.Topology, cancellation) is { } server
            ? NewcomerRules.WhyUsed(name, server, cluster) is { } used ? Progress.Refused(used)
                : NewcomerRules.WhyUnlike(name, server, cluster, fleet.Policy) is { } unlike
                    ? Progress.Refused(unlike) with { Node = IdOf(server) } : Progress.Done with { Node = IdOf(server) }
            : new Progress(
                reader.Error switch
                {
                    { PollError: PollError.Loading or PollError.Busy or PollError.MaxClients } => ProgressState.Waiting,
                    null or { Fault: ServerFault.Unreachable } => ProgressState.Silent,
                    _ => ProgressState.Refused,
                },
                $"{(name == address ? name : $"{name} at {address}")}: {reader.Error?.Message}");
    }

    public async Task<Progress> JoinAsync(IReadOnlyList<IReadOnlyList<Newcomer>> shards, CancellationToken cancellation)
    {
        var all = shards.SelectMany(shard => shard).ToList();
        if (all.TrueForAll(server => fleet.State.Find(server.Node) is not null) && Record.InTransit.IsEmpty)
        {
            return Progress.Done;
        }

        var polled = await PollAsync(all, cancellation);
        if (all.Find(server => !polled.ContainsKey(server.Node)) is { } missing)
        {
            return Progress.Waiting($"{missing.Address ?? "A new server"} does not respond, or has restarted with another id.");
        }

        if (await SurveyAsync(cancellation) is not { } cluster)
        {
            return Progress.Waiting(client!.Problem);
        }

        var provisioned = new Dictionary<string, IPAddress>();
        foreach (var server in all)
        {
            if (await ResolveAsync(server.Address!, cancellation) is { } ip)
            {
                provisioned[polled[server.Node].Self.Id] = ip;
            }
        }

        var work = MemberRules.Join([.. shards.Select(shard => shard.Select(s => polled[s.Node]).ToList())], cluster, provisioned);
        if (work.Progress.State == ProgressState.Done)
        {
            await fleet.ChangeRecordAsync(record => record with { InTransit = [] });
            return Progress.Waiting("The next poll will show the new servers.");
        }

        await MarkAsync(polled.Values.Select(server => server.Self.Id));
        return await SendAsync(work.Commands, cluster) ?? work.Progress;
    }

    public async Task<Progress> PrepareDrainAsync(IReadOnlyList<NodeId> servers, CancellationToken cancellation)
    {
        if (await SurveyAsync(cancellation) is not { } cluster)
        {
            return Progress.Waiting("The cluster does not respond.");
        }

        return await fleet.PrepareDrainAsync(cluster.Servers.Where(server => servers.Contains(server.NodeId)), cancellation);
    }

    public async Task<Progress> RemoveAsync(
        IReadOnlyList<Newcomer> servers, IReadOnlyDictionary<ShardId, int> copies, CancellationToken cancellation)
    {
        if (await SurveyAsync(cancellation) is not { } cluster || cluster.Servers.All(server => server.Now is null))
        {
            return Progress.Waiting("The cluster does not respond.");
        }

        // A server that has been reset answers under another id, and is only left to be forgotten.
        var listed = cluster.Servers.Where(server => servers.Any(s => s.Node == server.NodeId)).ToList();
        var leaving = listed.FindAll(server => server.Now is not null || !Record.Removed.Contains(server.Id));
        ShardId ShardOf(string id) => Record.Nodes.FirstOrDefault(node => node.Id == id)?.Shard ?? default;
        if (MemberRules.WhyNeeded(leaving, cluster, copies, ShardOf) is { } needed)
        {
            return needed;
        }

        // A join that was cut short can leave a server that knows the cluster, but that the cluster does not list.
        var unlisted = await PollAsync(servers.Where(server => !listed.Exists(s => s.NodeId == server.Node)), cancellation);
        List<NodeSnapshot> running = [.. leaving.Select(server => server.Now).OfType<NodeSnapshot>(), .. unlisted.Values];
        string[] ids = [.. listed.Select(server => server.Id), .. unlisted.Values.Where(s => s.View.Length > 1).Select(s => s.Self.Id)];
        if (ids.Length == 0)
        {
            return Progress.Done;
        }

        await MarkAsync(ids);
        if (running.Count > 0 && HasClients(running))
        {
            return Progress.Waiting("Clients are still connected to the servers, or being redirected from them.");
        }

        await fleet.ChangeRecordAsync(record => record with { Removed = [.. record.Removed.Union(ids).TakeLast(MaxRemoved)] });
        return await SendAsync([.. MemberRules.Resets(running), .. MemberRules.Forgets(cluster, ids)], cluster) ?? Progress.Done;
    }

    public async Task SettleAsync(CancellationToken cancellation)
    {
        // A server that still answers under its old id was not reset, and stays a member.
        var kept = Record.InTransit.IsEmpty ? []
            : (await SurveyAsync(cancellation))?.Servers.Where(server => server.Now is not null).Select(server => server.Id) ?? [];
        await fleet.ChangeRecordAsync(record => record with { InTransit = [], Removed = record.Removed.RemoveRange(kept) });
        Dispose();
    }

    /// <summary>Closes the connections. They are opened again when they are needed.</summary>
    public void Dispose()
    {
        client?.Dispose();
        readers.Values.ToList().ForEach(reader => reader.Dispose());
        readers.Clear();
        (client, lingering) = (null, null);
    }

    private static NodeId IdOf(NodeSnapshot server) => new Server(server.Self, "", server).NodeId;

    private static async Task<IPAddress?> ResolveAsync(string address, CancellationToken cancellation)
    {
        try
        {
            var found = await Dns.GetHostAddressesAsync(ServerAddress.Parse(address)!.Value.Host, cancellation);
            return found.OrderBy(ip => ip.AddressFamily != AddressFamily.InterNetwork).FirstOrDefault();
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            // A name that only --redis-map knows. The newcomer can still call the members.
            return null;
        }
    }

    // An idle client learns of the new owner only from its next request. A faster clock shortens its grace, like a resize's other waits.
    private bool HasClients(List<NodeSnapshot> servers)
    {
        var (redirects, now) = (servers.Sum(server => server.Info.Count("errorstat_MOVED")), time.GetTimestamp());
        lingering = lingering is { } seen && seen.Redirects == redirects ? seen : (redirects, now, lingering?.Began ?? now);
        var waited = time.GetElapsedTime(lingering.Value.Began);
        return (time.GetElapsedTime(lingering.Value.ChangedAt) < Quiet && waited < MaxLinger)
            || (servers.Exists(server => server.Info.Number("connected_clients") > OwnConnections) && clock.ToModel(waited) < MaxLinger);
    }

    private Task MarkAsync(IEnumerable<string> ids) => ids.All(Record.InTransit.Contains) ? Task.CompletedTask
        : fleet.ChangeRecordAsync(record => record with { InTransit = [.. record.InTransit.Union(ids)] });

    private Task<Topology?> SurveyAsync(CancellationToken cancellation) =>
        (client ??= new ClusterClient(access, time)).SurveyAsync(Record.Nodes, PollDepth.Topology, cancellation);

    private NodeReader? ReaderOf(string? address) => address is null || ServerAddress.Parse(address) is not { } given ? null
        : (access.Mapped(given) ?? given) is var reached
            ? readers.GetValueOrDefault(reached) ?? (readers[reached] = new NodeReader(reached, access, time)) : null;

    /// <summary>The servers that answer under their own id.</summary>
    private async Task<Dictionary<NodeId, NodeSnapshot>> PollAsync(IEnumerable<Newcomer> servers, CancellationToken cancellation)
    {
        var polled = new Dictionary<NodeId, NodeSnapshot>();
        foreach (var server in servers)
        {
            if (ReaderOf(server.Address) is { } reader && await reader.PollAsync(PollDepth.Topology, cancellation) is { } snapshot
                && IdOf(snapshot) == server.Node)
            {
                polled[server.Node] = snapshot;
            }
        }

        return polled;
    }

    /// <summary>Why a command failed; null if all succeeded.</summary>
    private async Task<Progress?> SendAsync(IEnumerable<MemberCommand> commands, Topology cluster)
    {
        foreach (var (server, arguments) in commands)
        {
            try
            {
                var member = cluster.Servers.FirstOrDefault(s => ReferenceEquals(s.Now, server));
                await (member is null ? readers[server.Address].Connection! : client!.To(member)).AskAsync("CLUSTER", arguments);
            }
            catch (ServerException e) when (arguments[0] is "FORGET" && e.Fault != ServerFault.Denied)
            {
                // Gossip was quicker, or the member is down. It is told again whenever it lists the server.
            }
            catch (ServerException e)
            {
                var reason = $"{server.Address} did not run CLUSTER {arguments[0]}: {e.Message}";
                return e.Fault == ServerFault.Denied ? Progress.Refused(reason) : Progress.Waiting(reason);
            }
        }

        return null;
    }
}
