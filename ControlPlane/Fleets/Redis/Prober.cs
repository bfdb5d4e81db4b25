using System.Security.Cryptography;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Times a PING to every server between the polls. A server's own figures lack the time in which a request waits for it.</summary>
internal sealed class Prober(Punctuality punctuality, TimeProvider time, ILogger<Prober> log) : BackgroundService
{
    /// <summary>The mean time between two rounds, for up to a dozen servers and for more.</summary>
    private const int FewMs = 500, ManyMs = 1000;

    private readonly Lock gate = new();
    private readonly RoundTrips trips = new();
    private volatile (string Id, ServerConnection Connection)[] targets = [];

    /// <summary>Probes the servers that answered a poll, from now on.</summary>
    public void Follow(ClusterView view, ClusterClient client) =>
        targets = [.. view.Servers.Where(server => server.Now is { PollError: PollError.None }).Select(s => (s.Id, client.To(s)))];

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

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, time, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        while (true)
        {
            // A fixed period could always meet the same phase of a quota's period.
            var mean = targets.Length > 12 ? ManyMs : FewMs;
            await Task.Delay(TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(mean / 2, 3 * mean / 2)), time, stopping);
            var round = await Task.WhenAll(targets.Select(async target => (target.Id, Took: await target.Connection.PingAsync(time))));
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
