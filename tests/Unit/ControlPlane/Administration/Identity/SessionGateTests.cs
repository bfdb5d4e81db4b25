using System.Security.Claims;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Live;

namespace ShardConsole.Unit.ControlPlane.Administration.Identity;

/// <summary>What an open page may still do. No time passes, so the periodic check plays no part.</summary>
public sealed class SessionGateTests : IDisposable
{
    private readonly AccountWorld world = new();
    private readonly SessionWatch watch;
    private readonly SessionGate gate;

    public SessionGateTests()
    {
        watch = new SessionWatch(NullLoggerFactory.Instance, world.Sessions);
        gate = new SessionGate(watch, world.Sessions, world.Changes);
    }

    public void Dispose()
    {
        ((IDisposable)watch).Dispose();
        world.Dispose();
    }

    [Theory]
    [InlineData("removed")]
    [InlineData("disabled")]
    [InlineData("demoted")]
    [InlineData("signed out")]
    [InlineData("reset")]
    [InlineData("displaced")]
    public async Task The_next_action_is_dropped_and_the_page_is_signed_out(string fate)
    {
        var ann = await AddAsync("ann");
        var session = await ConnectAsync(ann);
        Assert.True(await ClickAsync());

        world.Options.MaxSessions = 1;
        var link = await world.Users.MakeResetAsync(ann.Id, default);
        await (fate switch
        {
            "removed" => world.Users.RemoveAsync(ann.Id, default),
            "disabled" => world.Users.ChangeAsync(ann.Id, null, null, default, disabled: true),
            "demoted" => world.Users.ChangeAsync(ann.Id, Roles.Viewer, null, default),
            "signed out" => world.Sessions.EndAsync(SessionStore.IdOf(session)!.Value, default),
            "reset" => world.Users.ResetAsync(link!.Value.Code, "another long password", default),
            _ => (Task)world.BeginSessionAsync(ann),
        });

        Assert.False(await ClickAsync());
#pragma warning disable BL0013 // Read once, after the change.
        Assert.False((await watch.GetAuthenticationStateAsync()).User.Identity!.IsAuthenticated);
#pragma warning restore BL0013
        Assert.False(await ClickAsync());
    }

    [Fact]
    public async Task A_demotion_at_the_provider_counts_too()
    {
        await ConnectAsync(await world.SignOnAsync("1001", "ann"));
        Assert.True(await ClickAsync());

        await world.SignOnAsync("1001", "ann", Roles.Viewer);

        Assert.False(await ClickAsync());
    }

    [Fact]
    public async Task A_page_goes_on_when_another_user_is_removed()
    {
        await ConnectAsync(await AddAsync("ann"));
        Assert.True(await ClickAsync());

        await world.Users.RemoveAsync((await AddAsync("bob")).Id, default);

        Assert.True(await ClickAsync());
    }

    [Fact]
    public async Task Another_session_cannot_take_over_a_page_by_reconnecting()
    {
        await ConnectAsync(await AddAsync("ann"));
        Assert.True(await ClickAsync());

        await ConnectAsync(await AddAsync("bob"));

        Assert.False(await ClickAsync());
    }

    private async Task<User> AddAsync(string name) => (await world.Users.AddAsync(name, "a long password 1", Roles.Operator, default))!;

    private async Task<ClaimsPrincipal> ConnectAsync(User user)
    {
        var session = await world.BeginSessionAsync(user);
        watch.SetAuthenticationState(Task.FromResult(new AuthenticationState(session)));
        return session;
    }

    private async Task<bool> ClickAsync()
    {
        var hasArrived = false;
        await gate.CreateInboundActivityHandler(_ => Task.FromResult(hasArrived = true))(null!);
        return hasArrived;
    }
}
