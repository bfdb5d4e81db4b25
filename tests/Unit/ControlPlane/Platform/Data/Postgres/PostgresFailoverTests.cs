using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;
using ShardConsole.ControlPlane.Hosting.Standby;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Election.Core;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Platform.Data.Postgres;

[Trait("Tier", "Slow")]
public sealed class PostgresFailoverTests
{
    private const string Write = "INSERT INTO settings VALUES (gen_random_uuid()::text, '')";
    private static readonly Instance Self = new("a", "host", "http://a", "1", RunsAlone: false);

    [Fact]
    public async Task Writes_never_return_to_a_former_primary_that_is_still_writable()
    {
        using var first = PostgresServer.Launch();
        var url = first.CreateMigrated();
        first.Stop();
        using var second = first.PromoteCopy();
        second.Stop();
        first.Start();
        var database = PostgresServer.Open(url.Replace($":{first.Port}/", $":{first.Port},127.0.0.1:{second.Port}/"));
        using var store = new LeaseStore(() => database.ConnectionString, Self);
        Assert.EndsWith($":{first.Port}", database.Hosts.Current);
        store.Exchange(LeaseRequest.None, "");

        second.Start();
        database.Hosts.Refresh();
        var fenced = WriteFence.Raise(database, store.Exchange(LeaseRequest.Acquire, "").Lease);
        await using (var db = fenced.Open())
        {
            await db.Database.ExecuteSqlRawAsync(Write, TestContext.Current.CancellationToken);
        }

        Assert.Equal(1L, PostgresServer.Execute(second.SuperuserUrl(url), "SELECT count(*) FROM settings"));
        second.Stop(crash: true);
        database.Hosts.Refresh();
        Assert.NotNull(await fenced.ProbeAsync(default));
        Assert.Equal(0L, PostgresServer.Execute(url, "SELECT count(*) FROM settings"));
    }

    [Fact]
    public async Task The_fence_refuses_writes_until_an_expired_lease_is_renewed()
    {
        var url = PostgresServer.Shared.CreateMigrated();
        var database = PostgresServer.Open(url);
        using var store = new LeaseStore(() => database.ConnectionString, Self);
        var fenced = WriteFence.Raise(database, store.Exchange(LeaseRequest.Acquire, "").Lease);
        await using var db = fenced.Open();

        PostgresServer.Execute(url, "UPDATE shardconsole_lease SET expires_at = now()");
        Assert.Equal(WriteFence.Refused, Assert.Throws<PostgresException>(() => db.Database.ExecuteSqlRaw(Write)).SqlState);
        Assert.Contains("no longer holds the lease", await fenced.ProbeAsync(default));

        store.Exchange(LeaseRequest.Renew, "");
        Assert.Null(await fenced.ProbeAsync(default));
    }

    [Fact]
    public async Task A_start_waits_for_a_server_that_is_down()
    {
        using var server = PostgresServer.Launch();
        var database = PostgresServer.Open(server.CreateDatabase());
        using var store = new LeaseStore(() => database.ConnectionString, Self);
        server.Stop();

        var start = DatabaseStart.ConnectAsync(database, store, NullLogger.Instance, TestContext.Current.CancellationToken);
        Assert.False(start.IsCompleted);
        server.Start();

        await start;
        Assert.Equal(1, store.Exchange(LeaseRequest.Acquire, "").Lease.Term);
    }

    [Theory]
    [InlineData("session", false)]
    [InlineData("transaction", true)]
    public async Task PgBouncer_works_in_session_mode_and_is_recognised_in_transaction_mode(string mode, bool isRecognised)
    {
        const string Program = "/usr/sbin/pgbouncer";
        Assert.SkipUnless(File.Exists(Program), "pgbouncer is not installed.");
        var server = PostgresServer.Shared;
        var (url, port, settings) = (server.CreateMigrated(), PostgresServer.FreePort(), Path.GetTempFileName());
        File.WriteAllLines(settings, [
            "[databases]", $"* = host=127.0.0.1 port={server.Port} user=root", "[pgbouncer]", "listen_addr = 127.0.0.1",
            $"listen_port = {port}", "unix_socket_dir =", "auth_type = any", $"pool_mode = {mode}",
            Environment.IsPrivilegedProcess ? "user = nobody" : ""]);
        using var pooler = Process.Start(new ProcessStartInfo(Program, [settings]) { RedirectStandardError = true })!;
        try
        {
            while (await pooler.StandardError.ReadLineAsync(TestContext.Current.CancellationToken) is { } line
                && !line.Contains("process up"))
            {
                TestContext.Current.TestOutputHelper?.WriteLine(line);
            }

            var database = PostgresServer.Open(url.Replace($":{server.Port}/", $":{port}/"));
            Assert.Equal(isRecognised, database.HasTransactionPooler());
            if (!isRecognised)
            {
                await using var db = database.ReadOnly().Open();
                Assert.Empty(db.Settings);
                Assert.Equal("25006", Assert.Throws<PostgresException>(() => db.Database.ExecuteSqlRaw(Write)).SqlState);
            }
        }
        finally
        {
            pooler.Kill();
            File.Delete(settings);
        }
    }
}
