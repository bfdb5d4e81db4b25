using System.Collections.Concurrent;
using StackExchange.Redis;

namespace ShardConsole.Bench;

/// <summary>Open-loop load through a regular cluster client, which has to find new servers and give up old ones by itself.</summary>
/// <param name="shares">Each tenant's share of the requests.</param>
internal sealed class ClientLoad(IDatabase database, Tenants tenants, IReadOnlyList<double> shares)
{
    private readonly double[] owed = new double[Tenants.Count];

    /// <summary>Acknowledged increments per tenant and counter.</summary>
    public long[,] Acknowledged { get; } = new long[Tenants.Count, Tenants.Counters];

    /// <summary>Failed requests by their cause.</summary>
    public ConcurrentDictionary<string, int> Errors { get; } = new();

    /// <param name="rateAt">The reads per second at a time of the timeline. Each comes with a write.</param>
    public async Task RunAsync(Timeline timeline, double until, Func<double, double> rateAt)
    {
        var (sent, pending) = (0, new List<Task>());
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        for (var due = timeline.Now; due < until && await timer.WaitForNextTickAsync();)
        {
            for (; due < timeline.Now; due += 1 / rateAt(due), sent++)
            {
                pending.Add(RequestAsync(NextTenant(), sent / Tenants.Count % Tenants.Counters));
            }

            pending.RemoveAll(request => request.IsCompletedSuccessfully);
        }

        await Task.WhenAll(pending);
    }

    // Weighted round robin, so that the load has no noise of its own.
    private int NextTenant()
    {
        var next = Enumerable.Range(0, owed.Length).MaxBy(tenant => owed[tenant] += shares[tenant]);
        owed[next]--;
        return next;
    }

    private async Task RequestAsync(int tenant, int counter)
    {
        try
        {
            var read = tenants.Read(tenant, 0);
            await database.ListPositionAsync(read[1], read[2]);
            await database.StringIncrementAsync(tenants.Counter(tenant, counter));
            Interlocked.Increment(ref Acknowledged[tenant, counter]);
        }
        catch (Exception e) when (e is RedisException or TimeoutException)
        {
            var cause = e.Message.Contains("CLUSTERDOWN", StringComparison.Ordinal) ? "CLUSTERDOWN"
                : e.Message[..Math.Min(40, e.Message.Length)];
            Errors.AddOrUpdate(cause, 1, (_, count) => count + 1);
        }
    }
}
