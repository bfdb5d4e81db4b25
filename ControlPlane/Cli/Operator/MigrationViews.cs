using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>Migrations as tables and progress bars.</summary>
internal static class MigrationViews
{
    public static void List(Printer print, IEnumerable<MigrationRow> migrations) => print.Table(
        ["ID", "PLAN", "SEGMENT", "FROM", "TO", "PHASE", "COPIED", "RATE", "ETA"], migrations.Select(Row));

    public static WaitItem Progress(MigrationStatus status) => new(
        $"Migration {status.Id} (segment {status.Segment}, {status.From} -> {status.To})",
        Phase(status) + (status.WaitingFor is { } cause ? $", waiting: {cause}" : ""),
        Ratio(status));

    private static Cell[] Row(MigrationRow row)
    {
        var status = row.Status;
        var isActive = status.Phase.TakesPlace();
        return
        [
            $"{status.Id}", PlanViews.ShortId(row.PlanId), status.Segment.ToString(), status.From.ToString(), status.To.ToString(),
            Phase(status), Show.Percent(Ratio(status)), isActive ? Show.ByteRate(status.BytesPerSecond) : null,
            isActive ? Show.Seconds(row.EtaSeconds) : null,
        ];
    }

    private static string Phase(MigrationStatus status) =>
        status.Phase.Label().ToLowerInvariant() + (status.Paused && status.Phase.CanPause() ? ",paused" : "");

    private static double Ratio(MigrationStatus status) =>
        status.Phase.IsCommitted() ? 1 : status.TotalBytes > 0 ? Math.Min(1, (double)status.CopiedBytes / status.TotalBytes) : 0;
}
