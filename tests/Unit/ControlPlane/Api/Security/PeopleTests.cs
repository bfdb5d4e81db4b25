using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Api.Security;

/// <summary>People who are disabled, removed, or choose a new password.</summary>
public sealed class PeopleTests : IDisposable
{
    private readonly TestDatabase database = new();
    private readonly FakeTimeProvider time = TestClock.Real();
    private readonly UserStore users;
    private readonly ApiKeyStore keys;
    private readonly SessionStore sessions;

    public PeopleTests()
    {
        users = new UserStore(database, new SecurityOptions(), time, QuickPasswords.Hasher, new());
        keys = new ApiKeyStore(database, time);
        sessions = new SessionStore(database, new SecurityOptions(), time, new());
    }

    public void Dispose() => database.Dispose();

    [Fact]
    public async Task Who_is_disabled_is_signed_out_and_the_keys_stop_until_it_is_enabled_again()
    {
        await users.AddAsync("root", "a long password 1", Roles.Administrator, default);
        var ann = (await users.AddAsync("ann", "a long password 2", Roles.Operator, default))!;
        var (_, secret) = await keys.CreateAsync("ci", Roles.Operator, "ann", TimeSpan.FromDays(9), default);
        Assert.NotNull(await keys.FindAsync(secret, default));
        await sessions.BeginAsync(ann.Id, "Firefox on Linux", "10.0.0.5", default);

        await users.ChangeAsync(ann.Id, null, null, default, disabled: true);

        Assert.Empty(await sessions.ListAsync(default));
        Assert.Null(await keys.FindAsync(secret, default));
        Assert.True((await users.VerifyAsync("ann", "a long password 2", default))!.Disabled);
        await users.ChangeAsync(ann.Id, null, null, default, disabled: false);
        Assert.NotNull(await keys.FindAsync(secret, default));
    }

    [Theory]
    [InlineData("planner")]
    [InlineData("Another Tool")]
    [InlineData(" Rollout")]
    [InlineData("key ci")]
    [InlineData("ann (key ci)")]
    [InlineData("policy small moves")]
    [InlineData("an\u200bn")]
    public void Nobody_is_called_like_a_part_of_the_program_or_by_letters_that_nobody_sees(string name) =>
        Assert.Equal("name", Assert.Single(users.Problems(name, "a long password 1")).Key);

    [Fact]
    public async Task Two_names_differ_by_more_than_capitals()
    {
        await users.AddAsync("ann", "a long password 1", Roles.Operator, default);

        Assert.Null(await users.AddAsync("Ann", "a long password 1", Roles.Operator, default));
    }

    [Fact]
    public async Task A_key_may_no_more_than_the_person_for_whom_it_acts()
    {
        await users.AddAsync("root", "a long password 1", Roles.Administrator, default);
        var ann = (await users.AddAsync("ann", "a long password 2", Roles.Administrator, default))!;
        var (_, admin) = await keys.CreateAsync("ci", Roles.Administrator, "ann", TimeSpan.FromDays(9), default);
        var (_, viewer) = await keys.CreateAsync("wall", Roles.Viewer, "ann", TimeSpan.FromDays(9), default);
        Assert.Equal(Roles.Administrator, (await keys.FindAsync(admin, default))!.Role);

        await users.ChangeAsync(ann.Id, Roles.Operator, null, default);

        Assert.Equal((Roles.Operator, Roles.Viewer), ((await keys.FindAsync(admin, default))!.Role, (await keys.FindAsync(viewer, default))!.Role));
    }

    [Fact]
    public async Task Who_is_removed_takes_the_keys_along()
    {
        await users.AddAsync("root", "a long password 1", Roles.Administrator, default);
        var ann = (await users.AddAsync("ann", "a long password 2", Roles.Operator, default))!;
        await keys.CreateAsync("ci", Roles.Operator, "ann", TimeSpan.FromDays(9), default);
        await keys.CreateAsync("other", Roles.Operator, "root", TimeSpan.FromDays(9), default);

        Assert.NotNull((await users.RemoveAsync(ann.Id, default)).User);

        Assert.Equal(["other"], (await keys.ListAsync(default)).Select(k => k.Name));
    }

    [Fact]
    public async Task The_last_administrator_who_may_sign_in_stays()
    {
        var root = (await users.AddAsync("root", "a long password 1", Roles.Administrator, default))!;
        var second = (await users.AddAsync("second", "a long password 1", Roles.Administrator, default))!;
        Assert.NotNull((await users.ChangeAsync(second.Id, null, null, default, disabled: true)).User);

        Assert.Contains("last active administrator", (await users.ChangeAsync(root.Id, null, null, default, disabled: true)).Refusal, StringComparison.Ordinal);
        Assert.NotNull((await users.RemoveAsync(root.Id, default)).Refusal);
        Assert.NotNull((await users.ChangeAsync(root.Id, Roles.Viewer, null, default)).Refusal);
        Assert.NotNull((await users.RemoveAsync(second.Id, default)).User);
    }

    [Fact]
    public async Task A_reset_link_works_once_within_its_time_and_ends_the_sessions()
    {
        var ann = (await users.AddAsync("ann", "a long password 2", Roles.Viewer, default))!;
        await sessions.BeginAsync(ann.Id, "Firefox on Linux", "10.0.0.5", default);
        var first = (await users.MakeResetAsync(ann.Id, default))!.Value.Code;
        var code = (await users.MakeResetAsync(ann.Id, default))!.Value.Code;

        Assert.Null(await users.ResetAsync(first, "a newer password", default));
        Assert.NotNull(await users.ResetAsync(code, "a newer password", default));
        Assert.Null(await users.ResetAsync(code, "another password", default));
        Assert.NotNull(await users.VerifyAsync("ann", "a newer password", default));
        Assert.Empty(await sessions.ListAsync(default));

        var late = (await users.MakeResetAsync(ann.Id, default))!.Value.Code;
        time.Advance(TimeSpan.FromMinutes(61));
        Assert.Null(await users.ResetAsync(late, "too late password", default));
        Assert.Null(await users.MakeResetAsync(99, default));
        await using var db = database.CreateDbContext();
        Assert.DoesNotContain(code, string.Join(' ', db.PasswordResets.Select(r => r.Hash)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task When_somebody_signed_in_is_remembered()
    {
        await users.AddAsync("ann", "a long password 2", Roles.Viewer, default);
        Assert.Null((await users.ListAsync(default))[0].SignedInAt);
        await users.VerifyAsync("ann", "wrong", default);
        Assert.Null((await users.ListAsync(default))[0].SignedInAt);
        await users.VerifyAsync("ann", "a long password 2", default);
        Assert.Equal(TestClock.Start, (await users.ListAsync(default))[0].SignedInAt);
    }
}
