using System.Security.Cryptography;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Times a PING to every server between the polls. A server's own figures lack the time in which a request waits for it.</summary>
internal sealed class Prober(RedisAccess access, ClientHistory clients, Punctuality punctuality, TimeProvider time, ILogger<Prober> log)
    : BackgroundService
{
    /// <summary>The mean time between two rounds, for up to a dozen servers and for more.</summary>
    private const int FewMs = 500, ManyMs = 1000;

    /// <summary>The pause between two probes of a job's primary. Its stalls are measured to within this.</summary>
    private static readonly TimeSpan JobPause = TimeSpan.FromMilliseconds(20);

    private readonly Lock gate = new();
    private readonly RoundTrips trips = new();
    private readonly Silences silences = new();
    private readonly Dictionary<string, Task> watches = [];
    private Dictionary<(string Id, ServerAddress Address), ProbeConnection> connections = [];
    private volatile (string Id, ProbeConnection Connection)[] targets = [];
    private volatile string[] watched = [];

    private ProbeTime Now => new(time.GetUtcNow(), punctuality.Running);

    /// <summary>Probes the servers that answered a poll, from now on.</summary>
    public void Follow(ClusterView view)
    {
        var answered = view.Servers.Where(server => server.Now is not null).ToList();

        // A silent server keeps its connection, on which the end of its stall will show.
        var before = connections;
        connections = view.Servers.Where(server => server.Latest is not null).ToDictionary(
            server => (server.Id, server.Latest!.Address), s => before.GetValueOrDefault((s.Id, s.Latest!.Address)) ?? Connect(s));
        targets = [.. answered.Where(s => s.Now!.PollError == PollError.None).Select(s => (s.Id, connections[(s.Id, s.Now!.Address)]))];
        before.Values.Except(connections.Values).ToList().ForEach(connection => connection.Dispose());
        lock (gate)
        {
            // If no server answers, the link to them is the likelier cause.
            silences.Keep(answered.Count > 0 ? view.Servers.Select(server => server.Id) : []);
            answered.ForEach(server => silences.Heard(server.Id, server.Now!.At, Now));
        }
    }

    /// <summary>Probes exactly these servers continuously, from now on. One caller at a time.</summary>
    public void Watch(IEnumerable<string> ids, CancellationToken stopping)
    {
        watched = [.. ids];
        watches.Where(watch => watch.Value.IsCompleted).ToList().ForEach(watch => watches.Remove(watch.Key));
        foreach (var id in watched.Where(id => !watches.ContainsKey(id)))
        {
            watches[id] = WatchAsync(id, stopping);
        }
    }

    /// <inheritdoc cref="Silences.LongestMs"/>
    public double? SilenceMs(string id, DateTimeOffset since)
    {
        lock (gate)
        {
            return silences.LongestMs(id, since, Now);
        }
    }

    /// <inheritdoc cref="RoundTrips.Since"/>
    public RoundTrip? Since(string id, DateTimeOffset from)
    {
        lock (gate)
        {
            return trips.Since(id, from);
        }
    }

    /// <inheritdoc cref="RoundTrips.SlowShare"/>
    public double? SlowShare(string id, DateTimeOffset from)
    {
        lock (gate)
        {
            return trips.SlowShare(id, from);
        }
    }

    public override void Dispose()
    {
        base.Dispose();
        connections.Values.ToList().ForEach(connection => connection.Dispose());
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, time, stoppingToken);

    private ProbeConnection Connect(Server server)
    {
        var node = server.NodeId;
        return new ProbeConnection(server.Latest!.Address, access, punctuality, time, (from, took) =>
            clients.AddProbe(new(node, from, time.GetUtcNow(), took.TotalMilliseconds, punctuality.IsLate)));
    }

    private async Task WatchAsync(string id, CancellationToken stopping)
    {
        while (watched.Contains(id))
        {
            if (Array.Find(targets, target => target.Id == id).Connection is { } connection)
            {
                await ProbeAsync(id, connection);
            }

            await Task.Delay(JobPause, time, stopping);
        }
    }

    private async Task<TimeSpan?> ProbeAsync(string id, ProbeConnection connection)
    {
        var sent = Now;
        var (took, isAnswered) = await connection.PingAsync();
        lock (gate)
        {
            if (!isAnswered)
            {
                silences.Unanswered(id, sent, Now);
            }
            else if (watched.Contains(id))
            {
                silences.Answered(id, sent, Now);
            }
            else
            {
                silences.Heard(id, time.GetUtcNow(), Now);
            }
        }

        return took;
    }

    private async Task WorkAsync(CancellationToken stopping)
    {
        while (true)
        {
            // A fixed period could always meet the same phase of a quota's period.
            var mean = targets.Length > 12 ? ManyMs : FewMs;
            await Task.Delay(TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(mean / 2, 3 * mean / 2)), time, stopping);
            var round = await Task.WhenAll(
                targets.Select(async target => (target.Id, Took: await ProbeAsync(target.Id, target.Connection))));
            if (!punctuality.IsLate)
            {
                lock (gate)
                {
                    trips.Add(time.GetUtcNow(),
                        round.Where(p => p.Took is not null).ToDictionary(p => p.Id, p => p.Took!.Value.TotalMilliseconds));
                }
            }
        }
    }
}
