namespace ShardConsole.ControlPlane.Contracts;

/// <summary>A Prometheus with the series of redis_exporter. Its credentials are neither logged nor stored.</summary>
/// <param name="Url">The base URL, without /api/v1.</param>
/// <param name="Selector">Label matchers that select this cluster's servers, such as {job="valkey"}.</param>
/// <param name="Days">How far back to read, 1..42. Default: 28.</param>
/// <param name="User">For basic authentication, with the password.</param>
/// <param name="Token">A bearer token.</param>
/// <param name="Ca">PEM certificates to trust in place of the system's.</param>
/// <param name="Headers">Extra headers, each as "Name: value".</param>
internal sealed record PrometheusSource(
    string? Url, string? Selector, int? Days = null, string? User = null, string? Password = null, string? Token = null, string? Ca = null,
    IReadOnlyList<string>? Headers = null) : IBody
{
    public const int DefaultDays = 28, MaxDays = 42;

    /// <summary>The host and the selector, without any secret.</summary>
    public override string ToString() =>
        $"Prometheus {(Uri.TryCreate(Url, UriKind.Absolute, out var url) ? url.Authority : "")} {Selector}";
}

/// <summary>The series that became one shard's history.</summary>
/// <param name="Primary">The address of the shard's primary now.</param>
/// <param name="Series">The pod or instance labels of its present and former servers.</param>
/// <param name="MeanMillicores">The CPU of whichever was its primary.</param>
internal sealed record PrometheusShard(string Primary, IReadOnlyList<string> Series, double MeanMillicores, double PeakMillicores);

/// <summary>What an import from Prometheus holds.</summary>
/// <param name="Former">The series of former primaries that belong to no shard of today. They count in the cluster's total.</param>
internal sealed record PrometheusPreview(
    DateTimeOffset From, DateTimeOffset To, IReadOnlyList<PrometheusShard> Shards, IReadOnlyList<string> Former,
    IReadOnlyList<string> Warnings)
{
    /// <summary>The import's id; null if nothing was kept.</summary>
    public long? Id { get; init; }

    /// <summary>The CPU of a server that counts as 100 % (--node-cpu).</summary>
    public double CapacityMillicores { get; init; } = 1000;

    public string Summary =>
        $"{Show.Number((To - From).TotalDays)} days of {Show.Of(Shards.Count, "shard")}; the split among slots is estimated.";
}

/// <summary>Imports the history of redis_exporter.</summary>
internal interface IHistoryLoader
{
    /// <summary>Reads the history, and keeps it in place of an earlier import from Prometheus unless this is a dry run.</summary>
    /// <returns>The preview is null if the outcome is a refusal.</returns>
    Task<(Outcome Outcome, PrometheusPreview? Preview)> ImportAsync(
        PrometheusSource source, bool isDryRun, string by, CancellationToken cancellation);
}
