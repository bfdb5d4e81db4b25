namespace ShardConsole.ControlPlane.Hosting;

/// <summary>
/// Refuses hub connections once the host is stopping. SignalR closes its connections only at that moment, so a browser that reconnected
/// would hold up the shutdown until its timeout.
/// </summary>
internal static class StoppingHubs
{
    public static void Use(WebApplication app) => app.Use((http, next) =>
    {
        var isHub = http.Request.Path.StartsWithSegments("/_blazor") || http.Request.Path.StartsWithSegments("/hubs");
        if (!isHub || !app.Lifetime.ApplicationStopping.IsCancellationRequested)
        {
            return next(http);
        }

        http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        return Task.CompletedTask;
    });
}
