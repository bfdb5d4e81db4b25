using System.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench;

/// <summary>Three servers whose slots migrate under an application.</summary>
internal abstract class MovingCluster : IDisposable
{
    protected static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>Client ports.</summary>
    public abstract int[] Ports { get; }

    /// <summary>Waits until the cluster serves every slot.</summary>
    public virtual Task StartAsync()
    {
        Array.ForEach(Ports, port => RedisClient.WaitFor(port, "CLUSTER INFO", "cluster_state:ok", TimeProvider.System, Limit));
        return OwnersAsync(owners => !owners.Contains(0), "Some slots have no owner");
    }

    /// <summary>All keys, with their slots.</summary>
    public IEnumerable<(string Key, int Slot)> Keys() => Ports
        .SelectMany(port => Cli(port, "KEYS", "*").Split('\n', StringSplitOptions.RemoveEmptyEntries))
        .Select(key => (key, (int)Slot.Of(Encoding.UTF8.GetBytes(key))));

    /// <summary>Migrates each slot to another server, and verifies with CLUSTER NODES that its owner has changed.</summary>
    public async Task RotateAsync(IReadOnlyCollection<int> slots)
    {
        var before = await OwnersAsync(owners => slots.All(s => owners[s] != 0), "Some slots have no owner");
        await MigrateAsync(slots, before);
        await OwnersAsync(owners => slots.All(s => owners[s] != 0 && owners[s] != before[s]), "The slots did not change their server");
    }

    /// <inheritdoc/>
    public abstract void Dispose();

    /// <summary>Runs one command, and throws on an error reply.</summary>
    protected static string Cli(int port, params string[] command) => Peer.Run("redis-cli", ["-e", "-p", $"{port}", .. command]);

    /// <param name="owners">The port that serves each slot.</param>
    protected abstract Task MigrateAsync(IReadOnlyCollection<int> slots, int[] owners);

    private async Task<int[]> OwnersAsync(Func<int[], bool> expected, string failure)
    {
        var time = TimeProvider.System;
        for (var began = time.GetTimestamp(); time.GetElapsedTime(began) < Limit; await Task.Delay(100))
        {
            if (await SlotPorts.ReadAsync(Ports) is var owners && expected(owners))
            {
                return owners;
            }
        }

        throw new InvalidOperationException($"{failure} within {Limit.TotalSeconds} s.");
    }
}
