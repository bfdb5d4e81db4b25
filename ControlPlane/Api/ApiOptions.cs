namespace ShardConsole.ControlPlane.Api;

/// <summary>Limits of the REST API and the hub. Durations are real time.</summary>
internal sealed class ApiOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Api";

    /// <summary>Sustained rate limit per authenticated caller, 1..100000.</summary>
    public int RequestsPerSecond { get; set; } = 100;

    /// <summary>Burst size per authenticated caller, 1..100000.</summary>
    public int RequestBurst { get; set; } = 500;

    /// <summary>Sustained rate limit per unauthenticated address, including sign-ins, 1..100000.</summary>
    public int AnonymousPerSecond { get; set; } = 5;

    /// <summary>Burst size per unauthenticated address, 1..100000.</summary>
    public int AnonymousBurst { get; set; } = 50;

    /// <summary>Default page size, 1..10000.</summary>
    public int PageRows { get; set; } = 100;

    /// <summary>Maximum page size, 1..10000.</summary>
    public int MaxPageRows { get; set; } = 1024;

    /// <summary>Time steps of measured load in one response, 1..10000.</summary>
    public int MaxColumns { get; set; } = 720;

    /// <summary>Maximum JSON body, 1024..16777216. Query logs have their own limit.</summary>
    public int MaxBodyBytes { get; set; } = 1 << 20;

    /// <summary>Idempotency keys that are stored, 1..1000000. The oldest is evicted first.</summary>
    public int MaxIdempotencyKeys { get; set; } = 10_000;

    /// <summary>Lifetime of an idempotency key, 1..720.</summary>
    public int IdempotencyHours { get; set; } = 24;

    /// <summary>Largest response that is stored with an idempotency key, 1024..16777216.</summary>
    public int MaxKeptAnswerBytes { get; set; } = 1 << 16;

    /// <summary>Concurrent forecasts and plans requested with "Prefer: respond-async", 1..100.</summary>
    public int MaxRunningOperations { get; set; } = 8;

    /// <summary>Finished operations that are retained, 1..10000.</summary>
    public int MaxKeptOperations { get; set; } = 200;

    /// <summary>Minimum interval between pushes of the hub, 50..60000.</summary>
    public int PushMs { get; set; } = 250;

    /// <summary>Whether /metrics needs an API key. A viewer's key with the scope "cluster" is enough.</summary>
    public bool ProtectMetrics { get; set; }

    /// <summary>All that is wrong with these options, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        foreach (var (name, value, min, max) in new[]
        {
            (nameof(RequestsPerSecond), RequestsPerSecond, 1, 100_000), (nameof(RequestBurst), RequestBurst, 1, 100_000),
            (nameof(AnonymousPerSecond), AnonymousPerSecond, 1, 100_000), (nameof(AnonymousBurst), AnonymousBurst, 1, 100_000),
            (nameof(PageRows), PageRows, 1, MaxPageRows), (nameof(MaxPageRows), MaxPageRows, 1, 10_000), (nameof(MaxColumns), MaxColumns, 1, 10_000),
            (nameof(MaxBodyBytes), MaxBodyBytes, 1024, 1 << 24), (nameof(MaxIdempotencyKeys), MaxIdempotencyKeys, 1, 1_000_000),
            (nameof(IdempotencyHours), IdempotencyHours, 1, 720), (nameof(MaxKeptAnswerBytes), MaxKeptAnswerBytes, 1024, 1 << 24), (nameof(PushMs), PushMs, 50, 60_000),
            (nameof(MaxRunningOperations), MaxRunningOperations, 1, 100), (nameof(MaxKeptOperations), MaxKeptOperations, 1, 10_000),
        })
        {
            if (value < min || value > max)
            {
                yield return $"Api:{name} {value} is outside {min}..{max}.";
            }
        }
    }
}
