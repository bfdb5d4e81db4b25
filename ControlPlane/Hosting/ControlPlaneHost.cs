using System.Net.Security;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection.Extensions;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Api;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Configuration;
using ShardConsole.ControlPlane.Api.Monitoring;
using ShardConsole.ControlPlane.Api.Security;
using ShardConsole.ControlPlane.Api.Security.SingleSignOn;
using ShardConsole.ControlPlane.Api.Webhooks;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Dashboard;
using ShardConsole.ControlPlane.Fleets.Agents;
using ShardConsole.ControlPlane.Fleets.Demo;
using ShardConsole.ControlPlane.Fleets.LocalCluster;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Hosting.Jobs;
using ShardConsole.ControlPlane.Hosting.Standby;
using ShardConsole.ControlPlane.Load.AccessLog;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.Prometheus;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Backtesting;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.ControlPlane.Sharding.WhatIf;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Builds and runs the control plane: a list of what it is made of.</summary>
internal static class ControlPlaneHost
{
    /// <summary>Runs until it is stopped. Exit code.</summary>
    /// <exception cref="StartupException">It cannot start.</exception>
    public static async Task<int> RunAsync(IReadOnlyDictionary<string, string?> flags, CancellationToken cancellation)
    {
        UnknownSettings.Check();
        var builder = CreateBuilder(flags);
        var settings = HostSettings.Read(builder.Configuration);
        if (RunOptions.Idle(flags, settings.Fleet.IsSimulated) is { } idle)
        {
            throw new StartupException(idle);
        }

        if (HostExposure.Problems(settings, builder.Configuration).ToList() is [_, ..] exposures)
        {
            throw new StartupException(string.Join('\n', exposures));
        }

        var certificates = new TlsCertificates(TimeProvider.System);
        var tls = AddWebServer(builder, settings.ControlPlane, certificates);
        settings.LocalCluster.ControlPlaneCertificate = tls is null ? "" : Path.GetFullPath(settings.ControlPlane.TlsCertificate);
        FileRegistration.Check(settings.ControlPlane);
        ListenCheck.Check(settings.ControlPlane.ListenUrls);
        if (PostgresDatabase.From(settings.Database) is { } database)
        {
            // A standby forwards the sign-in, but has to reject a bad secret or CA file before it takes over.
            _ = new ServiceCollection().AddSingleSignOn(settings.Oidc, certificates);
            await InstanceHost.RunAsync(builder, settings, database, tls, CreateApplicationBuilder, cancellation);
        }
        else if (settings.ControlPlane.Announce.Length > 0)
        {
            throw new StartupException("--announce needs --database: with SQLite there is no other instance.");
        }
        else
        {
            builder.Services.AddSingleSignOn(settings.Oidc, certificates);
            await RunApplicationAsync(builder, settings, null, cancellation);
        }

        return Environment.ExitCode;

        WebApplicationBuilder CreateApplicationBuilder()
        {
            var (application, own) = (CreateBuilder(flags), new TlsCertificates(TimeProvider.System));
            AddWebServer(application, settings.ControlPlane, own);
            application.Services.AddSingleSignOn(settings.Oidc, own);
            return application;
        }
    }

    private static WebApplicationBuilder CreateBuilder(IReadOnlyDictionary<string, string?> flags)
    {
        var builder = WebApplication.CreateBuilder(
            new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory, WebRootPath = "wwwroot", Args = SettingsFile.NoWatcher });
        HostSettings.AddConfiguration(builder.Configuration, flags);
        return builder;
    }

    /// <summary>Configures the log, the addresses and TLS. Returns the current certificate; null without TLS.</summary>
    private static Func<SslStreamCertificateContext>? AddWebServer(
        WebApplicationBuilder builder, ControlPlaneOptions options, TlsCertificates certificates)
    {
        AddLogging(builder.Logging.UseConsoleLog(options.LogFormat, builder.Configuration));
        StartSummary.MaybeQuietLog(builder, options);
        builder.Services.AddSingleton(certificates);
        var tls = options.HasTls ? certificates.LoadServer(options.TlsCertificate, options.TlsKey) : null;
        builder.WebHost.UseUrls(options.ListenUrls.Split(';', StringSplitOptions.RemoveEmptyEntries));
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            if (tls is not null)
            {
                kestrel.ConfigureHttpsDefaults(https =>
                {
                    (https.ServerCertificate, https.ServerCertificateChain) = (tls().TargetCertificate, [.. tls().IntermediateCertificates]);
                    https.OnAuthenticate = (_, ssl) => ssl.ServerCertificateContext = tls();
                });
            }
        });
        return tls;
    }

    /// <summary>Builds the application, and runs it until it is cancelled or stops itself.</summary>
    internal static async Task RunApplicationAsync(
        WebApplicationBuilder builder, HostSettings settings, PostgresDatabase? database, CancellationToken cancellation)
    {
        using var folder = StateOpening.Open(settings, database);

        // The default ports are often those of the user's own cluster.
        var demoPort = builder.Configuration["LocalCluster:BasePort"] is null ? 0 : settings.LocalCluster.BasePort;
        await using var valkey = settings is { Fleet.IsRedis: true, ControlPlane.Demo: true }
            ? await DemoCluster.StartAsync(folder.Path, demoPort, TimeProvider.System, cancellation) : null;
        settings.Redis.Seeds = valkey?.Seeds ?? settings.Redis.Seeds;
        var clock = new ModelClock(
            TimeProvider.System, ModelClockAnchor.LoadOrCreate(folder.Documents, TimeProvider.System.GetUtcNow(), settings.ControlPlane.ClockFactor));

        builder.WebHost.UseStaticWebAssets();
        _ = valkey is null ? null : builder.Services.AddSingleton<IProvisioner>(valkey);
        AddAll(builder.Services, settings, folder, clock);

        await using var app = builder.Build();

        // A provisioner that cannot work stops the start here, with its own message.
        _ = app.Services.GetService<IProvisioner>();
        await ActivatorUtilities.CreateInstance<OrphanedKeys>(app.Services).RevokeAsync(cancellation);
        await ActivatorUtilities.CreateInstance<FirstAdministrator>(app.Services).MaybeCreateAsync(cancellation);
        await (app.Services.GetService<ConfigurationWatcher>()?.PollAsync(cancellation) ?? Task.CompletedTask);
        PathBase.Use(app, settings.ControlPlane.PathBase);
        UseAll(app, settings.Intake, settings.Security);
        var started = await HostStart.TryAsync(
            app,
            async () =>
            {
                await HostStart.ListenAsync(app, settings.ControlPlane, cancellation);
                await StartSummary.PrintAsync(app, settings, cancellation);
            },
            cancellation);
        if (started && !await HostStop.WaitAsync(app, cancellation))
        {
            await Console.Error.WriteLineAsync("Shutdown timed out. The next start will recover as after a crash.");
        }
    }

    /// <summary>All that the control plane is made of.</summary>
    internal static void AddAll(IServiceCollection services, HostSettings settings, DataFolder folder, ModelClock clock)
    {
        services.AddSingleton(settings.ControlPlane);
        services.AddSingleton(settings.Scoring);
        services.AddSingleton(settings.Forecasting);
        services.AddModelClock(clock);
        services.AddData(folder);
        if (settings.HasAgents)
        {
            services.AddLocalCluster(settings.LocalCluster, folder.Path);
        }

        services.AddHistory(settings.History);
        services.AddFleet(settings.Fleet, settings.Intake, settings.Simulated, HostSettings.ReadKey(settings, folder), settings.Redis);
        if (settings is { HasAgents: true, ControlPlane.Demo: false })
        {
            // The demo sets its own rollback window.
            services.AddHostedService<ModelRetention>();
        }

        services.AddPatterns(settings.Patterns);
        services.AddCalendar();
        services.AddJobs(settings.Jobs, folder.Postgres);
        services.AddImport(settings.Import).AddPrometheusImport();
        services.AddDemo(settings.ControlPlane, settings.Demo);
        services.AddSecurity(settings.Security, folder);
        services.AddApproval(settings.Approval, settings.Planning);
        services.AddRollout(settings.Rollout);
        services.AddScaling(settings.Scaling, settings.HasAgents);
        services.AddSettings().AddHostedService<TimeZoneCheck>();
        if (settings.DerivesThreshold)
        {
            services.AddHostedService<ThresholdDriver>();
        }

        services.AddWhatIf(settings.WhatIf);
        services.AddBacktests();
        services.AddWebhooks(settings.Webhooks, settings.ControlPlane.Name);
        services.AddConfigurationFile(settings.ControlPlane).AddPeers();
        services.AddApi(settings.Api);
        services.AddMonitoring().AddHostedService<CertificateReloader>().TryAddSingleton<TlsCertificates>();
        services.AddDashboard();
    }

    /// <summary>What a request passes, in this order; each step relies on those before it.</summary>
    internal static void UseAll(WebApplication app, IntakeOptions intake, SecurityOptions security)
    {
        TrustedProxies.Use(app, security.TrustedProxies);
        SecureCookies.Use(app);
        SecurityHeaders.Use(app);
        StoppingHubs.Use(app);
        app.UseExceptionHandler(Urls.Rooted(Urls.Error));
        app.UseWhen(
            context => HttpMethods.IsGet(context.Request.Method) && context.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase)
                && !context.Request.Path.StartsWithSegments("/api"),
            pages => pages.UseStatusCodePagesWithReExecute(Urls.Rooted(Urls.NotFound)));
        app.UseApiErrors();
        app.UseDashboardFiles();
        app.UseWhen(IsPage, pages =>
        {
            // Only an unknown address gets the page that says so; other refusals have pages or words of their own.
            pages.UseStatusCodePagesWithReExecute(Urls.Rooted(Urls.NotFound));
            pages.Use(async (http, next) =>
            {
                await next(http);
                if (http.Response.StatusCode != StatusCodes.Status404NotFound && http.Features.Get<IStatusCodePagesFeature>() is { } feature)
                {
                    feature.Enabled = false;
                }
            });
        });

        // Only here: a route of the packaged files matches every name with an extension, and would keep the console's own files behind the sign-in.
        app.UseRouting();
        app.UseIntakeBodies(intake);
        app.UseAuthentication();
        app.UseAuthorization();
        app.UseMiddleware<CallerLimits>();
        app.MapIntake();
        app.MapSecurity();
        app.MapApi();
        app.MapMonitoring();
        app.MapJobs();
        CompileRoutesOnce(app);
        app.MapDashboard();
    }

    // Authorization, routing and each error page read the endpoints, and ASP.NET Core compiles the handlers again for every reader.
    private static void CompileRoutesOnce(IEndpointRouteBuilder routes)
    {
        var cached = new CompositeEndpointDataSource([.. routes.DataSources]);
        routes.DataSources.Clear();
        routes.DataSources.Add(cached);
    }

    /// <summary>A person's browser asks for a page, not a program for an answer.</summary>
    private static bool IsPage(HttpContext http) =>
        HttpMethods.IsGet(http.Request.Method) && !http.Request.Path.StartsWithSegments("/api")
        && http.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal);

    private static void AddLogging(ILoggingBuilder logging)
    {
        // Why a host does not start it logs with the whole stack, and throws it too: that is told, in one line where it is foreseen.
        logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.Critical);

        // It warns that the keys of the sign-in cookie are not encrypted where they lie. They lie in the data folder, beside the cluster key and the
        // password hashes: who may read that folder needs no cookie.
        logging.AddFilter("Microsoft.AspNetCore.DataProtection.KeyManagement.XmlKeyManager", LogLevel.Error);

        // A browser that still has the cookie of a former data folder is answered with a new one; nothing failed.
        logging.AddFilter("Microsoft.AspNetCore.Antiforgery", LogLevel.None);

        // SignInFlow logs each failed single sign-on in one line. The handler would add the same with a stack trace.
        logging.AddFilter(typeof(OptionalUserInfoHandler).FullName, LogLevel.None);
    }
}
