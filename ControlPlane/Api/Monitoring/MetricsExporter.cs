using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Prometheus;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Api.Monitoring;

/// <summary>Renders /metrics. Each scrape fills a new registry, so a shard or a node that is gone leaves no stale series.</summary>
internal sealed partial class MetricsExporter(
    IClusterQueries queries, IForecastReader forecasts, IForecastTrigger schedule, IDbContextFactory<ControlPlaneDb> databases,
    JobMetrics jobs, Readiness readiness, TlsCertificates certificates, IInstanceQueries instances, TimeProvider time,
    ICapacityQueries capacity, IPromises promises, IOpenIncidents incidents, ILogger<MetricsExporter> log)
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    // The endpoint may be open to anyone, so its cost must not grow with the request rate.
    private readonly KeptAnswer<Task<byte[]>> cache = new(time, TimeSpan.FromSeconds(1));

    public Task<byte[]> ExportAsync() => cache.Get([], RenderAsync);

    private async Task<byte[]> RenderAsync()
    {
        var registry = Metrics.NewCustomRegistry();
        var factory = Metrics.WithCustomRegistry(registry);
        var gauges = new Gauges(factory);
        var cluster = new ClusterGauges(gauges, queries.Summary());
        cluster.AddHealth(queries.Nodes());
        cluster.AddIncidents(incidents.Open, incidents.Lasting);
        cluster.AddForecast(forecasts.LatestResult(LoadMetric.Cpu)?.Skill, schedule.Interval);
        cluster.AddShards(queries.Shards());
        ServerGauges.Add(gauges, queries.Summary(), queries.Nodes(), queries.Clients(TimeSpan.Zero));
        cluster.AddCapacity(capacity.Latest);
        cluster.AddPlans(await CountPlansAsync());
        gauges.Add(
            "shardconsole_plans_missed_promise", "Plans that missed their promise and hold back policies.",
            promises.Missed?.Count ?? double.NaN);
        cluster.AddMigrations(queries.Migrations());
        gauges.Add("shardconsole_control_plane_healthy", "1 while /health returns 200.", readiness.NotServing is null);
        AddInstances(gauges, instances.Current());
        gauges.Add("shardconsole_control_plane_memory_bytes", "Resident memory of the control plane.", Environment.WorkingSet);
        factory.CreateCounter("shardconsole_control_plane_cpu_seconds_total", "CPU time of the control plane.")
            .IncTo(Environment.CpuUsage.TotalTime.TotalSeconds);
        gauges.Add(
            "shardconsole_certificate_expiry_seconds", "Time until a loaded TLS certificate expires.", "file",
            certificates.Expiries.Select(expiry => (expiry.File, Math.Floor(expiry.Remaining.TotalSeconds))));

        using var text = new MemoryStream();
        await registry.CollectAndExportAsTextAsync(text);
        await jobs.Registry.CollectAndExportAsTextAsync(text);
        return text.ToArray();
    }

    private static void AddInstances(Gauges gauges, InstanceList list)
    {
        gauges.Add(
            "shardconsole_control_plane_instances", "Instances of the control plane.", "role",
            Enum.GetValues<InstanceRole>().Select(role => (Show.Word(role), (double)list.Instances.Count(i => i.Role == role))));
        gauges.Add("shardconsole_control_plane_term", "Elections of an active instance so far.", list.Term);
    }

    /// <summary>Null if the database cannot be read: the other metrics matter most then.</summary>
    private async Task<Dictionary<PlanState, int>?> CountPlansAsync()
    {
        try
        {
            await using var db = await databases.CreateDbContextAsync();
            return await db.Plans.GroupBy(plan => plan.State).Select(same => new { State = same.Key, Count = same.Count() })
                .ToDictionaryAsync(row => (PlanState)row.State, row => row.Count);
        }
        catch (DbException e)
        {
            PlansNotRead(log, e.Message);
            return null;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Plan metrics are omitted because the database cannot be read: {Reason}")]
    private static partial void PlansNotRead(ILogger logger, string reason);
}
