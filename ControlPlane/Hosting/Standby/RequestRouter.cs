using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Hosting.Standby;

/// <summary>Gives each request to this instance's application, forwards it to the active instance, or responds with 503.</summary>
internal sealed class RequestRouter(Func<ElectionState> election, RequestForwarder forwarder, string pathBase)
{
    private const string DatabaseDown =
        "This control plane instance cannot write to its database, which is down or read-only. Its log has the cause.";
    private const string NotActive = "No control plane instance is active at the moment.";

    private readonly PathString prefix = new(pathBase.TrimEnd('/'));
    private volatile ApplicationServer? application;

    /// <summary>The server of the running application; null on a standby.</summary>
    public ApplicationServer? Application { get => application; set => application = value; }

    public Task RouteAsync(HttpContext http)
    {
        var path = http.Request.Path.StartsWithSegments(prefix, out var rest) ? rest : http.Request.Path;
        if (path == AdminRoutes.Live)
        {
            http.Response.ContentType = "text/plain; charset=utf-8";
            return http.Response.WriteAsync("ok");
        }

        var state = election();
        if (state.Term is { } term)
        {
            return ServeAsync(http, path, term, state.IsDatabaseDown);
        }

        // One hop at most, so no loop can form.
        if (ForwardedCaller.IsForwarded(http))
        {
            return Unavailable.WriteAsync(
                http, "The request was forwarded to a standby. If this persists, give each instance its own address with --announce.");
        }

        return state.View is { Active: { } active } view
            ? forwarder.ForwardAsync(http, active.Instance, view.Lease, state.Superseded)
            : Unavailable.WriteAsync(http, state.IsDatabaseDown ? DatabaseDown : NotActive);
    }

    private async Task ServeAsync(HttpContext http, PathString path, LeaseTerm term, bool isDatabaseDown)
    {
        if (ForwardedCaller.IsForwarded(http) && !ForwardedCaller.TryRestore(http, term.Lease.Token))
        {
            await Unavailable.WriteAsync(http, $"The header {ForwardedCaller.Header} is not from a standby of the current term.");
        }
        else if (!term.IsHeld && !isDatabaseDown)
        {
            // After a pause, the next heartbeat tells whether this instance is still active.
            await Unavailable.WriteAsync(http, "This control plane instance is confirming its lease.");
        }
        else if (!term.IsHeld && (path == AdminRoutes.LoadIntake || path == AdminRoutes.Health))
        {
            // Pages stay, to show the outage. Nodes keep their reports, since another instance may be storing them by now.
            await Unavailable.WriteAsync(http, DatabaseDown);
        }
        else if (application is not { } server || server.Term != term || !await server.TryProcessAsync(http))
        {
            await Unavailable.WriteAsync(http, "The active control plane instance is starting or stopping.");
        }
    }
}
