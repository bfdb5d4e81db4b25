using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Clients;

/// <summary>Draws one figure of all servers, with the moves behind it.</summary>
internal static class ClientCharts
{
    public const int MostLines = 8;

    /// <summary>One span for each plan, from its first move to its last.</summary>
    public static IReadOnlyList<ChartSpan> Moves(IEnumerable<MigrationRow> migrations, DateTimeOffset now) =>
    [
        .. migrations.Where(move => move.Status.Phase != MigrationPhase.Preparing)
            .GroupBy(move => move.PlanId, (plan, moves) => new ChartSpan(
            moves.Min(move => move.StartedAt).ToUnixTimeMilliseconds(), moves.Max(move => move.EndedAt ?? now).ToUnixTimeMilliseconds(),
            $"plan {Labels.ShortId(plan)}", "after")),
    ];

    /// <param name="placeOf">The place of a server among all, which decides its colour.</param>
    public static ChartModel Of(
        ClientFigure figure, IReadOnlyList<ServerClients> servers, IReadOnlyList<ChartSpan> moves, Func<string, int> placeOf)
    {
        var lines = servers.Select(server => new ChartSeries(
                server.Node, $"node{(Math.Max(0, placeOf(server.Node)) % 8) + 1}", "line",
                ChartModels.Millis([.. server.Samples.Select(s => s.To)]), [.. server.Samples.Select(s => figure.Of(s.Figures))]))
            .Where(line => line.Values.Any(value => value is not null))
            .OrderByDescending(line => figure.IsHighGood ? -line.Values.Min() : line.Values.Max()).Take(MostLines).ToList();
        var (first, last) = (lines.Min(line => (long?)line.Times[0]), lines.Max(line => (long?)line.Times[^1]));
        var key = $"{figure.Name}|{first}|{last}|{moves.Count}";
        return new ChartModel(key, $"{figure.Name} of each node, with the times of moves.", figure.Unit)
        {
            Series = lines,
            Spans = [.. moves.Where(move => move.To >= first).Select(move => move with { From = Math.Max(move.From, first ?? 0) })],
        };
    }
}
