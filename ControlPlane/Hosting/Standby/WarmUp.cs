using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Hosting.Standby;

/// <summary>
/// Builds the application once on a standby, read-only and without starting it. Most of a start is compilation, which the takeover then
/// does not wait for; and a wrong option shows in the log before the takeover needs it.
/// </summary>
internal static partial class WarmUp
{
    private const int MostTries = 5;

    /// <summary>Gives up when <paramref name="election"/> completes. Never runs beside the real application.</summary>
    public static async Task RunAsync(
        Func<WebApplicationBuilder> createBuilder, HostSettings settings, PostgresDatabase database, Task election, ILogger log)
    {
        // On a new database the first tries may precede the active instance's migration.
        for (var attempt = 1; attempt <= MostTries; attempt++)
        {
            if (await Task.WhenAny(election, Task.Delay(TimeSpan.FromSeconds(attempt * attempt))) == election)
            {
                return;
            }

            try
            {
                await BuildAsync(createBuilder(), settings, database.ReadOnly());
                Prepared(log);
                return;
            }
#pragma warning disable CA1031 // The standby forwards requests all the same.
            catch (Exception e)
#pragma warning restore CA1031
            {
                if (attempt == MostTries)
                {
                    Failed(log, e.GetBaseException().Message);
                }
            }
        }
    }

    private static async Task BuildAsync(WebApplicationBuilder builder, HostSettings settings, PostgresDatabase database)
    {
        using var folder = StateOpening.Open(settings, database);
        var clock = new ModelClock(TimeProvider.System, ModelClockAnchor.Fresh(TimeProvider.System.GetUtcNow(), 1));
        ControlPlaneHost.AddAll(builder.Services, settings, folder, clock);
        await using var app = builder.Build();
        ControlPlaneHost.UseAll(app, settings.Intake, settings.Security);
        _ = app.Services.GetServices<IHostedService>();
        _ = await app.Services.GetRequiredService<UserStore>().AnyAsync(CancellationToken.None);

        // The first request builds the routes.
        await using var scope = app.Services.CreateAsyncScope();
        var http = new DefaultHttpContext { RequestServices = scope.ServiceProvider };
        (http.Request.Method, http.Request.Path) = (HttpMethods.Get, AdminRoutes.Live);
        app.UseEndpoints(_ => { });
        await ((IApplicationBuilder)app).Build()(http);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Ready to take over")]
    private static partial void Prepared(ILogger logger);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The application could not be prepared, so a takeover may fail: {Reason}")]
    private static partial void Failed(ILogger logger, string reason);
}
