using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Plans;

/// <summary>What is waiting for me?</summary>
public sealed partial class PlansPage
{
    private static readonly string[] States = ["all", "waiting", "scheduled", "running", "past"];
    private IReadOnlyList<PlanSummary> plans = [];
    private IReadOnlyList<AutoApplyPolicy> policies = [];
    private ChartModel? busiest;
    private string? charted;
    private bool making;

    /// <summary>"waiting", "scheduled", "running" or "past"; null: all.</summary>
    [SupplyParameterFromQuery(Name = "state")]
    public string? State { get; set; }

    [Inject]
    private IPlanDesk Plans { get; set; } = null!;

    [Inject]
    private ISettingsDesk Settings { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    private IEnumerable<AutoApplyPolicy> ActivePolicies => policies.Where(p => p.Enabled && Settings.Current().Values.AutoApply);

    private string? StateWord => States.Skip(1).Contains(State) ? State : null;

    private IEnumerable<PlanSummary> Shown => plans.Where(p => StateWord is null || StateOf(p) == StateWord).OrderBy(p => Rank(p.State)).ThenByDescending(p => p.MadeAt);

    private List<NamedCall> Calls => !CanOperate ? [] :
    [
        new("Make a plan now", new ApiCall("POST", "/api/v1/plans", "{}")),
        .. Shown.Where(p => p.State == PlanState.Scheduled).Select(p => new NamedCall($"Undo schedule of plan {Labels.ShortId(p.Id)}", new ApiCall("POST", $"/api/v1/plans/{p.Id}/unschedule"))),
    ];

    private string Answer
    {
        get
        {
            var waiting = plans.Where(p => p is { State: PlanState.Proposed, LeftToPolicy: false }).ToArray();
            var scheduled = plans.Count(p => p.State == PlanState.Scheduled);
            var running = plans.Count(p => p.State == PlanState.Running);
            var first = waiting.Length == 0
                ? "No plan needs approval."
                : $"{Show.Of(waiting.Length, "plan needs", "plans need")} approval{Until(waiting)}.";
            var others = new List<string>();
            if (plans.Count(p => p.LeftToPolicy) is > 0 and var left)
            {
                others.Add($"{left} left to a policy");
            }

            if (scheduled > 0)
            {
                others.Add($"{scheduled} scheduled");
            }

            if (running > 0)
            {
                others.Add($"{running} running");
            }

            return $"{first} {(others.Count == 0 ? "" : $"{Show.Sentence(string.Join(", ", others))}. ")}{Planned}";
        }
    }

    // When the last look was: it follows each forecast.
    private string Planned => !Settings.Current().Values.PlanAfterForecast ? "The planner runs only on request."
        : Queries.Summary() is { ForecastAt: { } at, Now: var now } ? $"The planner runs after each forecast (last: {Zone.Age(at, now)})." : "";

    private string Until(PlanSummary[] waiting) => waiting.Count(p => p.Overdue) is > 0 and var overdue ? $" ({overdue} overdue)"
        : waiting.Min(p => p.UsefulUntil) is { } until && until > Queries.Summary().Now ? $" before {Zone.When(until, Queries.Summary().Now)}" : "";

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        plans = await Plans.ListAsync(cancellation);
        policies = await Plans.PoliciesAsync(cancellation);
        TakeFleet();
        charted = plans.FirstOrDefault(p => p.State == PlanState.Proposed && p is { IsForLoad: true, IsForRisk: false, HotSpots.Count: > 0 } && !IsForPast(p))?.Id;
        busiest = charted is null ? null : PlanCharts.Busiest(Nodes, charted);
    }

    private string StateText(string state) => state switch
    {
        "all" => "All",
        "past" => $"Past {plans.Count(PlanResult.HasRun)}",
        _ => $"{Show.Sentence(state)} {plans.Count(p => StateOf(p) == state)}",
    };

    private void Go(string state) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("state", state == "all" ? null : state));

    private async Task MakeAsync()
    {
        making = true;
        var outcome = await Plans.MakeAsync(UserName, null, Gone);
        making = false;
        await ReloadAsync();
        var isNeeded = plans.All(p => p.Id != outcome.Id || p.State != PlanState.NothingToDo);
        Snackbar.Tell(!outcome.Done ? outcome.Detail : isNeeded ? "Proposed a plan" : "Nothing to do: the page gives the reason", outcome.Done ? Severity.Normal : Severity.Warning);
    }

    private async Task ApproveAsync(PlanSummary plan, DateTimeOffset? at)
    {
        await ApproveDialog.AskAsync(Dialogs, Snackbar, plan.Id, UserName, at);
        await ReloadAsync();
    }

    private async Task RejectAsync(PlanSummary plan)
    {
        await RejectPlan.AskAsync(Dialogs, Snackbar, Plans, plan, null, UserName, Gone);
        await ReloadAsync();
    }

    private async Task UnscheduleAsync(PlanSummary plan)
    {
        var outcome = await Plans.UnscheduleAsync(plan.Id, UserName, Gone);
        Snackbar.Tell(outcome.Done ? $"Plan {Labels.ShortId(plan.Id)} is waiting for approval again" : outcome.Detail, outcome.Done ? Severity.Normal : Severity.Error);
        await ReloadAsync();
    }

    private string StateWords(PlanSummary plan) => plan.State == PlanState.Scheduled && plan.StartAt is { } at ? $"Scheduled {Zone.When(at, Queries.Summary().Now)}" : plan.State.Label();

    // The advice of an older plan names a size that the cluster no longer has.
    private bool IsResizedSince(DateTimeOffset time) => plans.Any(p => p.Resize is not null
        && (p.State == PlanState.Running || (p.State == PlanState.Done && p.MadeAt >= time)));

    private string Decision(PlanSummary plan) => plan.State switch
    {
        PlanState.Running => PlanState.Approved.Label(),
        not PlanState.Proposed => plan.State.Label(),
        _ when plan.LeftToPolicy => "A policy approves its moves when they are due",
        _ when plan.PolicyVerdict.Length == 0 || !plan.IsForLoad || !ActivePolicies.Any() => "Needs approval",
        _ when Queries.Summary().AdviceOnly is not null => "Needs approval",
        _ => $"Needs approval: {Zone.InText(plan.PolicyVerdict, Queries.Summary().Now)}",
    };

    private static bool IsCard(PlanSummary plan) => StateOf(plan) != "past";

    private static string StateOf(PlanSummary plan) => plan.State switch
    {
        PlanState.Proposed => "waiting",
        PlanState.Approved or PlanState.Scheduled => "scheduled",
        PlanState.Running => "running",
        _ => "past",
    };

    private static int Rank(PlanState state) => state switch { PlanState.Proposed => 0, PlanState.Running => 1, PlanState.Approved or PlanState.Scheduled => 2, _ => 3 };

    // The forecast shows nothing of a past overload. Such a plan's reason has its figures.
    private static bool IsForPast(PlanSummary plan) => plan.Findings is [{ Kind: FindingKind.PastOverload }, ..];
}
