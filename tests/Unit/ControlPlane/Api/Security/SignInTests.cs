using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Api.Security;

public sealed class SignInTests : IDisposable
{
    private const string Password = "correct horse";

    private readonly TestDatabase database = new();
    private readonly Microsoft.Extensions.Time.Testing.FakeTimeProvider time = TestClock.Real();
    private readonly SecurityOptions options = new() { MaxFailures = 3, LockMinutes = 15 };
    private readonly SetupCode code = new(TestClock.Start.AddMinutes(60));
    private readonly UserStore users;
    private readonly Enrolment enrolment;

    public SignInTests()
    {
        users = new UserStore(database, options, time, QuickPasswords.Hasher, new());
        enrolment = new Enrolment(users, new SignInThrottle(options), code, new AuditTrail(database, time), time);
    }

    public void Dispose() => database.Dispose();

    [Fact]
    public async Task The_one_time_code_creates_one_administrator_and_no_second()
    {
        var (user, error, _) = await enrolment.SetupAsync(code.Text, "ann", Password, default);
        Assert.Equal(("ann", Roles.Administrator, ""), (user!.Name, user.Role, error));

        Assert.Equal("done", (await enrolment.SetupAsync(code.Text, "bob", Password, default)).Error);
        Assert.Equal(["ann"], (await users.ListAsync(default)).Select(u => u.Name));
    }

    [Fact]
    public async Task A_wrong_or_old_code_creates_nobody()
    {
        Assert.Equal("code", (await enrolment.SetupAsync(new string('0', 32), "ann", Password, default)).Error);
        Assert.Equal("code", (await enrolment.SetupAsync(null, "ann", Password, default)).Error);
        time.Advance(TimeSpan.FromMinutes(60));
        Assert.Equal("code", (await enrolment.SetupAsync(code.Text, "ann", Password, default)).Error);
        Assert.False(await users.AnyAsync(default));
    }

    [Fact]
    public async Task A_refused_password_does_not_use_the_code_up()
    {
        Assert.Equal("invalid", (await enrolment.SetupAsync(code.Text, "ann", "short", default)).Error);
        Assert.Equal("", (await enrolment.SetupAsync(code.Text, "ann", Password, default)).Error);
    }

    [Fact]
    public void A_code_is_used_once()
    {
        Assert.True(code.TryUse());
        Assert.False(code.TryUse());
        Assert.False(code.IsValid(code.Text, TestClock.Start));
    }

    [Fact]
    public async Task A_name_is_locked_after_too_many_wrong_passwords_also_for_the_right_one()
    {
        await enrolment.SetupAsync(code.Text, "ann", Password, default);
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal("wrong", (await enrolment.SignInAsync("ann", "wrong", "10.0.0.1", default)).Error);
        }

        Assert.Equal("locked", (await enrolment.SignInAsync("ANN", Password, "10.0.0.1", default)).Error);
        time.Advance(TimeSpan.FromMinutes(15));
        Assert.Equal("ann", (await enrolment.SignInAsync("ann", Password, "10.0.0.1", default)).User?.Name);
    }

    [Fact]
    public async Task Of_passwords_that_are_checked_at_once_only_as_many_are_answered_as_the_limit_allows()
    {
        await enrolment.SetupAsync(code.Text, "ann", Password, default);
        using var together = new MeetingDatabase(database, guests: 6);
        var meeting = new Enrolment(
            new UserStore(together, options, time, QuickPasswords.Hasher, new()),
            new SignInThrottle(options), code, new AuditTrail(database, time), time);

        var tries = await Task.WhenAll(Enumerable.Range(0, 6).Select(i => Task.Run(() => meeting.SignInAsync("ann", $"wrong {i}", "10.0.0.1", default))));

        Assert.Equal(["locked", "locked", "locked", "wrong", "wrong", "wrong"], tries.Select(t => t.Error).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_stranger_does_not_lock_the_owner_out_before_very_many_tries()
    {
        options.MaxFailuresAnywhere = 6;
        await enrolment.SetupAsync(code.Text, "ann", Password, default);
        for (var i = 0; i < 9; i++)
        {
            Assert.Equal(i < 3 ? "wrong" : "locked", (await enrolment.SignInAsync("ann", "wrong", "6.6.6.6", default)).Error);
        }

        Assert.Equal("", (await enrolment.SignInAsync("ann", Password, "10.0.0.1", default)).Error);
        for (var i = 0; i < 6; i++)
        {
            await enrolment.SignInAsync("ann", "wrong", $"6.6.6.{i}", default);
        }

        Assert.Equal("locked", (await enrolment.SignInAsync("ann", Password, "10.0.0.1", default)).Error);
    }

    [Fact]
    public async Task A_password_typed_as_a_name_is_not_in_the_audit_and_strangers_do_not_fill_it()
    {
        await enrolment.SetupAsync(code.Text, "ann", Password, default);
        for (var i = 0; i < 20; i++)
        {
            await enrolment.SignInAsync($"{Password} {i}", "ann", "10.0.0.1", default);
        }

        await enrolment.SignInAsync("ann", "wrong", "10.0.0.1", default);
        using var db = database.CreateDbContext();
        var failed = db.Audit.Where(a => a.Action == "sign-in-failed").OrderBy(a => a.Id).ToList();
        Assert.Equal(["somebody", "somebody", "somebody", "ann"], failed.Select(a => a.Subject));
        Assert.DoesNotContain(db.Audit.ToList(), a => $"{a.By} {a.Subject} {a.Detail}".Contains(Password, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_right_password_begins_the_count_anew()
    {
        await enrolment.SetupAsync(code.Text, "ann", Password, default);
        string[] tries = ["wrong", "wrong", Password, "wrong", "wrong", Password];
        var errors = new List<string>();
        foreach (var password in tries)
        {
            errors.Add((await enrolment.SignInAsync("ann", password, "10.0.0.1", default)).Error);
        }

        Assert.Equal(["wrong", "wrong", "", "wrong", "wrong", ""], errors);
    }

    [Fact]
    public async Task A_name_that_nobody_has_is_wrong_like_a_password() =>
        Assert.Equal("wrong", (await enrolment.SignInAsync("nobody", Password, "10.0.0.1", default)).Error);

    [Fact]
    public void The_throttle_forgets_the_oldest_name_beyond_its_limit()
    {
        var throttle = new SignInThrottle(new SecurityOptions { MaxFailures = 1, MaxRememberedNames = 4 });
        throttle.Failed("a", "x", TestClock.Start);
        throttle.Failed("b", "x", TestClock.Start.AddSeconds(1));
        throttle.Failed("c", "x", TestClock.Start.AddSeconds(2));

        Assert.Equal([false, true, true], new[] { "a", "b", "c" }.Select(n => throttle.LockedUntil(n, "x", TestClock.Start.AddSeconds(3)) is not null));
    }

    /// <summary>Opens the first contexts only when all of their askers are there: each of them has passed the first look at the lock by then.</summary>
    private sealed class MeetingDatabase(TestDatabase database, int guests) : IDbContextFactory<ControlPlaneDb>, IDisposable
    {
        private readonly CountdownEvent missing = new(guests);

        public ControlPlaneDb CreateDbContext()
        {
            if (!missing.IsSet)
            {
                missing.Signal();
                missing.Wait();
            }

            return database.CreateDbContext();
        }

        public void Dispose() => missing.Dispose();
    }
}
