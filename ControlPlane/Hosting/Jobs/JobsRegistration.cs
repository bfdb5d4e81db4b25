using Hangfire;
using Hangfire.Common;
using Hangfire.InMemory;
using ShardConsole.ControlPlane.Api.Monitoring;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Forecasts;

namespace ShardConsole.ControlPlane.Hosting.Jobs;

/// <summary>Adds model time and the recurring jobs.</summary>
internal static class JobsRegistration
{
    /// <summary>Policy that may see the dashboard.</summary>
    public const string DashboardPolicy = "administrator";

    /// <summary>Adds model time as <see cref="ModelClock"/>; <see cref="TimeProvider"/> itself is real time.</summary>
    public static IServiceCollection AddModelClock(this IServiceCollection services, ModelClock clock) =>
        services.AddSingleton(TimeProvider.System).AddSingleton(clock);

    /// <summary>Adds the jobs. Their storage is PostgreSQL, or else memory. They are registered at each start, and what must survive is a row in our own tables.</summary>
    public static IServiceCollection AddJobs(this IServiceCollection services, JobsOptions options, PostgresDatabase? database = null)
    {
        services.AddSingleton(options).AddSingleton<TrimJob>().AddSingleton<ForecastStateFile>().AddSingleton<ForecastJob>().AddSingleton<IForecastTrigger>(p => p.GetRequiredService<ForecastJob>()).AddSingleton<IHorizonQueries>(p => p.GetRequiredService<ForecastJob>());
        services.AddHangfire((provider, hangfire) => hangfire.UseSimpleAssemblyNameTypeSerializer().UseRecommendedSerializerSettings()
            .UseLogProvider(new JobLogProvider(provider.GetRequiredService<ILoggerFactory>()))
            .UseDashboardStylesheet(typeof(JobsRegistration).Assembly, "jobs.css").UseDashboardJavaScript(typeof(JobsRegistration).Assembly, "jobs.js")
            .UseStorage(database is null ? new InMemoryStorage(new() { MaxExpirationTime = TimeSpan.FromHours(3) }) : PostgresJobs.Storage(database)));
        services.AddHangfireServer((provider, server) =>
        {
            server.FilterProvider = new JobFilterProviderCollection(JobFilterProviders.Providers, new JobFilterCollection { provider.GetRequiredService<JobMetrics>() });
            server.WorkerCount = options.Workers;
            server.SchedulePollingInterval = TimeSpan.FromSeconds(database is null ? 1 : 15);
        });
        services.AddSingleton(p => ScheduledJob.Forecast(options, p.GetRequiredService<ModelClock>(), p.GetRequiredService<TimeProvider>()))
            .AddSingleton(p => ScheduledJob.Trim(options, p.GetRequiredService<TimeProvider>()));
        return services.AddHostedService<RecurringJobs>();
    }

    /// <summary>Maps the jobs' dashboard for administrators.</summary>
    public static IEndpointRouteBuilder MapJobs(this IEndpointRouteBuilder endpoints)
    {
        var console = endpoints.ServiceProvider.GetRequiredService<ControlPlaneOptions>().PathBase.TrimEnd('/') + "/";
        var titles = endpoints.ServiceProvider.GetServices<ScheduledJob>().ToDictionary(job => job.Work.Type, job => job.Title);
        var dashboard = new DashboardOptions
        {
            AppPath = console,
            Authorization = [],
            DarkModeEnabled = true,
            DashboardTitle = "ShardConsole jobs",
            DisplayNameFunc = (_, job) => titles.GetValueOrDefault(job.Type, job.ToString()),
        };
        endpoints.MapHangfireDashboard("/jobs", dashboard).RequireAuthorization(DashboardPolicy);
        return endpoints;
    }
}
