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
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Plans;

/// <summary>What will happen if I say yes, and why?</summary>
public sealed partial class PlanPage
{
    /// <summary>Nodes listed before one asks for all.</summary>
    private const int MostNodes = 10;

    /// <summary>Reasons, and candidates of each, that are listed of what was refused before one asks for all.</summary>
    private const int MostReasons = 6;
    private const int MostCandidates = 10;

    private const int MostHotSpots = 6;
    private const string NothingMoves = "None: nothing moves until the new plan is approved.";

    private bool allNodes;
    private PlanReason? reason;
    private string? pickedHotSpot;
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
    private IMoveGuard Guard { get; set; } = null!;

    [Inject]
    private IPromises Promises { get; set; } = null!;

    [Inject]
    private IPlanBench Bench { get; set; } = null!;

    [Inject]
    private ICourseDesk Courses { get; set; } = null!;

    [Inject]
    private IPlanTimelines Timelines { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    // Of a large fleet those that need a look: outside of the comfort zone before or after, then those that change most.
    private List<NodeEffect> ShownNodes => [.. (allNodes || plan!.Nodes.Count <= MostNodes ? plan!.Nodes
        : plan.Nodes.OrderByDescending(n => Math.Max(n.Before, n.After) > Comfort).ThenByDescending(n => Math.Abs(n.After - n.Before)).Take(MostNodes)).OrderBy(n => n.Name, StringComparer.Ordinal)];

    private bool ShowsMemory => plan!.Nodes.Any(n => n.MemoryBefore is not null);

    private bool ShowsStarts => plan!.Summary.State != PlanState.Proposed;

    private bool IsPinned => Settings.Current().Values.Constraints.Any(c => c.Enabled && c.Name == MovePins.NameOf(plan!.Summary.Id));

    private IReadOnlyList<Move> Arrived => MovePins.Arrived(plan!, Queries.Map().Owners);

    private int SlotCount => plan!.Moves.Sum(m => SlotSet.Parse(m.Slots).Count);

    private string SlotsFile => $"plan-{Labels.ShortId(plan!.Summary.Id)}-slots";

    private bool IsAhead => plan?.Summary.IsAhead == true;

    // The charts reach further than a plan's figures, and may show a later peak.
    private string Period => plan?.Summary.PlannedUntil is { } end ? $"until {Zone.When(end, Queries.Summary().Now)}" : "";

    private PlanHotSpot? HotSpot => plan?.Summary.HotSpots is [var first, ..] spots ? spots.FirstOrDefault(h => h.Name == pickedHotSpot) ?? MissedHotSpot ?? first : null;

    private PlanHotSpot? MissedHotSpot => plan!.Summary.LateFor is null ? null : plan.Summary.HotSpots.Take(MostHotSpots).FirstOrDefault(h => h.Remains);

    private List<PlanMove> ShownMoves => [.. plan!.Moves.Where(m => NodeFilter is null || NameOf(m.FromNode) == NodeFilter || NameOf(m.ToNode) == NodeFilter).OrderBy(m => m.Move.Number)];

    // By reason, the most frequent first: a planner refuses many for the same.
    private List<(string Reason, List<string> Candidates)> Refused =>
    [
        .. plan!.RefusedTransfers.Select(r => (r.Reason, Name: $"{r.Shard} led by {r.ToName}"))
            .Concat(plan.RefusedReplacements.Select(r => (r.Reason, Name: r.Shard + (r.ToName is { } on ? $" → {on}" : ""))))
            .Concat(plan.Refused.Select(r => (r.Reason, Name: (Terms.HasPrimaries ? Terms.Keys(r.Segment.Value) : $"{r.Segment}") + (r.To is { } to ? $" → {Terms.Shard(to)}" : ""))))
            .GroupBy(r => Zone.InText(r.Reason, plan.Summary.MadeAt), r => r.Name).OrderByDescending(g => g.Count()).Select(g => (g.Key, g.ToList())),
    ];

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
        pickedHotSpot = loadedId == Id ? pickedHotSpot : null;
        isStartChosen &= loadedId == Id;
        if (plan is not null)
        {
            OfferStart();
        }

        loadedId = Id;
        courses = IsAhead ? Courses.Of(plan!) : null;
        busiest = !IsAhead ? null : courses is null ? PlanCharts.Busiest(Nodes, plan!.Summary.Id) : PlanCharts.Busiest(courses, Nodes, plan!.Summary.Id);
        reason = HotSpot is { } spot ? new PlanReasons(Terms).Of(plan!.Summary, spot, await Timelines.OfAsync(plan.Summary.Id, spot, cancellation), Queries.Summary().Now) : null;
        fleet = plan is null || plan.Summary.State.IsEnded() ? null : (await Queries.OverviewAsync(cancellation)).Fleet;
        DrawWhen();
    }

    private Task PickHotSpotAsync(string name)
    {
        pickedHotSpot = name;
        return ReloadAsync();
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
            case "E" when plan.Summary.Resize is null:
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
        scheduling &= !await ApproveDialog.AskAsync(Dialogs, Snackbar, plan!.Summary.Id, UserName, at);
        await ReloadAsync();
        StateHasChanged();
    }

    private async Task RejectAsync()
    {
        await RejectPlan.AskAsync(Dialogs, Snackbar, Plans, plan!.Summary, plan.Etag, UserName, Gone);
        await ReloadAsync();
        StateHasChanged();
    }

    private async Task AcceptFewerCopiesAsync()
    {
        var id = plan!.Summary.Id;
        await AskAsync(
            $"Accept fewer copies for plan {Labels.ShortId(id)}", [plan.FewerCopies!.Reason, "The plan still needs its approval."],
            "If a target fails, the slots that moved there can be unavailable or lost.", "Reject the plan, or add the replicas.",
            new ApiCall("POST", $"/api/v1/plans/{id}/accept-fewer-copies", JsonSerializer.Serialize(new { reason = "…" })),
            why => Guard.AcceptFewerCopiesAsync(id, UserName, why, Gone));
        await ReloadAsync();
        StateHasChanged();
    }

    private async Task AcknowledgeAsync()
    {
        var id = plan!.Summary.Id;
        var (subject, risk) = plan.Summary.ClientTrouble is { HoldsPolicies: true }
            ? ("the clients' trouble after", "If the cause remains, the next plan can hurt more clients.")
            : ("the miss of", "If the cause remains, the next plan copies data and does not help either.");
        await AskAsync(
            $"Acknowledge {subject} plan {Labels.ShortId(id)}", ["The alert ends.", "Policies may approve plans for its nodes again."],
            risk, "Turn off the policy.",
            new ApiCall("POST", $"/api/v1/plans/{id}/acknowledge", JsonSerializer.Serialize(new { reason = "…" })),
            why => Promises.AcknowledgeAsync(id, UserName, why, Gone));
        await ReloadAsync();
        StateHasChanged();
    }

    private async Task StopAsync()
    {
        var s = plan!.Summary;
        var done = await AskAsync(
            $"Stop plan {Labels.ShortId(s.Id)}",
            ["No further moves start.", $"Moves in flight are cancelled unless they commit first{(Can.HasPrimaries ? "" : ", and so are running replica changes")}.", "Completed moves stay."],
            "None.", "Revert the plan, or make a new plan for the rest.",
            new ApiCall("POST", $"/api/v1/plans/{s.Id}/stop", JsonSerializer.Serialize(new { reason = "…" })),
            async why => await Plans.StopAsync(s.Id, null, UserName, why, Gone));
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
        Snackbar.Tell(outcome.Done ? "The plan is waiting for approval again" : outcome.Detail, outcome.Done ? Severity.Normal : Severity.Error);
        await ReloadAsync();
    }

    private async Task TogglePinAsync()
    {
        var (id, view) = (plan!.Summary.Id, Settings.Current());
        var done = $"{(IsPinned ? "Unpinned" : "Pinned")} what plan {Labels.ShortId(id)} moved";
        var outcome = await Settings.SaveAsync(MovePins.With(view.Values, id, IsPinned ? [] : Arrived), view.Etag, UserName, done, Gone);
        Snackbar.Tell(outcome.Done ? done : outcome.Detail, outcome.Done ? Severity.Normal : Severity.Error);
    }

    private async Task RefreshAsync()
    {
        var s = plan!.Summary;
        var done = await AskAsync(
            $"Recompute plan {Labels.ShortId(s.Id)}", ["The same segments are planned again on the latest forecast.", "The new plan replaces this one, which stays in the list."],
            NothingMoves, "Reject the new plan.", new ApiCall("POST", $"/api/v1/plans/{s.Id}/refresh"),
            async _ => await Bench.RefreshAsync(s.Id, UserName, Gone));
        Follow(done, "Proposed plan");
    }

    private async Task UndoAsync()
    {
        var s = plan!.Summary;
        var done = await AskAsync(
            $"Revert plan {Labels.ShortId(s.Id)}",
            [$"A new plan is proposed that moves {(Can.HasPrimaries ? "the slots" : "segments, leaders and replicas")} back, unless they have moved again since.{(Can.RetainsCopies ? " It uses the retained copies during the rollback window, and copies the data after that." : "")}", "The hot spot that this plan resolved may return. The new plan shows the predicted effect, and needs approval."],
            NothingMoves, "Reject the new plan.", new ApiCall("POST", $"/api/v1/plans/{s.Id}/undo"),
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
        var left = keep ? numbers.Length : s.ActionCount - numbers.Length;
        var done = await AskAsync(
            $"Make a plan of {Show.Of(left, Show.OneOf(s))}", [$"A new plan with {left} of these {s.ActionCount} actions is evaluated on the latest forecast.", $"It replaces plan {Labels.ShortId(s.Id)} and needs approval."],
            NothingMoves, "Recompute the plan.",
            new ApiCall("POST", $"/api/v1/plans/{s.Id}/edit", JsonSerializer.Serialize(keep ? new { keep = numbers, reason = "…" } : (object)new { drop = numbers, reason = "…" }), plan.Etag),
            async why => await Bench.EditAsync(s.Id, plan.Etag, keep ? none : numbers, keep ? numbers : none, UserName, why, Gone));
        editing &= done is null;
        Follow(done, "Proposed plan");
    }

    private async Task ScheduleAsync(PlanTiming timing)
    {
        var s = plan!.Summary;
        var bound = s.Kind is PlanKinds.Manual or PlanKinds.Balance ? ", at least an hour from now" : " before the overload";
        var word = timing == PlanTiming.Window ? "next maintenance window" : "time of lowest load";
        var (eta, refusal) = await Bench.PreviewStartAsync(s.Id, timing, null, Gone);
        if (eta is null)
        {
            Snackbar.Tell(refusal!.Detail, Severity.Error);
            return;
        }

        var now = Queries.Summary().Now;
        var start = eta.Start is not { } at ? "" : at > now ? $" at {Zone.When(at, now)}," : " now,";
        var done = await AskAsync(
            $"Schedule plan {Labels.ShortId(s.Id)} for the {word}",
            [$"The plan starts{start} {(timing == PlanTiming.Window ? "in a maintenance window, and starts no move outside one" : $"at the lowest forecast load{bound}")}.", $"{Show.Actions(s)}, {Show.Bytes(s.Bytes)}."],
            Queries.Summary().AdviceOnly is not null && s.Resize is null ? "None: this plan is advice only."
                : Can.RetainsCopies ? "Commands for each segment wait a few milliseconds at its cut-over." : "The source pauses all writes briefly at each hand-over.",
            Can.RetainsCopies ? "Undo the schedule before the plan starts. After that, roll moves back within the rollback window." : "Undo the schedule before the plan starts. After that, revert the plan.",
            new ApiCall("POST", $"/api/v1/plans/{s.Id}/schedule", JsonSerializer.Serialize(new { when = timing == PlanTiming.Window ? "window" : "lowest-load", reason = "…" }), plan.Etag),
            async why => await Bench.ScheduleAsync(s.Id, plan.Etag, timing, null, UserName, why, Gone), PlanPhrases.Timing(eta, Zone, now));
        if (done is not null)
        {
            scheduling = false;
            Snackbar.Tell($"{(s is { FourEyes: not null, RequestedBy: null } ? "Requested approval of" : "Scheduled")} plan {Labels.ShortId(s.Id)}");
        }

        await ReloadAsync();
        StateHasChanged();
    }

    // Asks with a reason and does it; the outcome where it was done, null where not.
    private async Task<Outcome?> AskAsync(string verb, string[] happens, string clients, string undo, ApiCall call, Func<string, Task<Outcome>> act, string? warning = null)
    {
        Outcome? done = null;
        var parameters = new DialogParameters<ReasonDialog>
        {
            { x => x.Verb, verb }, { x => x.IsDestructive, false }, { x => x.Happens, happens }, { x => x.Clients, clients }, { x => x.Undo, undo }, { x => x.Call, call }, { x => x.Warning, warning },
            { x => x.Do, async why =>
                {
                    var outcome = await act(why);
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
        : PlanStates.IsEnded(plan!.Summary.State) ? Show.Nothing : plan.Summary.State == PlanState.Proposed ? "on approval" : "queued";

    private string StateOf(string? outcome, bool hasBegun, DateTimeOffset? at) => Show.Sentence(outcome ?? (hasBegun ? "running"
        : PlanStates.IsEnded(plan!.Summary.State) ? Show.Nothing : at > Queries.Summary().Now ? $"starts {Begin(at, false)}" : Begin(null, false)));

    private string PeakOf(PlanMove move) => Nodes.FirstOrDefault(n => n.Id == move.FromNode)?.Capacity.CpuMillicores is > 0 and { } capacity
        ? Show.FinePercent(move.Move.PeakMillicores / capacity) : Terms.Load(move.Move.PeakMillicores);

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
