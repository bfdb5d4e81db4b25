using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench.RealSize;

/// <summary>The steps of one cluster, whose processes end with this object.</summary>
/// <param name="scale">Multiplies every size.</param>
internal sealed class RealSizeRun(Checkout checkout, double scale, Report report, TextWriter log) : IDisposable
{
    private const double PrimaryBytes = 2.5e9, NodeBytes = 1e9, SmallClusterBytes = 150e6;
    private const int TenantKeys = 4_000_000, HashFields = 3_000_000;
    private const int Restarts = 3;
    /// <summary>The remedy that the refusal of the tenant names, with a margin.</summary>
    private const int LongNodeTimeoutMs = 60_000;

    private static readonly (string Name, string Tag)[] BigSlots = [("tenant", DataSet.Tenant), ("hash", $"{{{DataSet.Hash}}}")];

    private readonly Cleanup cleanup = new();
    private int users;

    public async Task LargeAsync(Engine engine)
    {
        var cluster = new EngineServers(engine, cleanup);
        cluster.Create(withReplicas: false);
        WriteUsers(engine.Name, cluster.All, 3 * PrimaryBytes);
        cluster.LimitMemory(0.6);
        var console = await Operator.StartAsync(checkout, cluster.ConsoleFlags, log, cleanup);
        await ViralAsync(console, cluster.All);
        var added = cluster.Add();
        var slots = await FillAndDrainAsync(console, cluster.All);
        console.Dispose();
        await report.MeasureAsync("direct fill", cluster.All, users, () => cluster.MigrateAsync(slots, added), isDirect: true);
    }

    public async Task LargeNodesAsync()
    {
        var console = await Operator.StartAsync(checkout, ["--base-port", "0"], log, cleanup);
        var nodes = new NodeServers(console);
        var servers = await nodes.ServingAsync(3);
        WriteUsers("our nodes", servers, NodeBytes);
        await ViralAsync(console, servers);
        for (var round = 0; round < Restarts; round++)
        {
            await report.MeasureAsync("leader transfer", await nodes.ServingAsync(3), users, nodes.TransferAsync);
            await nodes.RestartAsync(report, "return", users, _ => Task.CompletedTask);
        }

        // The checkpoints that follow a bulk write delay clients too, so they get a row of their own.
        await nodes.RestartAsync(report, "late return", users, others =>
        {
            DataSet.WriteUsers(others[0], users);
            return RestAsync("after a rewrite", others);
        });
        await console.PostAsync("members");
        await FillAndDrainAsync(console, await nodes.ServingAsync(4));
    }

    public async Task BigSlotsAsync(Engine engine)
    {
        var cluster = new EngineServers(engine, cleanup);
        cluster.Create(withReplicas: true);
        WriteBigSlots($"{engine.Name} with replicas", cluster.All);
        cluster.LimitMemory(0.2);
        var console = await Operator.StartAsync(checkout, cluster.ConsoleFlags, log, cleanup);
        await Task.Delay(Operator.LeadIn);
        try
        {
            var trial = await console.ProposeMoveAsync(DataSet.Tenant, NextOwner(cluster.All, DataSet.Tenant));
            await console.PostAsync($"plans/{trial}/reject");
        }
        catch (InvalidOperationException e) when (e.Message.Contains("cluster-node-timeout", StringComparison.Ordinal))
        {
            Console.WriteLine($"The tenant is refused at the default cluster-node-timeout, which is now raised to {LongNodeTimeoutMs}.");
            cluster.Configure("cluster-node-timeout", LongNodeTimeoutMs);
            await Task.Delay(Operator.LeadIn);
        }

        await MoveBigSlotsAsync(console, cluster.All);
        console.Dispose();
        foreach (var (name, tag) in BigSlots)
        {
            await report.MeasureAsync(
                $"direct {name}", cluster.All, users, () => cluster.MigrateAsync([Router.SlotOf(tag)], NextOwner(cluster.All, tag)), tag,
                isDirect: true);
        }
    }

    public async Task BigSlotsOnNodesAsync()
    {
        var console = await Operator.StartAsync(checkout, ["--base-port", "0"], log, cleanup);
        var servers = await new NodeServers(console).ServingAsync(3);
        WriteBigSlots("our nodes", servers);
        await Task.Delay(Operator.LeadIn);
        await MoveBigSlotsAsync(console, servers);
    }

    public void Dispose() => cleanup.Dispose();

    private static Server NextOwner(List<Server> servers, string key) =>
        servers[(servers.FindIndex(server => server.Port == servers[0].Owners()[Router.SlotOf(key)]) + 1) % 3];

    private void WriteUsers(string title, List<Server> servers, double bytes)
    {
        users = (int)(scale * bytes / DataSet.BytesPerUser);
        DataSet.WriteUsers(servers[0], users);
        Report.Begin($"{title}: {users:N0} untagged keys, up to {servers.Max(server => server.Info("used_memory")) / 1e6:0} MB a server");
    }

    private void WriteBigSlots(string title, List<Server> servers)
    {
        var (keys, fields) = ((int)(scale * TenantKeys), (int)(scale * HashFields));
        DataSet.WriteTenant(servers[0], keys);
        DataSet.WriteHash(servers[0], fields);
        WriteUsers($"{title}, a tenant of {keys:N0} keys, a hash of {fields:N0} fields", servers, SmallClusterBytes);
    }

    private Task RestAsync(string step, List<Server> servers) => report.MeasureAsync(step, servers, users, async () =>
    {
        await Task.Delay(Operator.LeadIn);
        return new Moved();
    });

    private async Task ViralAsync(Operator console, List<Server> servers)
    {
        await RestAsync("no move", servers);
        await report.MeasureAsync("viral keys", servers, users, () => ViralStep.RunAsync(console, servers, users));
    }

    /// <summary>Fills the last server and drains it. Returns the slots that it had.</summary>
    private async Task<List<int>> FillAndDrainAsync(Operator console, List<Server> servers)
    {
        var (added, fill, slots) = (servers[^1], await console.ProposalAsync("Fills"), new List<int>());
        await report.MeasureAsync("fill", servers, users, async () =>
        {
            var moved = await console.RunAsync(fill);
            slots.AddRange(added.Owners().Index().Where(slot => slot.Item == added.Port).Select(slot => slot.Index));
            return moved with { Note = $"{slots.Count / (double)Slot.Count:0 %} of the slots" };
        });
        await (added.IsNode ? console.FinishMigrationsAsync(fill) : Task.CompletedTask);
        await console.PostAsync($"members/{Uri.EscapeDataString(added.Name)}/drain");
        var drain = await console.ProposalAsync("Empties");
        await report.MeasureAsync("drain", servers, users, () => console.RunAsync(drain));
        return slots;
    }

    private async Task MoveBigSlotsAsync(Operator console, List<Server> servers)
    {
        foreach (var (name, tag) in BigSlots)
        {
            var plan = await console.ProposeMoveAsync(tag, NextOwner(servers, tag));
            await report.MeasureAsync(name, servers, users, () => console.RunAsync(plan), tag);
        }
    }
}
