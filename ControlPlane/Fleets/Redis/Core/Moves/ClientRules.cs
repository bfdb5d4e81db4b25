using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>A primary that takes part in a plan, with its clients' figures before the plan's first job and now.</summary>
/// <param name="IsBusy">It is a source that is short of CPU, so the plan is the remedy for its latency.</param>
/// <param name="IsFull">It is a source that is out of memory, so the plan is the remedy for its errors.</param>
internal sealed record ClientTrend(Server Server, IReadOnlyList<ClientFigures> Before, ClientFigures Now, bool IsBusy, bool IsFull)
{
    private static readonly TimeSpan Baseline = TimeSpan.FromMinutes(1);

    /// <summary>Null unless the server was measured both before and after that moment.</summary>
    /// <param name="capacity">Its CPU in millicores.</param>
    public static ClientTrend? Of(Server server, IReadOnlyList<ClientSample> samples, DateTimeOffset start, bool isSource, double capacity)
    {
        List<ClientFigures> before = [.. samples.Where(s => s.To <= start && s.To > start - Baseline).Select(s => s.Figures)];
        if (before.Count == 0 || samples[^1].To <= start || server.Now is not { } now)
        {
            return null;
        }

        // Latency is elapsed time, so it includes the time for which a CPU limit holds the server.
        var latest = samples[^1].Figures;
        return new ClientTrend(
            server, before, latest, isSource && latest.CommandsPerSecond * latest.MeanMs > 0.7 * capacity,
            isSource && now.Info.IsOutOfMemory);
    }
}

/// <summary>The rule of <see cref="MoveChecks"/> that asks whether a plan's earlier jobs have hurt clients.</summary>
internal static class ClientRules
{
    private const double ErrorFactor = 2, LeastErrorsPerSecond = 1.5;
    private const double LatencyFactor = 3, LeastMeanMs = 1, LeastP99Ms = 5, LeastWaitMs = 500;

    // Moved slots take their usual errors and their slow commands along, so the baseline is that of all of the plan's primaries.
    public static IEnumerable<Objection?> Undisturbed(PairCase pair)
    {
        var all = pair.Clients;
        double? Worst(Func<ClientFigures, double?> figure) => all.SelectMany(trend => trend.Before).Max(figure);

        var (errors, mean, p99) = (all.Sum(t => t.Before.Max(f => f.ErrorsPerSecond) ?? 0), Worst(f => f.MeanMs), Worst(f => f.P99Ms));
        var wait = Worst(f => f.MaxRoundTripMs);
        Objection? Judge(ClientTrend trend)
        {
            if (!trend.IsFull && trend.Now.ErrorsPerSecond > (ErrorFactor * errors) + LeastErrorsPerSecond)
            {
                return Rise(trend, "Client errors", trend.Now.ErrorsPerSecond, errors, "a second");
            }

            if (trend.IsBusy)
            {
                return null;
            }

            if (trend.Now.P99Ms > (LatencyFactor * p99) + LeastP99Ms)
            {
                return Rise(trend, "The p99 latency", trend.Now.P99Ms, p99, "ms");
            }

            if (trend.Now.MeanMs > Math.Max(LatencyFactor * mean ?? double.NaN, p99 ?? 0) + LeastMeanMs)
            {
                return Rise(trend, "The mean latency", trend.Now.MeanMs, mean, "ms");
            }

            return trend.Now.MaxRoundTripMs > (LatencyFactor * wait) + LeastWaitMs
                ? Rise(trend, "The longest round trip", trend.Now.MaxRoundTripMs, wait, "ms") : null;
        }

        return all.Select(Judge);
    }

    private static Objection Rise(ClientTrend trend, string what, double? now, double? before, string unit) => new(
        trend.Server,
        $"{what} on {trend.Server.Name} rose from {Show.Number(before!.Value)} to {Show.Number(now!.Value)} {unit} during this plan.");
}
