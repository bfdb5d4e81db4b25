namespace ShardConsole.ControlPlane.Contracts.Incidents;

/// <summary>A period in which notifications for a server or the cluster are suppressed.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Server">Null for the whole cluster.</param>
/// <param name="Until">Real time.</param>
internal sealed record Silence(long Id, string? Server, DateTimeOffset Until, string By, string Reason)
{
    public const int MaxMinutes = 7 * 24 * 60, MaxFlushMinutes = 365 * 24 * 60;

    /// <summary>It declares FLUSHALL and FLUSHDB as expected, and silences nothing else.</summary>
    public bool Flushes { get; init; }

    /// <param name="subject">A server's name; empty for the cluster.</param>
    public bool Covers(string subject) => !Flushes && (Server is null || Server == subject);

    public bool ExpectsFlush(string server) => Flushes && (Server is null || Server == server);
}

/// <summary>Silences a server or the cluster. It replaces an earlier silence of the same server.</summary>
/// <param name="Server">A name from GET /nodes. Omit it for the whole cluster.</param>
/// <param name="Minutes">Real time, 1..10080; for flushes, up to 525600.</param>
/// <param name="Flushes">Declares FLUSHALL and FLUSHDB as expected, and silences nothing else.</param>
internal sealed record SilenceRequest(string? Server, int? Minutes, string? Reason, bool? Flushes = null) : IBody;

/// <summary>The silences. Every change is audited. Safe for concurrent use.</summary>
internal interface ISilences
{
    /// <summary>Those that have not expired.</summary>
    Task<IReadOnlyList<Silence>> ListAsync(CancellationToken cancellation);

    Task<Outcome> AddAsync(SilenceRequest request, string by, CancellationToken cancellation);

    Task<Outcome> EndAsync(long id, string by, CancellationToken cancellation);
}
