using ShardConsole.ControlPlane.Sharding.Incidents.Core;

namespace ShardConsole.ControlPlane.Api.Webhooks;

/// <summary>Webhook delivery. Durations are real time.</summary>
internal sealed class WebhookOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Webhooks";

    /// <summary>Maximum number of webhooks, 1..100.</summary>
    public int MaxWebhooks { get; set; } = 20;

    /// <summary>Queued deliveries per webhook, 1..100000. Further ones are recorded as failed.</summary>
    public int MaxWaiting { get; set; } = 1000;

    /// <summary>Finished deliveries that are retained per webhook, 1..100000.</summary>
    public int MaxKept { get; set; } = 500;

    /// <summary>Attempts of one delivery, 1..50.</summary>
    public int MaxAttempts { get; set; } = 50;

    /// <summary>Wait after the first attempt that was not taken, seconds, 0..3600; it doubles with each further one.</summary>
    public double FirstRetrySeconds { get; set; } = 5;

    /// <summary>Longest wait between two attempts, seconds, at least the first one, 86400 at most.</summary>
    public double MaxRetrySeconds { get; set; } = 900;

    /// <summary>Timeout of one attempt, 1..300.</summary>
    public double TimeoutSeconds { get; set; } = 10;

    /// <summary>Interval between scans for new events, 50..60000.</summary>
    public int PollMs { get; set; } = 1000;

    /// <summary>How long a node is down before it is reported as lost, 0..86400.</summary>
    public double NodeLostSeconds { get; set; } = 15;

    /// <summary>How far below 0 forecast skill has to fall before it is reported as lost, 0..1.</summary>
    public double SkillMargin { get; set; } = AdvisoryConditions.DefaultSkillMargin;

    /// <summary>External address of the console, for links in events. If it is empty, JSON links are paths, and the other formats use the listening address.</summary>
    public string PublicUrl { get; set; } = "";

    /// <summary>All that is wrong with these options, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        foreach (var (name, value, min, max) in new[]
        {
            (nameof(MaxWebhooks), MaxWebhooks, 1d, 100), (nameof(MaxWaiting), MaxWaiting, 1, 100_000), (nameof(MaxKept), MaxKept, 1, 100_000), (nameof(MaxAttempts), MaxAttempts, 1, 50),
            (nameof(FirstRetrySeconds), FirstRetrySeconds, 0, 3600), (nameof(MaxRetrySeconds), MaxRetrySeconds, FirstRetrySeconds, 86_400), (nameof(TimeoutSeconds), TimeoutSeconds, 1, 300),
            (nameof(PollMs), PollMs, 50, 60_000), (nameof(NodeLostSeconds), NodeLostSeconds, 0, 86_400), (nameof(SkillMargin), SkillMargin, 0, 1),
        })
        {
            if (!(value >= min && value <= max))
            {
                yield return FormattableString.Invariant($"Webhooks:{name} {value} is outside {min}..{max}.");
            }
        }

        if (PublicUrl.Length > 0 && !(Uri.TryCreate(PublicUrl, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https"))
        {
            yield return $"Webhooks:PublicUrl {PublicUrl} is not a URL like https://console.example.";
        }
    }
}
