using System.Globalization;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Options;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Api.Live;

/// <summary>Pushes to the hub what has changed: once per change, at most once per <see cref="ApiOptions.PushMs"/>; changes that come meanwhile are merged.</summary>
internal sealed partial class ClusterFeed(
    IClusterQueries queries, IPlanDesk plans, HubSubscribers subscribers, IOptions<JsonHubProtocolOptions> json, ApiOptions options,
    TimeProvider time, ILogger<ClusterFeed> log) : BackgroundService
{
    /// <summary>Topic and event: the number of the push.</summary>
    public const string Changed = "changed";

    /// <summary>Topic and event: the summary of the cluster.</summary>
    public const string Summary = "summary";

    /// <summary>Topic and event: migrations that changed.</summary>
    public const string Migrations = "migrations";

    /// <summary>Topic and event: a plan that changed.</summary>
    public const string Plan = "plan";

    // Due from the beginning: what has changed before anybody listened here is in the first push.
    private readonly SemaphoreSlim due = new(1, 1);
    private readonly ChangeTracker<ClusterSummary> seenSummary = new(json.Value.PayloadSerializerOptions, WithoutNoise);
    private readonly ChangeTracker<PlanSummary> seenPlans = new(json.Value.PayloadSerializerOptions, WithoutEstimates);
    private Dictionary<ulong, MigrationRow> seenMigrations = [];
    private long sequence;

    /// <summary>Number of the newest push; 0 before the first.</summary>
    public long Sequence => Interlocked.Read(ref sequence);

    /// <summary>The summary of this moment.</summary>
    public ClusterSummary PresentSummary() => queries.Summary();

    /// <summary>Pushes what has changed since the last call.</summary>
    public async Task PushAsync(CancellationToken cancellation)
    {
        // Read first: a failure must not leave rows that count as sent.
        var allPlans = await plans.ListAsync(cancellation);
        var migrations = queries.Migrations().ToDictionary(m => m.Status.Id);
        List<HubEvent> events = [new(Changed, Interlocked.Increment(ref sequence))];
        if (seenSummary.Update([queries.Summary()]) is [var summary])
        {
            events.Add(new(Summary, summary));
        }

        var moved = migrations.Values.Where(m => !seenMigrations.TryGetValue(m.Status.Id, out var old) || !Same(old, m)).OrderBy(m => m.Status.Id).ToList();
        seenMigrations = migrations;
        if (moved.Count > 0)
        {
            events.Add(new(Migrations, moved));
        }

        events.AddRange(seenPlans.Update(allPlans).OrderBy(p => p.MadeAt).Select(plan => new HubEvent(Plan, plan)));
        subscribers.Publish(events);
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, time, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        queries.Changed += OnChanged;
        try
        {
            while (true)
            {
                await due.WaitAsync(stopping);
                await TurnAsync(stopping);
                await Task.Delay(TimeSpan.FromMilliseconds(options.PushMs), time, stopping);
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The program stops.
        }
        finally
        {
            queries.Changed -= OnChanged;
        }
    }

    private async Task TurnAsync(CancellationToken stopping)
    {
        try
        {
            await PushAsync(stopping);
        }
        catch (Exception e) when (e is Microsoft.EntityFrameworkCore.DbUpdateException or System.Data.Common.DbException or InvalidOperationException)
        {
            // The next change brings the next push, which carries everything that this one would have.
            Failed(log, e);
        }
    }

    private void OnChanged()
    {
        try
        {
            due.Release();
        }
        catch (SemaphoreFullException)
        {
            // A push is due already.
        }
    }

    // The last digits of the latency differ with every report.
    private static ClusterSummary WithoutNoise(ClusterSummary summary) => summary with
    {
        Now = default,
        ClientP99Ms = double.Parse(summary.ClientP99Ms.ToString("G2", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture),
    };

    // The cluster lists thousands of ended migrations, which is too many to serialize for every push.
    private static bool Same(MigrationRow one, MigrationRow other) =>
        one.Status.Log.AsSpan().SequenceEqual(other.Status.Log.AsSpan()) && WithoutLogAndClock(one) == WithoutLogAndClock(other);

    // A migration without a log reports the present as its start.
    private static MigrationRow WithoutLogAndClock(MigrationRow row) =>
        row with { Status = row.Status with { Log = [] }, StartedAt = default, GossipAgeSeconds = row.GossipAgeSeconds is null ? null : 0 };

    // These are recomputed from the latest load all the time, while the plan itself stays the same.
    private static PlanSummary WithoutEstimates(PlanSummary plan) => plan with
    {
        ReassessedAt = null,
        BalanceBefore = 0,
        BalanceAfter = 0,
        MinutesOverBefore = 0,
        MinutesOverAfter = 0,
        PeakAfter = null,
        HotSpots = [],
        Came = null,
    };

    [LoggerMessage(Level = LogLevel.Error, Message = "Pushing an update to the hub failed; the next update will include it")]
    private static partial void Failed(ILogger logger, Exception exception);
}
