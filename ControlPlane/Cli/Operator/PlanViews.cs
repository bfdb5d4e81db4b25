using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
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

    public static void Slots(Printer print, IEnumerable<PlanSlotRow> moves) => print.Table(
        ["#", "SLOTS", "SOURCE", "SOURCE ID", "TARGET", "TARGET ID", "SIZE", "STATE"],
        moves.Select(move => new Cell[]
        {
            move.Move, move.Slots, move.SourceAddress, move.SourceNode, move.TargetAddress, move.TargetNode, Show.Bytes(move.Bytes),
            move.Outcome,
        }));

    public static void Detail(Printer print, PlanDetail detail)
    {
        var plan = detail.Summary;
        var terms = detail.Primaries is null ? ClusterTerms.OwnNodes : new ClusterTerms(detail.Primaries, double.NaN);
        var benefit = $"{Show.Seconds(60 * plan.MinutesOverBefore)} -> {Show.Seconds(60 * plan.MinutesOverAfter)}";
        print.Fields(
        [
            ("Plan", plan.Id), ("State", State(plan.State)), ("Held", plan.Held), ("Waiting", plan.Held is null ? plan.Wait?.Detail : null),
            ("Reason", plan.Reason), ("Kind", plan.Purpose),
            ("Actions", $"{Show.Actions(plan)}, {Show.Bytes(plan.Bytes)}"),
            ("Time over limit", plan.HasPrediction && plan.MinutesOverBefore + plan.MinutesOverAfter > 0 ? benefit : null),
            ("Policy", plan.State == PlanState.Proposed ? plan.PolicyVerdict : null),
            (plan.Findings is [{ Kind: FindingKind.Risk }, ..] ? "Possible peak" : "Predicted peak", string.Join(", ", plan.HotSpots.Take(3)
                .Select(spot =>
                    $"{spot.Name} {PlanPhrases.Value(spot, spot.Before, terms)} -> {PlanPhrases.Value(spot, spot.After, terms)}"))),
            ("Predicted until", plan.HasPrediction ? plan.PlannedUntil : null),
            ("Overdue", plan.Overdue ? "yes: the overload was due before the plan started" : null),
            ("Over limit with plan", string.Join(", ", plan.HotSpots.Where(spot => spot.Remains).Select(spot => spot.Name))),
            ("Start", plan.StartAt), ("Needed by", plan.UsefulUntil), ("Two-person approval", plan.FourEyes), ("Cause", plan.Drift),
            ("Fewer copies", detail.FewerCopies is { } loss ? $"{loss.Reason} {(loss.Accepted ? "Accepted." : "Not accepted.")}" : null),
            ("Expected stall", plan.ExpectedStallMs is { } stall ? Words.Milliseconds(stall) : null), ("Harm", plan.Harm),
            ("Clients", plan.ClientTrouble?.Summary),
            ("Warning", string.Join(' ', plan.Warnings ?? [])),
            ("Evictions", string.Join(' ', detail.Evictions.Select(PlanText.Of))),
            ("Promise", plan.Promise is null ? null : PromiseText.Of(plan.Promise)),
        ]);
        if (detail.Balance is { } balance)
        {
            RebalanceCommand.PrintServers(print, balance);
        }

        if (plan.Promise is { Nodes: [_, ..] nodes })
        {
            print.Table(
                ["NODE", "PROMISED", "AT MEASURED DEMAND", "MEASURED", "RESULT"],
                nodes.Select(node => new Cell[]
                {
                    node.Name, Show.Percent(node.Promised), PromiseText.Expected(node), Show.Percent(node.Measured),
                    PromiseText.Result(node),
                }));
        }

        print.Table(
            ["#", "ACTION", "FROM", "TO", "SIZE", "STATE", "REASON"],
            [.. detail.Moves.Select(move => Row(move, terms)), .. detail.Transfers.Select(Row), .. detail.Replacements.Select(Row)]);
        print.Table(
            ["TIME", "STATE", "BY", "REASON"],
            detail.Log.Select(entry => new Cell[] { entry.At, State(entry.State), entry.By, entry.Reason }));
        if (ClientText.Known([.. detail.Clients.SelectMany(ClientText.Periods).Select(period => period.Figures)]) is [_, ..] figures)
        {
            print.Table(
                ["SERVER", "PERIOD", .. figures.Select(figure => figure.Name.ToUpperInvariant())],
                detail.Clients.SelectMany(ClientText.Periods, Cell[] (server, seen) =>
                    [server.Node, seen.Period, .. figures.Select(figure => (Cell)figure.Text(seen.Figures))]));
        }
    }

    public static WaitItem Progress(PlanSummary plan)
    {
        var state = plan switch
        {
            { Held: { } held, Wait: { } wait } => $"held: {held} ({wait.Refusal ?? wait.Kind.ToString()})",
            { Held: { } held } => $"held: {held}",
            { State: PlanState.Scheduled } => $"scheduled for {(Cell)plan.StartAt}",
            { State: PlanState.Running, Wait: { } wait } => $"waiting: {wait.Detail} ({wait.Kind})",
            _ => Show.Word(plan.State),
        };
        var failed = plan.MovesFailed > 0 ? $", {plan.MovesFailed} failed" : "";
        var cancelled = plan.MovesCancelled > 0 ? $", {plan.MovesCancelled} cancelled" : "";
        var undone = plan.MovesRolledBack > 0 ? $", {plan.MovesRolledBack} rolled back" : "";
        return new WaitItem(
            $"Plan {ShortId(plan.Id)}", $"{plan.MovesDone} of {plan.ActionCount} done{failed}{cancelled}{undone}, {state}",
            (double)plan.MovesDone / Math.Max(1, plan.ActionCount));
    }

    private static Cell State(PlanState state) => new(state.Label().ToLowerInvariant(), state switch
    {
        PlanState.Proposed => Color.Yellow,
        PlanState.Done => Color.Green,
        PlanState.Failed => Color.Red,
        _ => null,
    });

    private static Cell[] Row(PlanMove row, ClusterTerms terms) =>
    [
        row.Move.Number, terms.HasPrimaries ? $"slots {Show.Slots(row.Slots, 2)}" : $"segment {row.Move.Segment}",
        terms.Shard(row.Move.From),
        terms.Shard(row.Move.To), Show.Bytes(row.Move.Bytes),
        row.Outcome ?? (row.Phase is { } phase ? terms.Phase(phase).ToLowerInvariant() : null),
        row.Move.Reason,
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
