using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Administration.Audit;

public sealed class AuditTrailTests : IDisposable
{
    private readonly TestDatabase database = new();
    private readonly AuditTrail audit;

    public AuditTrailTests() => audit = new AuditTrail(database, TestClock.Real());

    public void Dispose()
    {
        audit.Dispose();
        database.Dispose();
    }

    [Fact]
    public async Task The_version_changes_with_a_write_and_not_with_a_read()
    {
        var before = audit.Version;
        await audit.VerifyAsync(default);
        Assert.Equal(before, audit.Version);

        await audit.AddAsync("ann", "test", "x", "why", default);
        Assert.NotEqual(before, audit.Version);
    }

    [Fact]
    public async Task An_untouched_trail_is_intact()
    {
        await Task.WhenAll(Enumerable.Range(0, 20).Select(i => audit.AddAsync("ann", "test", $"{i}", "why", default)));

        var verdict = await audit.VerifyAsync(default);

        Assert.Equal((true, 20L, null), (verdict.Intact, verdict.Rows, verdict.Problem));
    }

    [Theory]
    [InlineData("UPDATE audit SET Detail = 'x' WHERE Id = 2", 2, "modified")]
    [InlineData("DELETE FROM audit WHERE Id = 2", 2, "missing")]
    [InlineData("UPDATE audit SET Hash = '' WHERE Id = 2", 2, "modified")]
    [InlineData("UPDATE audit SET Hash = '', By = 'bob'", 3, "modified")]
    [InlineData("DELETE FROM audit WHERE Id = 3", 3, "missing")]
    public async Task The_database_refuses_a_change_and_the_chain_shows_one_that_was_forced(string sql, int entry, string problem)
    {
        for (var i = 0; i < 3; i++)
        {
            await audit.AddAsync("ann", "test", $"{i}", "why", default);
        }

        await using var db = database.CreateDbContext();
        var refused = await Assert.ThrowsAsync<Microsoft.Data.Sqlite.SqliteException>(() => db.Database.ExecuteSqlRawAsync(sql));
        Assert.Contains("append-only", refused.Message, StringComparison.Ordinal);
        await db.Database.ExecuteSqlRawAsync("DROP TRIGGER audit_keeps_rows; DROP TRIGGER audit_keeps_values");
        await db.Database.ExecuteSqlRawAsync(sql);

        var verdict = await audit.VerifyAsync(default);
        Assert.False(verdict.Intact);
        Assert.Matches($"^entry {entry} .*{problem}", verdict.Problem);
    }

    [Theory]
    [InlineData("DELETE FROM audit WHERE Id > 1", 2, "missing")]
    [InlineData("UPDATE audit SET Detail = 'x' WHERE Id = 3", 3, "modified")]
    [InlineData("DELETE FROM audit", 1, "missing")]
    public async Task Rows_that_are_written_later_do_not_hide_what_was_done_to_the_newest(string sql, int entry, string problem)
    {
        for (var i = 0; i < 3; i++)
        {
            await audit.AddAsync("ann", "test", $"{i}", "why", default);
        }

        await using var db = database.CreateDbContext();
        await db.Database.ExecuteSqlRawAsync("DROP TRIGGER audit_keeps_rows; DROP TRIGGER audit_keeps_values");
        await db.Database.ExecuteSqlRawAsync(sql);
        await audit.AddAsync("ann", "test", "3", "why", default);

        var verdict = await audit.VerifyAsync(default);
        Assert.False(verdict.Intact);
        Assert.Matches($"^entry {entry} .*{problem}", verdict.Problem);
    }

    [Fact]
    public async Task A_row_cannot_be_put_in_place_of_another()
    {
        await audit.AddAsync("ann", "test", "x", "why", default);
        await using var db = database.CreateDbContext();

        var refused = await Assert.ThrowsAsync<Microsoft.Data.Sqlite.SqliteException>(
            () => db.Database.ExecuteSqlRawAsync("REPLACE INTO audit SELECT Id, At, By, Action, Subject, 'x', Hash, Plan FROM audit WHERE Id = 1"));

        Assert.Contains("append-only", refused.Message, StringComparison.Ordinal);
        Assert.True((await audit.VerifyAsync(default)).Intact);
    }

    [Fact]
    public async Task Rows_are_filtered_by_who_what_and_plan()
    {
        await audit.AddAsync(new AuditEntry("ann", "plan-approved", "p", "", "7c1e"), default);
        await audit.AddAsync(new AuditEntry("bob", "plan-approved", "p", "", "99aa"), default);
        await audit.AddAsync("ann", "halted", "cluster", "", default);

        Assert.Equal(["7c1e"], (await audit.ListAsync(new AuditFilter("ann", "plan-approved"), 0, 10, default)).Select(r => r.Plan));
        Assert.Equal(["bob"], (await audit.ListAsync(new AuditFilter(Plan: "99"), 0, 10, default)).Select(r => r.By));
    }

    [Fact]
    public async Task Automatic_entries_can_be_left_out()
    {
        string[] automatic = [PlanJob.By, RolloutDriver.By, SteeringDesk.By, AdviceTracker.By, "precondition check", "policy night"];
        string[] people = ["ann", "ann (key deploy)", "policyholder", "somebody", "system"];
        foreach (var by in automatic.Concat(people))
        {
            await audit.AddAsync(by, "test", "", "", default);
        }

        Assert.Equal(people, (await audit.ListAsync(new AuditFilter(Automatic: false), 0, 20, default)).Select(r => r.By).Reverse());
        Assert.Equal(automatic.Length + people.Length, await audit.CountAsync(new AuditFilter(), default));
    }

    [Fact]
    public void A_row_of_csv_is_quoted_and_runs_no_formula() => Assert.Equal(
        "1,2026-03-02T12:00:00.0000000+00:00,ann,test,'=1+1,\"a \"\"b\"\", c\",,h",
        AuditTrail.Csv(new AuditRow { Id = 1, At = TestClock.Start, By = "ann", Action = "test", Subject = "=1+1", Detail = "a \"b\", c", Hash = "h" }));

    [Fact]
    public async Task A_row_that_a_full_disk_has_delayed_is_stored_once_and_before_later_ones()
    {
        database.Disk.IsFull = true;
        await audit.AddOrDeferAsync(new AuditEntry("ann", "halted", "cluster", "outage"), default);
        await audit.MaybeSaveDeferredAsync(default);
        database.Disk.IsFull = false;

        await audit.AddAsync("ann", "resumed", "cluster", "", default);
        await audit.MaybeSaveDeferredAsync(default);

        Assert.Equal(["resumed", "halted"], (await audit.ListAsync(0, 10, default)).Select(row => row.Action));
        Assert.True((await audit.VerifyAsync(default)).Intact);
    }
}
