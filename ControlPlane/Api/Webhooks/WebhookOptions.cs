using System.ComponentModel.DataAnnotations;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;

namespace ShardConsole.ControlPlane.Api.Webhooks;

/// <summary>Webhook delivery. Durations are real time.</summary>
internal sealed class WebhookOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Webhooks";

    /// <summary>Maximum number of webhooks.</summary>
    [Range(1, 100)]
    public int MaxWebhooks { get; set; } = 20;

    /// <summary>Queued deliveries per webhook. Further ones are recorded as failed.</summary>
    [Range(1, 100_000)]
    public int MaxWaiting { get; set; } = 1000;

    /// <summary>Finished deliveries that are retained per webhook.</summary>
    [Range(1, 100_000)]
    public int MaxKept { get; set; } = 500;

    /// <summary>Attempts of one delivery.</summary>
    [Range(1, 50)]
    public int MaxAttempts { get; set; } = 50;

    /// <summary>Wait after the first attempt that was not taken, seconds; it doubles with each further one.</summary>
    [Range(0.0, 3600)]
    public double FirstRetrySeconds { get; set; } = 5;

    /// <summary>Longest wait between two attempts, seconds, at least the first one.</summary>
    [Range(0.0, 86_400)]
    public double MaxRetrySeconds { get; set; } = 900;

    /// <summary>Timeout of one attempt.</summary>
    [Range(1.0, 300)]
    public double TimeoutSeconds { get; set; } = 10;

    /// <summary>Interval between scans for new events.</summary>
    [Range(50, 60_000)]
    public int PollMs { get; set; } = 1000;

    /// <summary>How long a node is down before it is reported as lost.</summary>
    [Range(0.0, 86_400)]
    public double NodeLostSeconds { get; set; } = 15;

    /// <summary>How far below 0 forecast skill has to fall before it is reported as lost.</summary>
    [Range(0.0, 1)]
    public double SkillMargin { get; set; } = AdvisoryConditions.DefaultSkillMargin;

    /// <summary>External address of the console, for links in events. If it is empty, JSON links are paths, and the other formats use the listening address.</summary>
    public string PublicUrl { get; set; } = "";

    /// <summary>All that is wrong with these options, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        if (MaxRetrySeconds < FirstRetrySeconds)
        {
            yield return $"Webhooks:MaxRetrySeconds {MaxRetrySeconds} is below Webhooks:FirstRetrySeconds {FirstRetrySeconds}.";
        }

        if (PublicUrl.Length > 0 && !(Uri.TryCreate(PublicUrl, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https"))
        {
            yield return $"Webhooks:PublicUrl {PublicUrl} is not a URL like https://console.example.";
        }
    }
}
