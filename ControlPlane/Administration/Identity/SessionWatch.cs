using System.Data.Common;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Components.Server;

namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>
/// Closes an idle page whose session has ended or timed out, since a circuit never sends its cookie again.
/// </summary>
internal sealed class SessionWatch(ILoggerFactory logs, SessionStore sessions) : RevalidatingServerAuthenticationStateProvider(logs)
{
    /// <summary>How long a page that sends nothing may outlast its session.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    protected override TimeSpan RevalidationInterval => Interval;

    /// <inheritdoc/>
    protected override Task<bool> ValidateAuthenticationStateAsync(AuthenticationState authenticationState, CancellationToken cancellationToken) => LookAsync(authenticationState, cancellationToken);

    /// <summary>Whether what is open may stay open.</summary>
    internal async Task<bool> LookAsync(AuthenticationState state, CancellationToken cancellation)
    {
        try
        {
            return await sessions.HoldsAsync(state.User, cancellation);
        }
        catch (DbException)
        {
            // A full disk must not sign out whoever is to put it right; the next look decides.
            return true;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // The page was closed. The base class expects only a TaskCanceledException, and would log this one as an error.
            return true;
        }
    }
}
