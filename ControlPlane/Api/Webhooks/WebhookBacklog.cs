using ShardConsole.ControlPlane.Api.Webhooks.Core;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Api.Webhooks;

/// <summary>The newest state of a delivery. Its row is never changed.</summary>
/// <param name="IsNew">It has never been stored.</param>
internal sealed record UnsavedDelivery(WebhookDeliveryRow Row, bool IsNew);

/// <summary>What <see cref="WebhookStore"/> could not write. It takes precedence over the database. Safe for concurrent use.</summary>
internal sealed class WebhookBacklog(WebhookOptions options)
{
    private readonly Lock gate = new();
    private readonly SortedDictionary<long, UnsavedDelivery> deliveries = [];
    private long lastId;

    /// <summary>Null while the stored one is current. Only the scan for events uses it.</summary>
    public WebhookMemory? Memory { get; private set; }

    /// <summary>Ascending by id.</summary>
    public List<UnsavedDelivery> Snapshot()
    {
        lock (gate)
        {
            return [.. deliveries.Values];
        }
    }

    /// <summary>Receivers drop repeated ids. These come from the clock, so a crash that loses the backlog cannot reuse them.</summary>
    public void AssignIds(IEnumerable<WebhookDeliveryRow> rows, DateTimeOffset now)
    {
        foreach (var row in rows)
        {
            lastId = Math.Max(lastId + 1, now.ToUnixTimeMilliseconds());
            row.Id = lastId;
        }
    }

    /// <summary>Takes the result of a scan for events.</summary>
    public void Add(WebhookMemory memory, List<WebhookDeliveryRow> rows, DateTimeOffset now)
    {
        AssignIds(rows, now);
        Memory = memory;
        lock (gate)
        {
            rows.ForEach(row => deliveries[row.Id] = new UnsavedDelivery(row.Copy(), IsNew: true));
            var ended = deliveries.Values.Where(d => d.IsNew && d.Row.State != WebhookStore.Waiting).GroupBy(d => d.Row.WebhookId);
            foreach (var oldest in ended.SelectMany(ofWebhook => ofWebhook.SkipLast(options.MaxKept)).ToList())
            {
                deliveries.Remove(oldest.Row.Id);
            }
        }
    }

    /// <summary>Takes an attempt of a stored delivery.</summary>
    public void AddAttempt(WebhookDeliveryRow row)
    {
        lock (gate)
        {
            deliveries[row.Id] = new UnsavedDelivery(row.Copy(), IsNew: false);
        }
    }

    /// <summary>Takes an attempt if its delivery is here.</summary>
    public bool TryUpdate(WebhookDeliveryRow row)
    {
        lock (gate)
        {
            if (!deliveries.TryGetValue(row.Id, out var known))
            {
                return false;
            }

            deliveries[row.Id] = known with { Row = row.Copy() };
            return true;
        }
    }

    /// <summary>Drops the memory, and the deliveries of a snapshot that have not changed since.</summary>
    public void Saved(List<UnsavedDelivery> snapshot)
    {
        Memory = null;
        lock (gate)
        {
            foreach (var saved in snapshot.Where(saved => deliveries.GetValueOrDefault(saved.Row.Id) == saved))
            {
                deliveries.Remove(saved.Row.Id);
            }
        }
    }
}
