namespace ShardConsole.Bench;

/// <summary>Three Valkey 9 primaries. Slots move by atomic slot migration, which is the closest to the nodes' own.</summary>
internal sealed class MovingValkey : MovingCluster
{
    private readonly List<Peer> servers;

    public MovingValkey() => servers = [.. Ports.Select(port => Valkey.Start(port, [
        "--cluster-enabled", "yes", "--cluster-port", $"{Peer.FreePorts(1)[0]}"]))];

    /// <inheritdoc/>
    public override int[] Ports { get; } = [.. Peer.FreePorts(3)];

    /// <inheritdoc/>
    public override Task StartAsync()
    {
        Array.ForEach(Ports, port => RedisClient.WaitFor(port, "PING", "+PONG", TimeProvider.System, Limit));
        _ = Peer.Run("redis-cli", ["--cluster", "create", .. Ports.Select(p => $"127.0.0.1:{p}"), "--cluster-yes"]);
        return base.StartAsync();
    }

    /// <inheritdoc/>
    public override void Dispose() => servers.ForEach(server => server.Dispose());

    /// <inheritdoc/>
    protected override async Task MigrateAsync(IReadOnlyCollection<int> slots, int[] owners)
    {
        // One source at a time: concurrent imports raise their epochs without agreement.
        foreach (var source in slots.GroupBy(slot => owners[slot]))
        {
            var target = Ports[(Array.IndexOf(Ports, source.Key) + 1) % Ports.Length];
            var ranges = source.SelectMany(slot => new[] { $"{slot}", $"{slot}" });
            _ = Cli(source.Key, ["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", .. ranges, "NODE", Cli(target, "CLUSTER", "MYID")]);
            var time = TimeProvider.System;
            for (var began = time.GetTimestamp(); !Ports.All(port => KnowsOwner(port, source.First(), target)); await Task.Delay(100))
            {
                if (time.GetElapsedTime(began) > Limit)
                {
                    throw new InvalidOperationException($"Slot {source.First()} did not migrate within {Limit.TotalSeconds} s.");
                }
            }
        }
    }

    private static bool KnowsOwner(int port, int slot, int target) => SlotPorts.Parse(Cli(port, "CLUSTER", "NODES"))[slot] == target;
}
