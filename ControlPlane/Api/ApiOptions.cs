using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Api;

/// <summary>Limits of the REST API and the hub. Durations are real time.</summary>
internal sealed class ApiOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Api";

    /// <summary>Sustained rate limit per authenticated caller.</summary>
    [Range(1, 100_000)]
    public int RequestsPerSecond { get; set; } = 100;

    /// <summary>Burst size per authenticated caller.</summary>
    [Range(1, 100_000)]
    public int RequestBurst { get; set; } = 500;

    /// <summary>Sustained rate limit per unauthenticated address, including sign-ins.</summary>
    [Range(1, 100_000)]
    public int AnonymousPerSecond { get; set; } = 5;

    /// <summary>Burst size per unauthenticated address.</summary>
    [Range(1, 100_000)]
    public int AnonymousBurst { get; set; } = 50;

    /// <summary>Default page size.</summary>
    [Range(1, 10_000)]
    public int PageRows { get; set; } = 100;

    /// <summary>Maximum page size.</summary>
    [Range(1, 10_000)]
    public int MaxPageRows { get; set; } = 1024;

    /// <summary>Time steps of measured load in one response.</summary>
    [Range(1, 10_000)]
    public int MaxColumns { get; set; } = 720;

    /// <summary>Maximum JSON body. Query logs have their own limit.</summary>
    [Range(1024, 1 << 24)]
    public int MaxBodyBytes { get; set; } = 1 << 20;

    /// <summary>Idempotency keys that are stored. Beyond that, a request with a new key gets 429.</summary>
    [Range(1, 1_000_000)]
    public int MaxIdempotencyKeys { get; set; } = 10_000;

    /// <summary>Lifetime of an idempotency key.</summary>
    [Range(1, 720)]
    public int IdempotencyHours { get; set; } = 24;

    /// <summary>Largest response that is stored with an idempotency key.</summary>
    [Range(1024, 1 << 24)]
    public int MaxKeptAnswerBytes { get; set; } = 1 << 16;

    /// <summary>Concurrent forecasts and plans requested with "Prefer: respond-async".</summary>
    [Range(1, 100)]
    public int MaxRunningOperations { get; set; } = 8;

    /// <summary>Finished operations that are retained.</summary>
    [Range(1, 10_000)]
    public int MaxKeptOperations { get; set; } = 200;

    /// <summary>Minimum interval between pushes of the hub.</summary>
    [Range(50, 60_000)]
    public int PushMs { get; set; } = 250;

    /// <summary>Whether /metrics needs an API key. A viewer's key with the scope "cluster" is enough.</summary>
    public bool ProtectMetrics { get; set; }

    /// <summary>All that is wrong with these options, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        if (PageRows > MaxPageRows)
        {
            yield return $"Api:PageRows {PageRows} is above Api:MaxPageRows {MaxPageRows}.";
        }
    }
}
