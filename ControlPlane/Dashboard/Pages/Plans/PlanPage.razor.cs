using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Simulation;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Plans;

/// <summary>What will happen if I say yes, and why?</summary>
public sealed partial class PlanPage
{
    /// <summary>Nodes listed before one asks for all.</summary>
    private const int MostNodes = 10;

    /// <summary>Reasons, and candidates of each, that are listed of what was refused before one asks for all.</summary>
    private const int MostReasons = 6;
    private const int MostCandidates = 10;

    private bool allNodes;
    private PlanDetail? plan;
    private IDisposable? listening;
    private string? loadedId;
    private readonly SortedSet<int> picked = [];
    private ChartModel? busiest;
    private PlanCourses? courses;
    private bool scheduling;
    private bool editing;
    private bool allRefused;

    /// <summary>Hash of the plan or its beginning.</summary>
    [Parameter]
    public string Id { get; set; } = "";

    /// <summary>Segment whose row is open.</summary>
    [SupplyParameterFromQuery(Name = "move")]
    public string? MoveOpen { get; set; }

    /// <summary>Only moves from or to this node.</summary>
    [SupplyParameterFromQuery(Name = "node")]
    public string? NodeFilter { get; set; }

    [CascadingParameter]
    private MainLayout? Shell { get; set; }

    [Inject]
    private IPlanDesk Plans { get; set; } = null!;

    [Inject]
    private IPlanBench Bench { get; set; } = null!;

    [Inject]
    private ICourseDesk Courses { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    private double Comfort => Nodes.SelectMany(n => n.Dimensions).Where(d => d.Name == "cpu").Select(d => d.ComfortZone).FirstOrDefault(0.7);

    // Of a large fleet those that need a look: outside of the comfort zone before or after, then those that change most.
    private List<NodeEffect> ShownNodes => [.. (allNodes || plan!.Nodes.Count <= MostNodes ? plan!.Nodes
        : plan.Nodes.OrderByDescending(n => Math.Max(n.Before, n.After) > Comfort).ThenByDescending(n => Math.Abs(n.After - n.Before)).Take(MostNodes)).OrderBy(n => n.Name, StringComparer.Ordinal)];

    private int SlotCount => plan!.Moves.Sum(m => SlotSet.Parse(m.Slots).Count);

    private string SlotsFile => $"plan-{Labels.ShortId(plan!.Summary.Id)}-slots";

    private bool IsAhead => plan?.Summary.IsAhead == true;

    private int Actions => plan!.Summary.Moves + plan.Summary.Transfers + plan.Summary.Replacements;

    private List<PlanMove> ShownMoves => [.. plan!.Moves.Where(m => NodeFilter is null || NameOf(m.FromNode) == NodeFilter || NameOf(m.ToNode) == NodeFilter).OrderBy(m => m.Move.Number)];

    // By reason, the most frequent first: a planner refuses many for the same.
    private List<(string Reason, List<string> Candidates)> Refused =>
    [
        .. plan!.RefusedTransfers.Select(r => (r.Reason, Name: $"{r.Shard} led by {r.ToName}"))
            .Concat(plan.RefusedReplacements.Select(r => (r.Reason, Name: r.Shard + (r.ToName is { } on ? $" → {on}" : ""))))
            .Concat(plan.Refused.Select(r => (r.Reason, Name: r.Segment + (r.To is { } to ? $" → {to}" : ""))))
            .GroupBy(r => Zone.InText(r.Reason, plan.Summary.MadeAt), r => r.Name).OrderByDescending(g => g.Count()).Select(g => (g.Key, g.ToList())),
    ];

    private RenderFragment Answer => builder =>
    {
        var s = plan!.Summary;
        if (Actions == 0)
        {
            builder.AddContent(0, Zone.InText(s.Reason, s.MadeAt));
            return;
        }

        var worst = plan.Nodes.MaxBy(n => n.Before);
        builder.AddContent(1, s.State is PlanState.Done ? "Took " : s.State is PlanState.Expired or PlanState.Rejected ? "Would have taken " : "Takes ");
        builder.OpenElement(2, "b");
        string[] parts =
        [
            .. s.Transfers > 0 ? new[] { $"the leadership of {Few(plan.Transfers.Select(t => t.Transfer.Shard), "shard")} off {Few(plan.Transfers.Select(t => t.FromName), "node")}" } : [],
            .. s.Moves > 0 ? new[]
            {
                Can.HasPrimaries ? $"{Show.Of(SlotCount, "slot")} off {Few(plan.Moves.Select(m => EndOf(m.Move.From, m.FromNode)), "node")}"
                    : $"{Show.Of(s.Moves, "segment")} off {Few(plan.Plan.Moves.Select(m => m.From), "shard")}",
            } : [],
            .. s.Replacements > 0 ? new[] { $"{Show.Of(s.Replacements, "replica")} off {Few(plan.Replacements.Select(r => r.FromName), "node")}" } : [],
        ];
        builder.AddContent(3, string.Join(" and ", parts));
        builder.CloseElement();
        builder.AddContent(4, s.UsefulUntil is { } until && until > Queries.Summary().Now ? $" before {Zone.When(until, Queries.Summary().Now)}. " : ". ");
        if (worst is not null)
        {
            // A plan for a shard may leave the nodes as they are.
            var (before, after) = (Show.Percent(worst.Before), Show.Percent(worst.After));
            builder.OpenElement(5, "b");
            builder.AddContent(6, before == after ? $"{worst.Name} stays at {after}" : $"{worst.Name} peaks at {after}");
            builder.CloseElement();
            builder.AddContent(7, $"{(before == after ? "" : $" instead of {before}")}{(s.PlannedUntil is { } end ? $" until {Zone.When(end, Queries.Summary().Now)}" : "")}{(worst.After <= Comfort ? ", inside its comfort zone" : "")}.");
        }
    };

    // Names while they can be read at a glance; else how many there are.
    private static string Few<T>(IEnumerable<T> all, string one) => all.Distinct().Order().ToList() is { Count: <= 4 } few ? string.Join(", ", few) : Show.Of(all.Distinct().Count(), one);

    /// <inheritdoc/>
    protected override async Task OnInitializedAsync()
    {
        await base.OnInitializedAsync();
        listening = Shell?.Listen(OnKey);
    }

    /// <inheritdoc/>
    protected override async Task OnParametersSetAsync()
    {
        if (loadedId is not null && loadedId != Id)
        {
            await ReloadAsync();
        }
    }

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        plan = await Plans.FindAsync(Id, cancellation);
        TakeFleet();
        isStartChosen &= loadedId == Id;
        if (plan is not null)
        {
            OfferStart();
        }

        loadedId = Id;
        courses = IsAhead ? Courses.Of(plan!) : null;
        busiest = !IsAhead ? null : courses is null ? PlanCharts.Busiest(Nodes, plan!.Summary.Id) : PlanCharts.Busiest(courses, Nodes, plan!.Summary.Id);
        fleet = plan is null ? null : (await Queries.OverviewAsync(cancellation)).Fleet;
        DrawWhen();
    }

    private bool OnKey(string key)
    {
        if (!CanOperate || plan?.Summary.State != PlanState.Proposed)
        {
            return false;
        }

        switch (key)
        {
            case "A":
                _ = InvokeAsync(() => ApproveAsync(null));
                return true;
            case "S":
                scheduling = !scheduling;
                StateHasChanged();
                return true;
            case "E":
                ToggleEdit();
                StateHasChanged();
                return true;
            case "R":
                _ = InvokeAsync(RejectAsync);
                return true;
            default:
                return false;
        }
    }

    private async Task ApproveAsync(DateTimeOffset? at)
    {
        var name = Labels.ShortId(plan!.Summary.Id);
        var dialog = await Dialogs.ShowAsync<ApproveDialog>(
            at is null ? $"Approve plan {name}" : $"Schedule plan {name}", new DialogParameters<ApproveDialog> { { x => x.PlanId, plan.Summary.Id }, { x => x.StartAt, at }, { x => x.By, UserName } },
            new DialogOptions { CloseOnEscapeKey = true, CloseButton = true, MaxWidth = MaxWidth.Small, FullWidth = true });
        if (await dialog.Result is { Canceled: false, Data: string done })
        {
            scheduling = false;
            Snackbar.Tell($"{done} plan {name}");
        }

        await ReloadAsync();
        StateHasChanged();
    }

    private async Task RejectAsync()
    {
        await RejectPlan.AskAsync(Dialogs, Snackbar, Plans, plan!.Summary, plan.Etag, UserName, Gone);
        await ReloadAsync();
        StateHasChanged();
    }

    private async Task StopAsync()
    {
        var s = plan!.Summary;
        var done = await AskAsync(
            $"Stop plan {Labels.ShortId(s.Id)}",
            ["What has not begun does not begin.", $"Moves under way are cancelled as long as they have not been committed{(Can.HasPrimaries ? "" : "; replicas under way go back")}.", "What is done stays where it is."],
            "Nothing: whoever owns a segment now goes on serving it.", "Take the plan back, or make a new one for what is left.",
            new ApiCall("POST", $"/api/v1/plans/{s.Id}/stop", JsonSerializer.Serialize(new { reason = "…" })),
            async reason => await Plans.StopAsync(s.Id, null, UserName, reason, Gone));
        if (done is not null)
        {
            Snackbar.Tell($"Stopped plan {Labels.ShortId(s.Id)}");
        }

        await ReloadAsync();
        StateHasChanged();
    }

    private async Task UnscheduleAsync()
    {
        var outcome = await Plans.UnscheduleAsync(plan!.Summary.Id, UserName, Gone);
        Snackbar.Tell(outcome.Done ? "The plan waits again" : outcome.Detail, outcome.Done ? Severity.Normal : Severity.Error);
        await ReloadAsync();
    }

    private async Task RefreshAsync()
    {
        var s = plan!.Summary;
        var done = await AskAsync(
            $"Refresh plan {Labels.ShortId(s.Id)}", ["A new plan for the same segments is made from what is known now.", "It takes this one's place; this one stays in the list, as it was."],
            "Nothing: nothing moves before the new plan is approved.", "Make a plan again at any time.", new ApiCall("POST", $"/api/v1/plans/{s.Id}/refresh"),
            async _ => await Bench.RefreshAsync(s.Id, UserName, Gone));
        Follow(done, "Made plan");
    }

    private async Task UndoAsync()
    {
        var s = plan!.Summary;
        var done = await AskAsync(
            $"Take back plan {Labels.ShortId(s.Id)}",
            [$"A new plan is proposed that brings each segment{(Can.HasPrimaries ? "" : " and each replica")} back to where this one took it from, as far as nothing has moved it since.", "It waits for approval like any other, and is carried out as moves of its own."],
            "Nothing: nothing moves before the new plan is approved.", "Reject the new plan.", new ApiCall("POST", $"/api/v1/plans/{s.Id}/undo"),
            async _ => await Bench.UndoAsync(s.Id, UserName, Gone));
        Follow(done, "Proposed plan");
    }

    private void ToggleEdit()
    {
        editing = !editing;
        picked.Clear();
    }

    private void Pick(int number, bool on)
    {
        if (on)
        {
            picked.Add(number);
        }
        else
        {
            picked.Remove(number);
        }
    }

    private async Task EditAsync(bool keep)
    {
        var s = plan!.Summary;
        int[] numbers = [.. picked];
        int[] none = [];
        var left = keep ? numbers.Length : Actions - numbers.Length;
        var done = await AskAsync(
            $"Make a plan of {Show.Of(left, Show.OneOf(s))}", [$"A new plan with {left} of these {Actions} is simulated on the newest forecast.", $"It takes the place of plan {Labels.ShortId(s.Id)} and waits for approval."],
            "Nothing: nothing moves before the new plan is approved.", "Refresh it, or make a plan again at any time.",
            new ApiCall("POST", $"/api/v1/plans/{s.Id}/edit", JsonSerializer.Serialize(keep ? new { keep = numbers, reason = "…" } : (object)new { drop = numbers, reason = "…" }), plan.Etag),
            async reason => await Bench.EditAsync(s.Id, plan.Etag, keep ? none : numbers, keep ? numbers : none, UserName, reason, Gone));
        editing &= done is null;
        Follow(done, "Made plan");
    }

    private async Task ScheduleAsync(PlanTiming timing)
    {
        var s = plan!.Summary;
        var word = timing == PlanTiming.Window ? "next window" : "trough";
        var done = await AskAsync(
            $"Schedule plan {Labels.ShortId(s.Id)} for the {word}",
            [timing == PlanTiming.Window ? "It starts when the next maintenance window opens, or now inside one." : "It starts where the forecast of the fleet's load is lowest before it would come too late.", $"{Show.Actions(s)}, {Show.Bytes(s.Bytes)}."],
            Queries.Summary().AdviceOnly is not null ? "Nothing: this plan is advice, and scheduling it moves nothing."
                : Can.RetainsCopies ? "Each segment is closed for some milliseconds when it changes its owner." : "The source pauses all writes briefly at each hand-over.",
            Can.RetainsCopies ? "Undo the schedule until it starts; roll back each move while its former copy is kept." : "Undo the schedule until it starts. Slots that have moved return only with a new plan.",
            new ApiCall("POST", $"/api/v1/plans/{s.Id}/schedule", JsonSerializer.Serialize(new { when = timing.ToString().ToLowerInvariant(), reason = "…" }), plan.Etag),
            async reason => await Bench.ScheduleAsync(s.Id, plan.Etag, timing, null, UserName, reason, Gone));
        if (done is not null)
        {
            scheduling = false;
            Snackbar.Tell($"Scheduled plan {Labels.ShortId(s.Id)}");
        }

        await ReloadAsync();
        StateHasChanged();
    }

    // Asks with a reason and does it; the outcome where it was done, null where not.
    private async Task<Outcome?> AskAsync(string verb, string[] happens, string clients, string undo, ApiCall call, Func<string, Task<Outcome>> act)
    {
        Outcome? done = null;
        var parameters = new DialogParameters<ReasonDialog>
        {
            { x => x.Verb, verb }, { x => x.IsDestructive, false }, { x => x.Happens, happens }, { x => x.Clients, clients }, { x => x.Undo, undo }, { x => x.Call, call },
            { x => x.Do, async reason =>
                {
                    var outcome = await act(reason);
                    done = outcome.Done ? outcome : null;
                    return outcome.Done ? null : outcome.Detail;
                } },
        };
        var dialog = await Dialogs.ShowAsync<ReasonDialog>(verb, parameters, new DialogOptions { CloseOnEscapeKey = true, CloseButton = true, MaxWidth = MaxWidth.Small, FullWidth = true });
        return await dialog.Result is { Canceled: false } ? done : null;
    }

    private void Follow(Outcome? done, string said)
    {
        if (done?.Id is { } id)
        {
            Snackbar.Tell($"{said} {Labels.ShortId(id)}");
            Navigation.NavigateTo(Urls.Plan(Labels.ShortId(id)));
        }
    }

    private void FilterBy(string node) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("node", NodeFilter == node ? null : node));

    private void Toggle(PlanMove move) =>
        Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("move", Urls.Number(MoveOpen) == move.Move.Segment.Value ? (int?)null : move.Move.Segment.Value));

    // A start that has passed while nothing began is no start: the move begins with the plan.
    private string Begin(DateTimeOffset? at, bool hasBegun) => at is { } then && (hasBegun || then > Queries.Summary().Now) ? Zone.When(then, Queries.Summary().Now)
        : PlanStates.IsEnded(plan!.Summary.State) ? Show.Nothing : "at once";

    private string Slots(PlanMove move)
    {
        if (Can.HasPrimaries)
        {
            return Show.Slots(move.Slots);
        }

        var (segment, per) = (move.Move.Segment, Queries.Map().SlotsPerSegment);
        return $"{segment.Value * per}–{(segment.Value * per) + per - 1}";
    }

    /// <summary>Where a ratio stands on the nodes' bars. They end at 100 %, or a little behind the highest peak beyond it: what a plan takes off an overloaded node is to be seen.</summary>
    /// <param name="width">Of the whole bar.</param>
    private string X(double ratio, double width = 400)
    {
        var end = plan!.Nodes.SelectMany(n => (double[])[n.Before, n.After]).Where(double.IsFinite).Select(r => 1.03 * r).Append(1).Max();
        return (double.IsFinite(ratio) ? Math.Clamp(ratio / end, 0, 1) * width : 0).ToString("0.#", CultureInfo.InvariantCulture);
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        listening?.Dispose();
        base.Dispose(disposing);
    }
}
