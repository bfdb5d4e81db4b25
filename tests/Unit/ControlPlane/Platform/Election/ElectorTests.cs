using System.Data.Common;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Hosting.Standby;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Election.Core;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Platform.Election;

/// <summary>Election and fence on a real PostgreSQL. The tests send each heartbeat, and move the lease's expiry, themselves.</summary>
[Trait("Tier", "Slow")]
public sealed class ElectorTests : IDisposable
{
    private readonly string url = PostgresServer.Shared.CreateDatabase();
    private readonly FakeTimeProvider time = new();
    private readonly List<LeaseStore> stores = [];

    private PostgresDatabase Database => PostgresDatabase.From(new DatabaseOptions { Url = url })!;

    public void Dispose() => stores.ForEach(store => store.Dispose());

    [Fact]
    public async Task A_standby_is_elected_only_once_the_lease_has_expired_and_the_former_holder_learns_of_it()
    {
        var (a, b) = (Start("a"), Start("b"));
        var first = Elect(a);
        b.Beat();
        Assert.Equal((null, "a"), (b.State.Term, b.State.View!.Active!.Instance.Id));
        var superseded = b.State.Superseded;

        Expire();
        var second = Elect(b);
        a.Beat();

        Assert.Same(second, await b.ElectedAsync(default));
        Assert.Equal((1, 2, false, true), (first.Lease.Term, second.Lease.Term, first.IsHeld, second.IsHeld));
        Assert.True(first.Ended.IsCancellationRequested && superseded.IsCancellationRequested);
        Assert.Null(a.State.Term);
        Assert.Equal(
            [("b", InstanceRole.Active), ("a", InstanceRole.Standby)],
            new ElectedInstances(a).Current().Instances.Select(instance => (instance.Host, instance.Role)));
    }

    [Fact]
    public async Task A_deposed_instance_does_not_compete_until_its_application_has_stopped()
    {
        var (a, b) = (Start("a"), Start("b"));
        Elect(a);
        var first = await a.ElectedAsync(default);
        Expire();
        Elect(b);
        Expire();

        Beat(a, 2 + Elector.GraceBeats);
        Assert.Null(a.State.Term);

        a.Resign(first);
        Beat(a, 2 + Elector.GraceBeats);
        Assert.Equal(3, a.State.Term!.Lease.Term);
    }

    [Fact]
    public void After_an_outage_the_holder_continues_its_term_although_a_standby_reconnects_first()
    {
        var (a, b) = (Start("a"), Start("b"));
        var term = Elect(a);
        Execute("ALTER TABLE shardconsole_instances RENAME COLUMN seen_at TO hidden");
        time.Advance(Lease.Duration);
        a.Beat();
        b.Beat();
        Assert.Equal((true, false, term), (a.State.IsDatabaseDown, term.IsHeld, a.State.Term));

        Execute("ALTER TABLE shardconsole_instances RENAME COLUMN hidden TO seen_at");
        Expire();
        Beat(b, Elector.GraceBeats);
        a.Beat();

        Assert.Null(b.State.Term);
        Assert.Equal((false, true), (a.State.IsDatabaseDown, term.IsHeld));
    }

    [Fact]
    public void An_instance_that_leaves_frees_the_lease_at_once()
    {
        var (a, b) = (Start("a"), Start("b"));
        Elect(a);

        stores[0].Leave();

        Elect(b);
        Assert.Equal("b", Assert.Single(b.State.View!.Heartbeats).Instance.Id);
    }

    [Theory]
    [InlineData(true, false, "that one")]
    [InlineData(false, true, "this one")]
    public async Task An_instance_with_a_local_cluster_shares_its_database_with_no_other(bool older, bool newer, string which)
    {
        var a = Start("a", older);
        Execute("UPDATE shardconsole_instances SET seen_at = now() + interval '1 day'");

        var b = Start("b", newer);
        b.Beat();

        var refusal = await Assert.ThrowsAsync<StartupException>(() => b.ElectedAsync(default));
        Assert.Contains($"{which} runs its cluster on its own machine", refusal.Message, StringComparison.Ordinal);
        Elect(a);
    }

    [Fact]
    public void A_takeover_ends_open_transactions_and_every_table_refuses_the_former_term()
    {
        var (a, b) = (Start("a"), Start("b"));
        var first = Elect(a);
        var former = WriteFence.Raise(Database, first.Lease);
        using var paused = Open(former);
        Run(paused, "BEGIN; INSERT INTO settings VALUES ('late', ''); LOCK TABLE plans");

        Expire();
        using var current = Open(WriteFence.Raise(Database, Elect(b).Lease));

        Assert.ThrowsAny<DbException>(() => Run(paused, "COMMIT"));
        Assert.Equal(0L, Run(current, "SELECT (SELECT count(*) FROM settings) + count(*) FROM plans"));
        using var woken = Open(former.WithApplicationName(first.Lease.Session + "-reconnected"));
        var tables = ((string)Execute("""
            SELECT string_agg(relid::regclass::text, ',') FROM pg_stat_user_tables
            WHERE relname NOT LIKE 'shardconsole%' AND relname NOT IN ('audit', '__EFMigrationsHistory')
            """)!).Split(',');
        Assert.Contains("hangfire.job", tables);
        Assert.All(tables.Select(table => $"DELETE FROM {table}").Append("INSERT INTO audit SELECT * FROM audit"), write =>
        {
            Assert.Equal(WriteFence.Refused, Assert.ThrowsAny<DbException>(() => Run(woken, write)).SqlState);
            Run(current, write);
        });

        // An instance that was paused right after its election spares its successor, and other programs are not fenced.
        Assert.Throws<StartupException>(() => WriteFence.Raise(Database, first.Lease with { Session = first.Lease.Session + "-late" }));
        Run(current, "DELETE FROM settings");
        Execute("DELETE FROM settings");
    }

    private static void Beat(Elector elector, int count) => Enumerable.Range(0, count).ToList().ForEach(_ => elector.Beat());

    private static DbConnection Open(PostgresDatabase database)
    {
        var connection = database.CreateConnection();
        connection.Open();
        return connection;
    }

    private static object? Run(DbConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }

    private Elector Start(string id, bool runsAlone = false)
    {
        var self = new Instance(id, id, $"http://{id}:5080", "1.0.0", runsAlone);
        stores.Add(new LeaseStore(() => Database.ConnectionString, self));
        var elector = new Elector(stores[^1], self, () => "", time, NullLogger<Elector>.Instance);
        elector.Beat();
        return elector;
    }

    private LeaseTerm Elect(Elector elector)
    {
        elector.Beat();

        // However slowly the test runs, the lease lasts until it expires it.
        Execute("UPDATE shardconsole_lease SET expires_at = now() + interval '1 day'");
        return Assert.IsType<LeaseTerm>(elector.State.Term);
    }

    private void Expire() => Execute("UPDATE shardconsole_lease SET expires_at = now()");

    private object? Execute(string sql) => PostgresServer.Execute(url, sql);
}
