using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>Reads LATENCY HISTOGRAM. The percentiles in INFO cover the server's whole uptime, and cannot be subtracted.</summary>
internal static class LatencyReader
{
    /// <summary>Every refusal is an entry in the server's ACL log.</summary>
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromMinutes(10);

    /// <summary>Never fails: the poll's other commands report a lost connection.</summary>
    public static async Task<LatencyReading> ReadAsync(ServerConnection server, ServerInfo info, LatencyReading? last, DateTimeOffset now)
    {
        if (last is not null && now - last.RefusedAt < PauseAfterRefusal)
        {
            return last;
        }

        try
        {
            // Without a name, the server would also walk the histograms of the monitoring commands.
            var commands = ClientCounters.CommandsOfClients(info);
            var reply = commands.Count == 0 ? [] : (await server.AskAsync("LATENCY", ["HISTOGRAM", .. commands])).Fields();
            return new LatencyReading(Sum(reply.Values));
        }
        catch (ServerException e) when (!e.IsRefusal)
        {
            return new LatencyReading(null);
        }
        catch (Exception e) when (e is ServerException or InvalidCastException or FormatException)
        {
            return new LatencyReading(null, now);
        }
    }

    // A command's histogram lists only the buckets with calls, each with the calls up to its bound.
    private static LatencyCounts Sum(IEnumerable<RedisResult> commands)
    {
        var calls = new Dictionary<long, long>();
        foreach (var command in commands)
        {
            var below = 0L;
            foreach (var bucket in (command.Fields().GetValueOrDefault("histogram_usec")?.Items() ?? []).Chunk(2))
            {
                var (boundMicros, upToBound) = ((long)bucket[0], (long)bucket[^1]);
                calls[boundMicros] = calls.GetValueOrDefault(boundMicros) + upToBound - below;
                below = upToBound;
            }
        }

        return new LatencyCounts(calls);
    }
}
