using System.Data.Common;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Api.Monitoring;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Election.Core;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting.Standby;

/// <summary>An instance on a shared database: it listens and stands by, and runs the application during each term that it wins.</summary>
internal static partial class InstanceHost
{
    /// <exception cref="StartupException">It cannot start, or cannot run the application once elected.</exception>
    public static async Task RunAsync(
        WebApplicationBuilder builder, HostSettings settings, PostgresDatabase database, Func<SslStreamCertificateContext>? tls,
        Func<WebApplicationBuilder> createBuilder, CancellationToken cancellation)
    {
        Check(settings);
        builder.Logging.AddFilter("Yarp", LogLevel.None);
        builder.Services.AddHttpForwarder().AddSingleton(TimeProvider.System).AddHostedService<CertificateReloader>();
        await using var front = builder.Build();

        // The elector needs the server's address, which with port 0 is known only once it listens.
        Elector? elector = null;
        var isDatabaseDown = false;
        ElectionState Election() => elector?.State ?? new ElectionState(null, null, isDatabaseDown, CancellationToken.None);
        using var forwarder = ActivatorUtilities.CreateInstance<RequestForwarder>(front.Services, (Func<ElectionState>)Election);
        var router = new RequestRouter(Election, forwarder, settings.ControlPlane.PathBase);
        front.Run(router.RouteAsync);
        if (!await HostStart.TryAsync(front, () => HostStart.ListenAsync(front, settings.ControlPlane, cancellation), cancellation))
        {
            return;
        }

        var self = Identify(settings, front.Urls.First());
        using var store = new LeaseStore(() => database.ConnectionString, self);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, front.Lifetime.ApplicationStopping);
        try
        {
            // The first attempt is synchronous, so the task is pending only if that has failed.
            var connecting = DatabaseStart.ConnectAsync(database, store, front.Logger, stop.Token);
            isDatabaseDown = !connecting.IsCompleted;
            await connecting;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return;
        }

        var hasPooler = database.HasTransactionPooler();
        ConsoleLog.Warn(front.Logger, hasPooler ? [PostgresDatabase.PoolerProblem] : []);
        elector = new Elector(
            store, self, () => tls?.Invoke().TargetCertificate.GetCertHashString(HashAlgorithmName.SHA256) ?? "", TimeProvider.System,
            front.Services.GetRequiredService<ILogger<Elector>>());
        using var leave = new CancellationTokenSource();
        var heartbeats = Task.WhenAll(
            elector.RunAsync(leave.Token), DatabaseStart.FollowPrimaryAsync(database.Hosts, front.Logger, leave.Token));
        try
        {
            var election = elector.ElectedAsync(stop.Token);

            // A transaction pooler would pass the warm-up's read-only sessions on to other clients.
            if (!self.RunsAlone && !hasPooler)
            {
                await WarmUp.RunAsync(CreateBuilder, settings, database, election, front.Logger);
            }

            while (await ServeTermAsync(await election))
            {
                election = elector.ElectedAsync(stop.Token);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Stopped as a standby, or while starting.
        }
        finally
        {
            // The lease is released only now, so that the stopping application's last writes pass the fence.
            await leave.CancelAsync();
            await heartbeats;
            using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(2));
            await front.StopAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // Hangfire keeps its loggers in static fields, so their factory has to outlive every application.
        WebApplicationBuilder CreateBuilder()
        {
            var application = createBuilder();
            application.Services.AddSingleton(front.Services.GetRequiredService<ILoggerFactory>());
            return application;
        }

        // False if the process has to end.
        async Task<bool> ServeTermAsync(LeaseTerm term)
        {
            using var end = CancellationTokenSource.CreateLinkedTokenSource(stop.Token, term.Ended);
            using var server = router.Application = new ApplicationServer(term, front.Urls);
            try
            {
                var (fenced, application) = (WriteFence.Raise(database, term.Lease), CreateBuilder());
                application.Services.AddSingleton<IServer>(server).AddSingleton(term)
                    .AddSingleton<IInstanceQueries>(new ElectedInstances(elector));
                await ControlPlaneHost.RunApplicationAsync(application, settings, fenced, end.Token);
                return term.Ended.IsCancellationRequested && !stop.IsCancellationRequested;
            }
            catch (Exception e) when (!stop.IsCancellationRequested && (!term.IsHeld || IsOutage(e)))
            {
                TermFailed(front.Logger, term.Lease.Term, e.GetBaseException().Message);
                return true;
            }
            finally
            {
                router.Application = null;
                elector.Resign(term);
            }
        }
    }

    // What would otherwise fail only at the takeover.
    private static void Check(HostSettings settings)
    {
        _ = InstanceAddress.Of("http://localhost:1", settings.ControlPlane.Announce, "");
        if (settings is { HasAgents: true, LocalCluster.Nodes: 0, Fleet.ClusterKeyFile.Length: > 0 })
        {
            _ = Fleets.Agents.ClusterKey.Read(settings.Fleet.ClusterKeyFile);
        }
    }

    private static Instance Identify(HostSettings settings, string listening) => new(
        RandomNumberGenerator.GetHexString(16, lowercase: true), Environment.MachineName,
        InstanceAddress.Of(listening, settings.ControlPlane.Announce, Dns.GetHostName()), SingleInstance.Version,
        RunsAlone: settings.ControlPlane.Demo || settings.Fleet.IsSimulated || settings is { HasAgents: true, LocalCluster.Nodes: > 0 });

    private static bool IsOutage(Exception? failure) =>
        failure is DbException or DbUpdateException || (failure is not null && IsOutage(failure.InnerException));

    [LoggerMessage(Level = LogLevel.Warning, Message = "The application of term {Term} failed ({Reason}); continuing as a standby")]
    private static partial void TermFailed(ILogger logger, long term, string reason);
}
