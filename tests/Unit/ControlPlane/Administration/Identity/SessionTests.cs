using System.Globalization;
using System.Security.Claims;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Administration.Identity;

/// <summary>Who is signed in where, and what ends it.</summary>
public sealed class SessionTests : IDisposable
{
    private readonly TestDatabase database = new();
    private readonly FakeTimeProvider time = TestClock.Real();
    private readonly UserStore users;
    private readonly SessionStore sessions;

    public SessionTests()
    {
        users = new UserStore(database, new SecurityOptions(), time, QuickPasswords.Hasher, new());
        sessions = new SessionStore(database, new SecurityOptions { MaxSessions = 2 }, time, new());
    }

    public void Dispose() => database.Dispose();

    [Fact]
    public async Task A_session_holds_until_somebody_ends_it_and_others_of_the_person_go_on()
    {
        var ann = await AddAsync();
        var (first, second) = (await SignInAsync(ann), await SignInAsync(ann));

        Assert.Equal("ann", (await sessions.EndAsync(SessionStore.IdOf(first)!.Value, default))!.Name);

        Assert.Equal((false, true), (await sessions.HoldsAsync(first, default), await sessions.HoldsAsync(second, default)));
        Assert.Null(await sessions.EndAsync(SessionStore.IdOf(first)!.Value, default));
    }

    [Fact]
    public async Task It_ends_by_itself_when_it_was_not_heard_of_for_long()
    {
        var person = await SignInAsync(await AddAsync());
        time.Advance(TimeSpan.FromHours(11));
        Assert.True(await sessions.HoldsAsync(person, default));
        time.Advance(TimeSpan.FromHours(11));
        Assert.True(await sessions.HoldsAsync(person, default));
        Assert.Equal(time.GetUtcNow(), Assert.Single(await sessions.ListAsync(default)).SeenAt);

        time.Advance(TimeSpan.FromHours(13));

        Assert.False(await sessions.HoldsAsync(person, default));
        Assert.Empty(await sessions.ListAsync(default));
    }

    [Fact]
    public async Task It_holds_also_where_nothing_can_be_written()
    {
        var person = await SignInAsync(await AddAsync());
        await using (var db = database.CreateDbContext())
        {
            await db.Database.ExecuteSqlRawAsync("CREATE TRIGGER full BEFORE UPDATE ON sessions BEGIN SELECT RAISE(ABORT, 'database or disk is full'); END");
        }

        time.Advance(TimeSpan.FromMinutes(5));

        Assert.True(await sessions.HoldsAsync(person, default));
    }

    [Fact]
    public async Task One_more_than_a_person_may_have_ends_the_oldest()
    {
        var ann = await AddAsync();
        ClaimsPrincipal[] all = [await SignInAsync(ann), await SignInAsync(ann), await SignInAsync(ann)];

        var hold = await Task.WhenAll(all.Select(p => sessions.HoldsAsync(p, default)));
        Assert.Equal([false, true, true], hold);
    }

    [Fact]
    public async Task A_changed_role_ends_it_and_who_has_none_holds_nothing()
    {
        var ann = await AddAsync();
        await users.AddAsync("root", "a long password 1", Roles.Administrator, default);
        var person = await SignInAsync(ann);

        await users.ChangeAsync(ann.Id, Roles.Viewer, null, default);

        Assert.False(await sessions.HoldsAsync(person, default));
        Assert.False(await sessions.HoldsAsync(new ClaimsPrincipal(new ClaimsIdentity()), default));
    }

    [Fact]
    public async Task An_open_page_ends_with_its_session()
    {
        var person = await SignInAsync(await AddAsync());
        using var watch = new SessionWatch(Microsoft.Extensions.Logging.Abstractions.NullLoggerFactory.Instance, sessions);

        Assert.True(await LookAsync(watch, person));
        await sessions.EndAsync(SessionStore.IdOf(person)!.Value, default);
        Assert.False(await LookAsync(watch, person));
    }

    [Fact]
    public async Task A_page_that_closes_while_its_session_is_checked_causes_no_error()
    {
        var person = await SignInAsync(await AddAsync());
        using var watch = new SessionWatch(Microsoft.Extensions.Logging.Abstractions.NullLoggerFactory.Instance, sessions);

        Assert.True(await watch.LookAsync(new AuthenticationState(person), new CancellationToken(canceled: true)));
    }

    [Theory]
    [InlineData("Mozilla/5.0 (X11; Linux x86_64; rv:145.0) Gecko/20100101 Firefox/145.0", "Firefox on Linux")]
    [InlineData("Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/143.0.0.0 Safari/537.36 Edg/143.0.0.0", "Edge on Windows")]
    [InlineData("Mozilla/5.0 (iPhone; CPU iPhone OS 18_1 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.1 Mobile/15E148 Safari/604.1", "Safari on iPhone")]
    [InlineData("curl/8.14.1", "curl")]
    [InlineData("", "unknown")]
    [InlineData(null, "unknown")]
    public void A_browser_is_named_in_words(string? agent, string words) => Assert.Equal(words, DeviceWords.Of(agent));

    private static Task<bool> LookAsync(SessionWatch watch, ClaimsPrincipal person) => watch.LookAsync(new AuthenticationState(person), default);

    private async Task<User> AddAsync() => (await users.AddAsync("ann", "a long password 2", Roles.Operator, default))!;

    private async Task<ClaimsPrincipal> SignInAsync(User user)
    {
        var session = await sessions.BeginAsync(user.Id, "Firefox on Linux", "10.0.0.5", default);
        return new ClaimsPrincipal(new ClaimsIdentity(
            [
                new Claim(SessionClaims.UserId, user.Id.ToString(CultureInfo.InvariantCulture)), new Claim(SessionClaims.Stamp, user.Stamp),
                new Claim(SessionClaims.Session, session.ToString(CultureInfo.InvariantCulture)),
            ],
            "test"));
    }
}
