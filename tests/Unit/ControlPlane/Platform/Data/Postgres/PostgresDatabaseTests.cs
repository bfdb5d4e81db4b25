using System.Data.Common;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Fleets.Agents;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Platform.Data.Postgres;

[Trait("Tier", "Slow")]
public sealed class PostgresDatabaseTests
{
    private readonly PostgresServer server = PostgresServer.Shared;

    [Fact]
    public void A_migration_that_loses_its_session_at_any_statement_is_completed_by_the_next()
    {
        const string Schema = """
            SELECT string_agg(concat_ws(' ', table_schema, table_name, column_name, data_type), ','
                ORDER BY table_schema, table_name, column_name)
            FROM information_schema.columns WHERE table_schema IN ('public', 'hangfire')
            """;
        var url = server.CreateDatabase();
        var root = server.SuperuserUrl(url);
        PostgresServer.Execute(root, """
            CREATE SCHEMA test; CREATE SEQUENCE test.statements MINVALUE -1000;
            CREATE FUNCTION test.kill() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
            BEGIN IF nextval('test.statements') = 0 THEN PERFORM pg_terminate_backend(pg_backend_pid()); END IF; END $$;
            CREATE EVENT TRIGGER kill ON ddl_command_end EXECUTE FUNCTION test.kill()
            """);

        // Each attempt gets one statement further than the last, counted from what has been committed.
        var (kills, committed) = (0, PostgresServer.Execute(root, Schema));
        for (var allowed = 0; ; allowed++, kills++)
        {
            PostgresServer.Execute(root, $"SELECT setval('test.statements', {-1 - allowed})");
            if (Record.Exception(PostgresServer.Open(url).Migrate) is not { } error)
            {
                break;
            }

            Assert.True(PostgresServer.Execute(root, "SELECT last_value FROM test.statements") is 0L, error.Message);
            var now = PostgresServer.Execute(root, Schema);
            (allowed, committed) = (Equals(now, committed) ? allowed : -1, now);
        }

        Assert.InRange(kills, 50, 1000);
        Assert.Equal(PostgresServer.Execute(server.CreateMigrated(), Schema), PostgresServer.Execute(url, Schema));
    }

    [Fact]
    public void A_wrong_password_or_name_is_one_line()
    {
        var url = server.SuperuserUrl("postgres").Replace("root@", $"console:{PostgresServer.Password}@");

        AssertRefused(url.Replace(PostgresServer.Password, PostgresServer.Password + "x"), "Check the user and the password.");
        AssertRefused(url.Replace($":{PostgresServer.Password}", ""), "--database-password-file");
        AssertRefused(url + "x", "Create it with CREATE DATABASE");
        AssertRefused(url + "?sslmode=require", "SSL");
    }

    [Theory]
    [InlineData(false, "ALTER DATABASE {0} OWNER TO root; REVOKE CREATE ON SCHEMA public FROM PUBLIC", "SCHEMA public TO console")]
    [InlineData(false, "ALTER DATABASE {0} OWNER TO root; GRANT CREATE ON SCHEMA public TO console", "GRANT CREATE ON DATABASE")]
    [InlineData(false, "CREATE TABLE users (id int); ALTER TABLE users OWNER TO console", "It holds other tables")]
    [InlineData(false, "ALTER DATABASE {0} SET default_transaction_read_only = on", "is read-only")]
    [InlineData(true, "REVOKE UPDATE ON plans FROM console", "cannot read and write public.plans")]
    [InlineData(true, "ALTER SCHEMA hangfire OWNER TO root", "cannot read and write hangfire.")]
    [InlineData(true, """INSERT INTO "__EFMigrationsHistory" VALUES ('29990101000000_Future', '')""", "newer version (schema 2999")]
    public void An_unsuitable_database_is_one_line(bool isMigrated, string change, string problem)
    {
        var url = isMigrated ? server.CreateMigrated() : server.CreateDatabase();
        PostgresServer.Execute(server.SuperuserUrl(url), change.Replace("{0}", url.Split('/')[^1]));

        AssertRefused(url, problem);
    }

    [Fact]
    public void Another_encoding_is_refused() =>
        AssertRefused(server.CreateDatabase("TEMPLATE template0 ENCODING 'LATIN1' LOCALE 'C'"), "has the encoding LATIN1");

    [Fact]
    public async Task Instances_that_start_together_migrate_once()
    {
        var database = PostgresServer.Open(server.CreateDatabase());
        Assert.False(database.Check());

        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Task.Run(database.Migrate)));

        Assert.True(database.Check());
    }

    [Fact]
    public void An_instance_without_a_folder_gets_the_first_cluster_key()
    {
        using var first = new TestDatabase(PostgresServer.Open(server.CreateMigrated()));
        using var second = DataFolder.Open(Path.Combine(first.Folder.Path, "absent"), exclusive: false, first.Folder.Postgres);
        foreach (var key in new[] { "first", "of local nodes that were started by mistake" })
        {
            File.WriteAllText(Path.Combine(first.Folder.Path, ClusterKey.DocumentName), key);
            Assert.Equal(key, ClusterKey.Read(first.Folder, hasLocalNodes: true).Value);
        }

        Assert.Equal("first", ClusterKey.Read(second, hasLocalNodes: false).Value);
        Assert.Contains("differs", Assert.Throws<StartupException>(() => ClusterKey.Read(first.Folder, hasLocalNodes: false)).Message);
        Assert.False(Directory.Exists(second.Path));
    }

    [Fact]
    public async Task No_move_begins_and_no_load_is_lost_while_the_server_is_down()
    {
        using var own = PostgresServer.Launch();
        var url = own.CreateDatabase();
        PostgresServer.Open(url).Migrate();
        using var world = new PlanWorld(database: new TestDatabase(PostgresServer.Open(url)));
        var plan = await world.ProposeAsync(PlanWorld.Of("hot", 0));
        await world.Plans.ChangeAsync(plan, PlanState.Approved, TestClock.Start, "ann", "", null, default);
        await world.Plans.ChangeAsync(await world.FindAsync(plan.Plan), PlanState.Running, TestClock.Start, "rollout", "", null, default);
        using var driver = world.Driver();
        await world.History.StartAsync(64, default);
        await RecordAsync(world, 0);

        own.Stop(crash: true);
        AssertRefused(url, "that the server is running");
        await Assert.ThrowsAnyAsync<DbException>(() => driver.TurnAsync(default));
        await RecordAsync(world, 10);
        await Assert.ThrowsAnyAsync<DbException>(() => world.History.FlushAsync(() => [], default));
        Assert.Empty(world.Fleet.Started);

        own.Start();
        await driver.TurnAsync(default);
        await driver.TurnAsync(default);
        await world.History.FlushAsync(() => [], default);

        Assert.Single(world.Fleet.Started);
        var stored = await new FrameTable(world.Database).ReadAsync(HistoryTiers.All[0], LoadMetric.Reads, 0, long.MaxValue, default);
        Assert.Equal(2, stored.Count);
    }

    private static Task RecordAsync(PlanWorld world, int second)
    {
        var slice = new LoadSlice(TestClock.Start.AddSeconds(second), TestClock.Start.AddSeconds(second + 1));
        slice.Add(LoadMetric.Reads, 3, 5, covers: true);
        return world.History.RecordAsync(slice, default);
    }

    private static void AssertRefused(string url, string problem)
    {
        var line = Assert.Throws<StartupException>(PostgresServer.Open(url).Migrate).Message;

        Assert.True(line.Contains(problem), line);
        Assert.DoesNotContain("\n", line);
        Assert.DoesNotContain(PostgresServer.Password, line);
    }
}
