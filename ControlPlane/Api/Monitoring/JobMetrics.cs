using System.Collections.Concurrent;
using Hangfire.Server;
using Prometheus;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Monitoring;

/// <summary>Counts and times the recurring jobs.</summary>
internal sealed class JobMetrics : IServerFilter, IJobStatus
{
    private const string StartedKey = "metrics.started";

    private readonly TimeProvider time;
    private readonly Counter runs;
    private readonly Histogram durations;
    private readonly ConcurrentDictionary<string, bool> hasFailed = [];

    public JobMetrics(TimeProvider time)
    {
        // The label is not "job", which Prometheus reserves for the scrape target.
        var factory = Metrics.WithCustomRegistry(Registry);
        this.time = time;
        runs = factory.CreateCounter("shardconsole_job_runs_total", "Runs of a recurring job, by result.", "name", "result");
        durations = factory.CreateHistogram(
            "shardconsole_job_duration_seconds", "Duration of the runs of a recurring job.", ["name"],
            new HistogramConfiguration { Buckets = Histogram.ExponentialBuckets(0.0625, 4, 8) });
    }

    public CollectorRegistry Registry { get; } = Metrics.NewCustomRegistry();

    public IEnumerable<string> Failing => hasFailed.Where(job => job.Value).Select(job => job.Key);

    public void OnPerforming(PerformingContext context) => context.Items[StartedKey] = time.GetTimestamp();

    public void OnPerformed(PerformedContext context)
    {
        var name = context.BackgroundJob.Job.Type.Name.Replace("Job", "", StringComparison.Ordinal).ToLowerInvariant();
        hasFailed[name] = context.Exception is not null;
        durations.WithLabels(name).Observe(time.GetElapsedTime((long)context.Items[StartedKey]).TotalSeconds);

        // Both series exist from the first run on, so that increase() sees the first failure.
        runs.WithLabels(name, "success").Inc(context.Exception is null ? 1 : 0);
        runs.WithLabels(name, "failure").Inc(context.Exception is null ? 0 : 1);
    }
}
