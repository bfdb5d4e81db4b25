using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Shared.Plans;
using Spectre.Console;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>Plans as tables and progress bars.</summary>
internal static class PlanViews
{
    private const int IdLength = 8;

    public static string ShortId(string id) => id.Length > IdLength ? id[..IdLength] : id;

    public static void List(Printer print, IEnumerable<PlanSummary> plans) => print.Table(
        ["PLAN", "STATE", "CREATED", "DONE", "SIZE", "REASON"],
        plans.Select(plan => new Cell[]
        {
            ShortId(plan.Id), State(plan.State), plan.MadeAt, $"{plan.MovesDone}/{plan.ActionCount}", Show.Bytes(plan.Bytes),
            plan.Headline,
        }));

    public static void Detail(Printer print, PlanDetail detail)
    {
        var plan = detail.Summary;
        var benefit = $"{Show.Seconds(60 * plan.MinutesOverBefore)} -> {Show.Seconds(60 * plan.MinutesOverAfter)}";
        print.Fields(
        [
            ("Plan", plan.Id), ("State", State(plan.State)), ("Held", plan.Held), ("Reason", plan.Reason), ("Kind", plan.Purpose),
            ("Actions", $"{Show.Actions(plan)}, {Show.Bytes(plan.Bytes)}"), ("Time over limit", plan.HasPrediction ? benefit : null),
            ("Overdue", plan.Overdue ? "yes: the overload was due before the plan started" : null),
            ("Over limit with plan", string.Join(", ", plan.HotSpots.Where(spot => spot.Remains).Select(spot => spot.Name))),
            ("Start", plan.StartAt), ("Needed by", plan.UsefulUntil), ("Two-person approval", plan.FourEyes), ("Cause", plan.Drift),
            ("Fewer copies", detail.FewerCopies is { } loss ? $"{loss.Reason} {(loss.Accepted ? "Accepted." : "Not accepted.")}" : null),
            ("Evictions", string.Join(' ', detail.Evictions.Select(PlanText.Of))),
        ]);
        print.Table(
            ["#", "ACTION", "FROM", "TO", "SIZE", "STATE", "REASON"],
            [.. detail.Moves.Select(Row), .. detail.Transfers.Select(Row), .. detail.Replacements.Select(Row)]);
        print.Table(
            ["TIME", "STATE", "BY", "REASON"],
            detail.Log.Select(entry => new Cell[] { entry.At, State(entry.State), entry.By, entry.Reason }));
    }

    public static WaitItem Progress(PlanSummary plan)
    {
        var state = plan switch
        {
            { Held: { } held } => $"held: {held}",
            { State: PlanState.Scheduled } => $"scheduled for {(Cell)plan.StartAt}",
            _ => Show.Word(plan.State),
        };
        var failed = plan.MovesFailed > 0 ? $", {plan.MovesFailed} failed" : "";
        var undone = plan.MovesRolledBack > 0 ? $", {plan.MovesRolledBack} rolled back" : "";
        return new WaitItem(
            $"Plan {ShortId(plan.Id)}", $"{plan.MovesDone} of {plan.ActionCount} done{failed}{undone}, {state}",
            (double)plan.MovesDone / Math.Max(1, plan.ActionCount));
    }

    private static Cell State(PlanState state) => new(state.Label().ToLowerInvariant(), state switch
    {
        PlanState.Proposed => Color.Yellow,
        PlanState.Done => Color.Green,
        PlanState.Failed => Color.Red,
        _ => null,
    });

    private static Cell[] Row(PlanMove row) =>
    [
        row.Move.Number, $"segment {row.Move.Segment}", row.Move.From.ToString(), row.Move.To.ToString(), Show.Bytes(row.Move.Bytes),
        row.Outcome ?? row.Phase?.Label().ToLowerInvariant(), row.Move.Reason,
    ];

    private static Cell[] Row(PlanTransfer row) =>
    [
        row.Transfer.Number, $"leader of {row.Transfer.Shard}", row.FromName, row.ToName, "", row.Outcome ?? (row.Begun ? "running" : null),
        row.Transfer.Reason,
    ];

    private static Cell[] Row(PlanReplacement row) =>
    [
        row.Replacement.Number, $"replica of {row.Replacement.Shard}", row.FromName, row.ToName, Show.Bytes(row.Replacement.Bytes),
        row.Outcome ?? (row.Begun ? "running" : null), row.Replacement.Reason,
    ];
}
