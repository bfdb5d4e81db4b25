using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Data.Sqlite;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>The control plane's own disk is full.</summary>
[Trait("Tier", "Slow")]
public sealed class FullDiskTests
{
    private static readonly Dictionary<string, string> Quick = new() { ["SHARDCONSOLE_Redis__PollMs"] = "1000" };

    private readonly ConcurrentQueue<string> messages = new();

    [Fact]
    public async Task The_cluster_is_still_watched_and_paused_and_webhooks_go_out()
    {
        using var disk = SmallDisk.TryMount(32);
        Assert.SkipWhen(disk is null, "A small disk can only be mounted by root (mount -t tmpfs).");
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        await using var receiver = await StartReceiverAsync();
        await using var console = await ConsoleProcess.StartAsync(
            Quick, _ => ["--data", disk.Folder, "--port", "0", "--fleet", "redis", "--redis", cluster.A.Name, "--allow-moves"]);
        using var rest = await RestClient.SignInAsync(console);
        await rest.PostAsync(
            "/api/v1/webhooks", new { name = "ops", url = receiver.Urls.Single(), events = (string[])["cluster-status", "incident"] });
        Task ShowsAsync(string path, string text) => Eventually.TrueAsync(
            $"{path} shows {text}", async () => $"{await rest.GetAsync(path)}".Contains(text, StringComparison.Ordinal),
            () => console.Output);
        await ShowsAsync("/api/v1/cluster", "\"status\":\"ok\"");
        Fill(disk);

        var refusal = await rest.TryPostAsync("/api/v1/tokens", new { name = "other", role = "viewer", days = 1 });
        Assert.Equal((507, "storage-full"), (refusal.GetProperty("status").GetInt32(), refusal.Text("code")));

        var epoch = (await rest.GetAsync("/api/v1/cluster")).GetProperty("epoch").GetInt64();
        await EngineCluster.MigrateAsync(cluster.A, cluster.B, SlotSet.Parse("0-15"));
        await Eventually.TrueAsync("the move is seen", async () =>
            await rest.GetAsync("/api/v1/cluster") is var now && now.GetProperty("epoch").GetInt64() > epoch && now.Text("status") == "ok");

        await rest.PostAsync("/api/v1/halt", new { reason = "the disk" });
        await ShowsAsync("/api/v1/cluster", "forgets a new pause");

        await cluster.C.KillAsync();
        await Eventually.TrueAsync("the incident is announced", () => Task.FromResult(Incidents(cluster.C) > 0), () => console.Output);

        disk.MakeRoom();
        await ShowsAsync("/api/v1/audit", "stored late");
        await ShowsAsync("/api/v1/webhooks/1/deliveries", $"Node {cluster.C.Name} is down");
        await Eventually.TrueAsync("the journal has caught up", async () =>
            !$"{await rest.GetAsync("/api/v1/cluster")}".Contains("forgets a new pause", StringComparison.Ordinal));
        Assert.True((await rest.GetAsync("/api/v1/cluster")).GetProperty("halted").GetBoolean());
        Assert.Equal(1, Incidents(cluster.C));
    }

    [Fact]
    public async Task No_job_starts_until_its_journal_entry_is_written()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        await cluster.FillAsync([0]);
        await using var steering = await Steering.StartAsync(cluster);
        await cluster.B.RunAsync("CLIENT PAUSE 600000 WRITE");
        var move = await steering.MoveAsync(0, cluster.B);
        await steering.WaitsAsync(move, "Writes paused");
        await using var database = new SqliteConnection($"Data Source={steering.Get<DataFolder>().DatabasePath};Pooling=False");
        await database.OpenAsync();
        Run(database, "CREATE TRIGGER refuse BEFORE UPDATE ON slot_moves BEGIN SELECT RAISE(FAIL, 'no room'); END");

        await cluster.B.RunAsync("CLIENT UNPAUSE");
        await steering.ReportsAsync(cluster.A, 4);
        Assert.Empty(await cluster.A.JobsAsync());

        Run(database, "DROP TRIGGER refuse");
        await steering.DoneAsync(move);
        await cluster.AssertKeysAsync();
    }

    private int Incidents(EngineServer server) => messages.Count(body =>
        body.Contains("\"event\":\"incident\"", StringComparison.Ordinal) && body.Contains(server.Name, StringComparison.Ordinal));

    private static void Run(SqliteConnection database, string sql)
    {
        using var command = database.CreateCommand();
#pragma warning disable CA2100 // The statements are constants of this class.
        command.CommandText = sql;
#pragma warning restore CA2100
        command.ExecuteNonQuery();
    }

    // SQLite could still reuse the room in its write-ahead log.
    private static void Fill(SmallDisk disk)
    {
        using var database = new SqliteConnection($"Data Source={Path.Combine(disk.Folder, "control-plane.db")};Pooling=False");
        database.Open();
        Run(database, "PRAGMA wal_checkpoint(TRUNCATE)");
        disk.Fill();
    }

    private async Task<WebApplication> StartReceiverAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var app = builder.Build();
        app.Run(async context =>
        {
            using var body = new StreamReader(context.Request.Body);
            messages.Enqueue(await body.ReadToEndAsync());
        });
        await app.StartAsync();
        return app;
    }
}
