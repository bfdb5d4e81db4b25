using System.Collections.Concurrent;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Api.Webhooks.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Health;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Api.Webhooks;

/// <summary>Looks for what is to tell and sends what is due. Each webhook has one attempt under way at most: it hears in order, and one that is slow delays no other.</summary>
internal sealed partial class WebhookDriver(
    WebhookStore store, WebhookSender sender, IFleet fleet, HealthMonitor health, ForecastStore forecasts, WebhookOptions options, TimeProvider time, Random random, ILogger<WebhookDriver> log,
    LeaseTerm? term = null, ICapacityQueries? capacity = null, PlanMaker? plans = null, IPromises? promises = null,
    AuditTrail? audit = null, IncidentMonitor? incidents = null, ISilences? silences = null, SettingsStore? settings = null)
    : BackgroundService
{
    private readonly Dictionary<long, Task> lines = [];

    // By webhook: the end of its receiver's Retry-After, which extra attempts respect too.
    private readonly ConcurrentDictionary<long, DateTimeOffset?> pausedUntil = [];
    private readonly ChangeGate gate = new(time);
    private volatile bool awaitsRetry;

    /// <summary>One look: queues what came to be, and begins to send what is due. One caller at a time.</summary>
    public async Task TurnAsync(CancellationToken cancellation)
    {
        // Events are read from the audit log, which may have rows that a full disk has delayed.
        await (audit?.MaybeSaveDeferredAsync(cancellation) ?? Task.CompletedTask);

        // The status is held back while silences cover all of its causes.
        var (muted, status) = (silences is null ? [] : await silences.ListAsync(cancellation), health.Settled);
        var isSilenced = status is { Status: not ClusterStatus.Ok }
            && status.Conditions.All(c => c.Impact == Impact.None || muted.Any(silence => silence.Covers(c.Subject)));
        await store.GatherAsync(Sight(muted), isSilenced ? null : status, incidents?.Stored, time.GetUtcNow(), cancellation);
        foreach (var (webhook, delivery) in await store.HeadsAsync(time.GetUtcNow(), cancellation))
        {
            if (!lines.TryGetValue(webhook.Id, out var line) || line.IsCompleted)
            {
                lines[webhook.Id] = SendLineAsync(webhook, delivery, cancellation);
            }
        }
    }

    /// <summary>Ends when no attempt is under way.</summary>
    public Task IdleAsync() => Task.WhenAll(lines.Values);

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, time, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(options.PollMs), time);
        try
        {
            while (await timer.WaitForNextTickAsync(stopping))
            {
                try
                {
                    var isDue = awaitsRetry || gate.Opens((audit?.Version, health.Settled?.Reason, incidents?.Stored));
                    await (isDue ? TurnAsync(stopping) : Task.CompletedTask);
                }
                catch (Exception e) when (e is System.Data.Common.DbException or Microsoft.EntityFrameworkCore.DbUpdateException)
                {
                    NotKept(log, e.Message);
                }
            }
        }
        finally
        {
            await IdleAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // One after the other for as long as they are taken: what waits for the next look is late by as many looks as there are messages before it.
    private async Task SendLineAsync(WebhookRow webhook, WebhookDeliveryRow delivery, CancellationToken cancellation)
    {
        try
        {
            while (await SendAsync(webhook, delivery, cancellation) && await store.HeadsAsync(time.GetUtcNow(), cancellation, webhook.Id) is [var next])
            {
                (webhook, delivery) = next;
            }
        }
#pragma warning disable CA1031 // Whatever it was: nobody waits for this task, so it has to be said here.
        catch (Exception e) when (!cancellation.IsCancellationRequested)
        {
            // The row still waits: it is sent again, under the same number.
            NotKept(log, e.Message);
        }
#pragma warning restore CA1031
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // The program stops; the row still waits.
        }
    }

    // Answers whether it was taken.
    private async Task<bool> SendAsync(WebhookRow webhook, WebhookDeliveryRow delivery, CancellationToken cancellation)
    {
        var isExtra = delivery.NextAt > time.GetUtcNow();
        if (term is { IsHeld: false } || (isExtra && pausedUntil.GetValueOrDefault(webhook.Id) > time.GetUtcNow()))
        {
            return false;
        }

        var attempt = await sender.SendAsync(webhook, delivery, cancellation);
        (delivery.Status, delivery.Error, delivery.TriedAt) = (attempt.Status, attempt.Error, time.GetUtcNow());
        pausedUntil[webhook.Id] = delivery.TriedAt + attempt.RetryAfter;
        if (isExtra && !attempt.Taken && !Backoff.IsPermanent(attempt.Status))
        {
            // It does not count, or an incident would be given up within minutes.
            await store.SaveAsync(delivery, cancellation);
            return false;
        }

        delivery.Attempts++;
        var wait = attempt.Taken ? null : Backoff.Next(delivery.Attempts, attempt.Status, attempt.RetryAfter, random.NextDouble(), options);
        delivery.State = attempt.Taken ? WebhookStore.Delivered : wait is null ? WebhookStore.Failed : WebhookStore.Waiting;
        delivery.NextAt = delivery.TriedAt + wait;
        awaitsRetry = wait is not null;
        await store.SaveAsync(delivery, cancellation);
        if (delivery.State == WebhookStore.Failed)
        {
            GaveUp(log, webhook.Name, delivery.Kind, delivery.Attempts, attempt.Error);
        }

        return attempt.Taken;
    }

    // Before a node has answered nothing is known of any.
    private WebhookSight? Sight(IReadOnlyList<Silence> muted)
    {
        var state = fleet.State;
        var down = state.Nodes.Where(n => n.Health is NodeHealth.Dead or NodeHealth.Unknown).Select(n => n.Member.Name);
        var skill = forecasts.LatestResult(LoadMetric.Cpu)?.Skill.HourAhead;
        return state.AnsweredAt is null ? null : new WebhookSight([.. down], skill, capacity?.Latest, plans?.Overload)
        {
            DownFor = node =>
                incidents?.HeldFor(ConditionTable.ServerDown, node) ?? incidents?.HeldFor(ConditionTable.ClusterUnreachable, "") ?? default,
            Missed = promises?.Missed,
            Silences = muted,
            HasPolicies = settings?.Now.Values.Policies.Any(policy => policy.Enabled) == true,
        };
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Webhook \"{Name}\": delivery of {Kind} failed permanently after {Attempts} attempts. {Error}")]
    private static partial void GaveUp(ILogger logger, string name, string kind, int attempts, string error);

    [LoggerMessage(Level = LogLevel.Error, Message = "Webhook events could not be read or stored ({Reason}); retrying")]
    private static partial void NotKept(ILogger logger, string reason);
}
