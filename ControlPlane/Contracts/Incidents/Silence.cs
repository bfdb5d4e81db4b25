namespace ShardConsole.ControlPlane.Contracts.Incidents;

/// <summary>A period in which notifications for a server or the cluster are suppressed.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Server">Null for the whole cluster.</param>
/// <param name="Until">Real time.</param>
internal sealed record Silence(long Id, string? Server, DateTimeOffset Until, string By, string Reason)
{
    public const int MaxMinutes = 7 * 24 * 60;

    /// <param name="subject">A server's name; empty for the cluster.</param>
    public bool Covers(string subject) => Server is null || Server == subject;
}

/// <summary>Silences a server or the cluster. It replaces an earlier silence of the same server.</summary>
/// <param name="Server">A name from GET /nodes. Omit it for the whole cluster.</param>
/// <param name="Minutes">Real time, 1..10080.</param>
internal sealed record SilenceRequest(string? Server, int? Minutes, string? Reason) : IBody;

/// <summary>The silences. Every change is audited. Safe for concurrent use.</summary>
internal interface ISilences
{
    /// <summary>Those that have not expired.</summary>
    Task<IReadOnlyList<Silence>> ListAsync(CancellationToken cancellation);

    Task<Outcome> AddAsync(SilenceRequest request, string by, CancellationToken cancellation);

    Task<Outcome> EndAsync(long id, string by, CancellationToken cancellation);
}
