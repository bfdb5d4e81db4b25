using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Reads CLIENT LIST from the servers on which a cause needs a client's name. One caller at a time.</summary>
internal sealed class ClientListReader(ClusterClient client)
{
    /// <summary>Every refusal is an entry in the server's ACL log.</summary>
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromMinutes(10);

    /// <summary>A cause that comes and goes keeps its names for this long.</summary>
    private static readonly TimeSpan Kept = TimeSpan.FromMinutes(2);

    private Dictionary<string, Inquiry> servers = [];

    /// <param name="causesOf">See <see cref="ClientQuestions.Of"/>.</param>
    public async Task ReadAsync(ClusterView view, Func<Server, List<string>> causesOf)
    {
        var answered = view.Servers.Where(server => server.Now is not null).ToList();
        var next = await Task.WhenAll(answered.Select(server => NextAsync(server, causesOf(server), view.At)));
        servers = answered.Zip(next).ToDictionary(pair => pair.First.Id, pair => pair.Second);
    }

    public IReadOnlyList<BlamedClients> BlamedOn(Server server) => servers.GetValueOrDefault(server.Id)?.Blamed ?? [];

    /// <summary>Why a cause on a server has no client's name; null if nothing is known against it.</summary>
    public string? WhyUnread(Server server) => servers.GetValueOrDefault(server.Id)?.Refusal;

    private async Task<Inquiry> NextAsync(Server server, List<string> causes, DateTimeOffset now)
    {
        var (known, info) = (servers.GetValueOrDefault(server.Id) ?? new Inquiry(default), server.Now!.Info);
        if (now < known.DueAt)
        {
            return known;
        }

        if (causes.Count == 0)
        {
            return now - known.DueAt < Kept ? known : new Inquiry(default);
        }

        if (info.Number("connected_clients") > ClientQuestions.MostConnections)
        {
            return new(now) { Refusal = $"CLIENT LIST is not read above {Show.Count(ClientQuestions.MostConnections)} connections." };
        }

        try
        {
            var reading = new ClientReading(now, info, ClientList.Parse((await client.To(server).AskAsync("CLIENT", "LIST")).ToString()));
            var before = known.Reading?.Info["run_id"] == info["run_id"] ? known.Reading : null;
            var found = before is null ? [] : ClientBlame.Of(before, reading, causes);

            // A client is seen at a command only now and then, so an earlier sighting stands while the cause lasts.
            var blamed = found.UnionBy(known.Blamed.Where(earlier => causes.Contains(earlier.Cause)), one => one.Cause);
            return new(now + ClientQuestions.Pause(info)) { Reading = reading, Blamed = [.. blamed] };
        }
        catch (ServerException e)
        {
            // The next poll reports a lost connection.
            var why = e.Fault == ServerFault.Denied ? e.Message : "The server does not offer CLIENT LIST.";
            return e.IsRefusal ? new(now + PauseAfterRefusal) { Refusal = why } : new(now + ClientQuestions.Pause(info));
        }
    }

    /// <param name="DueAt">The earliest time of the next reading.</param>
    private sealed record Inquiry(DateTimeOffset DueAt)
    {
        public ClientReading? Reading { get; init; }

        public IReadOnlyList<BlamedClients> Blamed { get; init; } = [];

        public string? Refusal { get; init; }
    }
}
