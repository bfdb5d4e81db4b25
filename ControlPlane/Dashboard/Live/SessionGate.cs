using System.Security.Claims;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Components.Server.Circuits;
using ShardConsole.ControlPlane.Administration.Identity;

namespace ShardConsole.ControlPlane.Dashboard.Live;

/// <summary>
/// Lets a browser's message reach its page only while the session that opened the page holds. Every action of every page passes here.
/// Runs on the circuit's dispatcher, behind <see cref="OrderedCircuit"/>.
/// </summary>
internal sealed class SessionGate(SessionWatch watch, SessionStore sessions, AccessChanges changes) : CircuitHandler
{
    private ClaimsPrincipal? opener;
    private long checkedChanges = -1;
    private Task<bool> holds = Task.FromResult(false);

    public override int Order => 1;

    public override Func<CircuitInboundActivityContext, Task> CreateInboundActivityHandler(
        Func<CircuitInboundActivityContext, Task> next) => async activity =>
    {
#pragma warning disable BL0013 // The state is read anew for each message, so it cannot be stale.
        var user = (await watch.GetAuthenticationStateAsync()).User;
#pragma warning restore BL0013
        if (await HoldsAsync(user))
        {
            await next(activity);
        }
        else if (user.Identity is { IsAuthenticated: true })
        {
            // The layout then closes the page, and sends the browser to the sign-in.
            watch.SetAuthenticationState(Task.FromResult(new AuthenticationState(new ClaimsPrincipal(new ClaimsIdentity()))));
        }
    };

    private async Task<bool> HoldsAsync(ClaimsPrincipal user)
    {
        opener ??= user;

        // A browser can reconnect with another session's cookie, but the page has kept its opener's name and role.
        if (SessionStore.IdOf(user) != SessionStore.IdOf(opener))
        {
            return false;
        }

        // Most messages only acknowledge a render, so they must not cost a query.
        if (changes.Count is var count && count != checkedChanges)
        {
            checkedChanges = count;
            holds = sessions.HoldsAsync(opener, CancellationToken.None);
        }

        return await holds;
    }
}
