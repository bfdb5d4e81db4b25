namespace ShardConsole.ControlPlane.Contracts;

/// <summary>One of the figures of a server's clients, as the console and the command line show it.</summary>
/// <param name="Unit">The unit of its chart.</param>
internal sealed record ClientFigure(string Name, string Unit, Func<ClientFigures, double?> Of)
{
    /// <summary>Its worst values are the low ones.</summary>
    public bool IsHighGood => Unit == "percent";

    public string Text(ClientFigures? figures) => (figures is null ? null : Of(figures)) is not { } value ? Show.Nothing : Unit switch
    {
        "ms" when value is > 0 and < 0.0995 => $"{Show.Number(1000 * value)}\u00A0µs",
        "ms" => Show.Duration(TimeSpan.FromMilliseconds(value)),
        "size" => Show.Bytes(value),
        "percent" => Show.Percent(value),
        _ => Show.Number(value),
    };
}

/// <summary>The figures of clients in the order in which they are shown.</summary>
internal static class ClientText
{
    public static readonly ClientFigure MeanLatency = new("Mean latency", "ms", f => f.MeanMs);
    public static readonly ClientFigure Errors = new("Errors/s", "rate", f => f.ErrorsPerSecond);

    public static readonly IReadOnlyList<ClientFigure> Figures =
    [
        new("Commands/s", "ops", f => f.CommandsPerSecond), MeanLatency, new("p50", "ms", f => f.P50Ms),
        new("p99", "ms", f => f.P99Ms), Errors,
        new("Evictions/s", "rate", f => f.EvictionsPerSecond), new("Rejected connections/s", "rate", f => f.RejectedPerSecond),
        new("Replication lag", "size", f => f.ReplicationLagBytes), new("Round trip", "ms", f => f.RoundTripMs),
        new("Longest round trip", "ms", f => f.MaxRoundTripMs), new("Hit rate", "percent", f => f.HitRatio),
        new("Redirects/s", "rate", f => f.RedirectsPerSecond),
    ];

    /// <summary>The figures that at least one of the servers reports.</summary>
    public static IReadOnlyList<ClientFigure> Known(IEnumerable<ClientFigures?> all) =>
        [.. Figures.Where(figure => all.Any(figures => figures is not null && figure.Of(figures) is not null))];

    public static IEnumerable<(string Period, ClientFigures? Figures)> Periods(ClientEffect effect) =>
        [("before", effect.Before), ("during", effect.During), ("after", effect.After)];
}
