namespace ShardConsole.ControlPlane.Contracts;

/// <summary>What one server's clients did and saw. A figure that the server does not report is null.</summary>
/// <remarks>Persisted as JSON, append-only fields. All latencies but the round trips are time inside the server.</remarks>
/// <param name="CommandsPerSecond">Without those of monitoring and replication.</param>
/// <param name="MeanMs">The mean latency of those commands.</param>
/// <param name="P50Ms">Of the interval's commands. On Valkey and Redis, the percentiles need the right to LATENCY HISTOGRAM.</param>
/// <param name="ErrorsPerSecond">Error replies, without MOVED and ASK.</param>
/// <param name="RejectedPerSecond">Rejected connections.</param>
/// <param name="ReplicationLagBytes">How far a primary's slowest replica is behind.</param>
internal sealed record ClientFigures(
    double CommandsPerSecond, double? MeanMs, double? P50Ms, double? P99Ms, double? ErrorsPerSecond = null,
    double? EvictionsPerSecond = null, double? RejectedPerSecond = null, long? ReplicationLagBytes = null)
{
    /// <summary>The mean round trip of ShardConsole's own PING. It includes the time in which a request waits for the server.</summary>
    public double? RoundTripMs { get; init; }

    /// <summary>The longest one.</summary>
    public double? MaxRoundTripMs { get; init; }

    /// <summary>MOVED and ASK replies.</summary>
    public double? RedirectsPerSecond { get; init; }

    /// <summary>The ratio of key lookups that found their key; null without a lookup.</summary>
    public double? HitRatio { get; init; }

    /// <summary>The mean rates and latencies of some samples, and their highest lag; null without a sample.</summary>
    public static ClientFigures? Of(IReadOnlyCollection<ClientSample> samples)
    {
        double? Mean(Func<ClientFigures, double?> figure, Func<ClientSample, double> weight) =>
            samples.Where(s => figure(s.Figures) is not null).Sum(weight) is > 0 and var total
                ? samples.Sum(s => figure(s.Figures) * weight(s)) / total : null;
        double? Rate(Func<ClientFigures, double?> figure) => Mean(figure, s => s.Seconds);
        double? Latency(Func<ClientFigures, double?> figure) => Mean(figure, s => s.Seconds * s.Figures.CommandsPerSecond);

        return Rate(f => f.CommandsPerSecond) is not { } commands ? null : new(
            commands, Latency(f => f.MeanMs), Latency(f => f.P50Ms), Latency(f => f.P99Ms), Rate(f => f.ErrorsPerSecond),
            Rate(f => f.EvictionsPerSecond), Rate(f => f.RejectedPerSecond), samples.Max(s => s.Figures.ReplicationLagBytes))
        {
            RedirectsPerSecond = Rate(f => f.RedirectsPerSecond),
            HitRatio = Latency(f => f.HitRatio),
            RoundTripMs = Rate(f => f.RoundTripMs),
            MaxRoundTripMs = samples.Max(s => s.Figures.MaxRoundTripMs),
        };
    }
}

/// <summary>The figures of one interval.</summary>
internal sealed record ClientSample(DateTimeOffset From, DateTimeOffset To, ClientFigures Figures)
{
    /// <summary>The key lookups behind the hit ratio.</summary>
    internal double Lookups { get; init; }

    /// <summary>The most frequent error code and its count, without redirects; null without one.</summary>
    internal ErrorCount? MainError { get; init; }

    internal StallEvidence? Evidence { get; init; }

    internal double Seconds => (To - From).TotalSeconds;
}

internal sealed record ErrorCount(string Code, long Count)
{
    /// <summary>A script can reply with any text as its code.</summary>
    private const int MaxCodeLength = 32;

    public static ErrorCount? MainOf(IEnumerable<string> codes, Func<string, long> count) => codes
        .Where(code => code is not ("MOVED" or "ASK") && code.Length <= MaxCodeLength && code.All(char.IsAsciiLetterUpper))
        .Select(code => new ErrorCount(code, count(code))).Where(error => error.Count > 0).MaxBy(error => error.Count);
}

/// <summary>The recent past of one server's clients.</summary>
/// <param name="Role">"primary" or "replica"; null on ShardConsole's own nodes.</param>
/// <param name="Now">Null if the server does not report.</param>
/// <param name="Samples">The oldest first, in model time.</param>
internal sealed record ServerClients(string Node, string? Role, ClientFigures? Now, IReadOnlyList<ClientSample> Samples);

/// <summary>A server's clients in the five minutes before a plan, while it ran, and in the five minutes after it.</summary>
/// <remarks>Persisted as JSON, append-only fields. A period that was not measured is null.</remarks>
internal sealed record ClientEffect(string Node, ClientFigures? Before, ClientFigures? During, ClientFigures? After);
