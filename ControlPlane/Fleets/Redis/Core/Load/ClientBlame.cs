using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>One reply to CLIENT LIST, with the INFO of the same poll.</summary>
internal sealed record ClientReading(DateTimeOffset At, ServerInfo Info, Dictionary<long, ClientConnection> Connections);

/// <summary>Names the clients behind a cause, from two readings of CLIENT LIST. It names none that the evidence does not fit.</summary>
internal static class ClientBlame
{
    private const int MostNamed = 3;

    /// <summary>A client with less of a cause is not named.</summary>
    private const double LeastShare = 0.15;

    /// <summary>The named connections have to account for this share of what INFO has counted.</summary>
    private const double LeastExplained = 0.3;

    /// <summary>The length of the shortest MOVED reply.</summary>
    private const double RedirectBytes = 22;

    /// <param name="causes">Commands, and names of <see cref="CommandLoad"/> or <see cref="BlamedClients"/>.</param>
    public static List<BlamedClients> Of(ClientReading before, ClientReading after, IEnumerable<string> causes) =>
        [.. causes.Select(cause => new BlamedClients(cause, Of(before, after, cause))).Where(blamed => blamed.Clients.Count > 0)];

    private static List<NamedClient> Of(ClientReading before, ClientReading after, string cause)
    {
        double Growth(string counter) => after.Info.Count(counter) - before.Info.Count(counter);
        ClientConnection? Earlier(ClientConnection now) => before.Connections.GetValueOrDefault(now.Id);

        switch (cause)
        {
            case BlamedClients.Buffers:
                return Ranked(after, now => now.BufferBytes, 0);
            case BlamedClients.OpenConnections:
                return Leaking(before, after);
            case CommandLoad.Connections:
                return Ranked(after, now => Earlier(now) is null ? 1 : 0, 0);
            case CommandLoad.Redirects:
                return Ranked(after, now => Redirected(Earlier(now), now), Growth("errorstat_MOVED") + Growth("errorstat_ASK"));
        }

        var calls = after.Info.CallsSince(before.Info).FirstOrDefault(command => command.Name == cause).Calls;
        bool Sends(ClientConnection now) => now.Command == cause || Earlier(now)?.Command == cause;
        if (after.Connections.Values.Any(now => now.Calls is null))
        {
            return Ranked(after, now => Sends(now) && now.IdleSeconds < (after.At - before.At).TotalSeconds ? 1 : 0, 0);
        }

        return Ranked(after, now => Sends(now) ? now.Calls!.Value - (Earlier(now)?.Calls ?? 0) : 0, calls);
    }

    // A redirected request counts as bytes but as no command. The connection's past says how many bytes its commands explain.
    private static double Redirected(ClientConnection? before, ClientConnection now)
    {
        if (before is not { Calls: { } earlier } || now.Calls - earlier is not { } calls)
        {
            return 0;
        }

        var received = now.BytesIn - before.BytesIn;
        var unexplained = received - (calls * (double)before.BytesIn / Math.Max(1, earlier));
        return unexplained < LeastShare * received ? 0
            : Math.Min(unexplained / Work.LeastRequestBytes, (now.BytesOut - before.BytesOut) / RedirectBytes);
    }

    // The clients whose connections grow; if none do, those that hold the most.
    private static List<NamedClient> Leaking(ClientReading before, ClientReading after)
    {
        var had = before.Connections.Values.CountBy(connection => connection.Who).ToDictionary();
        var has = after.Connections.Values.CountBy(connection => connection.Who).ToDictionary();
        double Growth(ClientIdentity who) => Math.Max(0, has[who] - had.GetValueOrDefault(who));

        var isGrowing = after.Connections.Count - before.Connections.Count > Math.Max(2, 0.002 * after.Connections.Count);
        return Ranked(after, now => isGrowing ? Growth(now.Who) / has[now.Who] : 1, 0);
    }

    /// <param name="counted">The total of the weights by INFO; 0 if it has none.</param>
    private static List<NamedClient> Ranked(ClientReading reading, Func<ClientConnection, double> weight, double counted)
    {
        var weighed = reading.Connections.Values.Select(one => (one.Who, Weight: weight(one))).Where(one => one.Weight > 0).ToList();
        var total = weighed.Sum(one => one.Weight);
        if (total < LeastExplained * counted)
        {
            return [];
        }

        // One application on many hosts is one client.
        return
        [
            .. weighed.GroupBy(one => one.Who with { Host = "" })
                .Select(same => (Share: same.Sum(one => one.Weight) / Math.Max(total, counted), Connections: same))
                .Where(client => client.Share >= LeastShare).OrderByDescending(client => client.Share).Take(MostNamed)
                .Select(client => Named([.. client.Connections], client.Share)),
        ];
    }

    private static NamedClient Named(List<(ClientIdentity Who, double Weight)> connections, double share)
    {
        var hosts = connections.AggregateBy(one => one.Who, 0.0, (sum, one) => sum + one.Weight).ToList();
        return new(hosts.MaxBy(host => host.Value).Key, hosts.Count, connections.Count, share);
    }
}
