using System.Collections.Concurrent;
using System.Net.Sockets;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Scaling;

/// <summary>Increments counters all over the keyspace. Like a cluster client, it keeps to a slot's server until it is redirected.</summary>
internal sealed class ClusterWriter : IAsyncDisposable
{
    private readonly Dictionary<int, (int Port, long Acknowledged, long Unknown)> slots;
    private readonly Dictionary<int, RespConnection> connections = [];
    private readonly int seed;
    private readonly Task running;
    private volatile bool isStopped;

    public ClusterWriter(int seed)
    {
        this.seed = seed;
        slots = Enumerable.Range(0, 64).ToDictionary(i => 256 * i, _ => (seed, 0L, 0L));
        running = Task.Run(RunAsync);
    }

    /// <summary>Error replies other than redirects.</summary>
    public ConcurrentQueue<string> Errors { get; } = new();

    /// <summary>Stops, and checks that each counter holds every acknowledged increment.</summary>
    public async Task AssertNothingLostAsync()
    {
        await DisposeAsync();
        foreach (var (slot, (_, acknowledged, unknown)) in slots.ToList())
        {
            var stored = await Eventually.ValueAsync($"slot {slot} is readable", () => TryAsync(slot, "GET"));
            Assert.InRange(long.Parse(stored.Text ?? "0", null), Math.Max(1, acknowledged), acknowledged + unknown);
        }

        await DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        isStopped = true;
        await running;
        connections.Values.ToList().ForEach(connection => connection.Dispose());
        connections.Clear();
    }

    private async Task RunAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        while (!isStopped && await timer.WaitForNextTickAsync())
        {
            foreach (var slot in slots.Keys.ToList())
            {
                var isDone = await TryAsync(slot, "INCR") is not null;
                slots[slot] = slots[slot] with { Acknowledged = slots[slot].Acknowledged + (isDone ? 1 : 0) };
            }

            foreach (var port in connections.Keys.Except(slots.Values.Select(slot => slot.Port)).ToList())
            {
                connections.Remove(port, out var unused);
                unused!.Dispose();
            }
        }
    }

    private async Task<RespReply?> TryAsync(int slot, string command)
    {
        var port = slots[slot].Port;
        try
        {
            var connection = connections.GetValueOrDefault(port) ?? (connections[port] = await RespConnection.OpenAsync(port));
            var reply = await connection.ExecuteAsync(command, SlotTraffic.Counter(slot));
            if (reply.IsError && reply.Text!.StartsWith("MOVED", StringComparison.Ordinal))
            {
                slots[slot] = slots[slot] with { Port = int.Parse(reply.Text.Split(':')[^1], null) };
            }
            else if (reply.IsError)
            {
                Errors.Enqueue($"{port}: {reply.Text}");
            }

            return reply.IsError ? null : reply;
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            connections.Remove(port, out var broken);
            broken?.Dispose();
            slots[slot] = slots[slot] with { Port = seed, Unknown = slots[slot].Unknown + (broken is null ? 0 : 1) };
            return null;
        }
    }
}
