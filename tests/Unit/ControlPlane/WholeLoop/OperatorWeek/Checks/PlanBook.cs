using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;

/// <summary>Follows the list of plans. A person's approval is recorded when it is given, and a policy's when the list shows it.</summary>
internal sealed class PlanBook(Week week)
{
    private const string PolicyPrefix = "policy ";

    private readonly OrderedDictionary<string, KnownPlan> plans = [];

    /// <summary>Oldest first.</summary>
    public IEnumerable<KnownPlan> All => plans.Values;

    public IEnumerable<KnownPlan> Going => All.Where(plan => plan.IsGoing);

    /// <summary>A plan has changed its state or ended a move since the end of the previous poll.</summary>
    public bool HasNews { get; private set; }

    public KnownPlan? Find(string? prefix) =>
        string.IsNullOrEmpty(prefix) ? null : All.FirstOrDefault(plan => plan.Id.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>The moves that fill or drain servers have the approval of their resize.</summary>
    public Approval? ApprovalOf(KnownPlan plan) => (Find(plan.Summary.PartOf) ?? plan).Approval;

    public Approval NewApproval(PlanSummary plan) => new(
        week.Now, plan.Kind, plan.Resize?.Moves ?? (plan.Moves + plan.Transfers + plan.Replacements), week.Rules.Mode == Mode.Watching);

    public async Task ReadAsync()
    {
        foreach (var summary in (await week.Plane.Plans.ListAsync(default)).Reverse().Where(plan => plan.State != PlanState.NothingToDo))
        {
            var before = plans.GetValueOrDefault(summary.Id)?.Summary;
            plans.TryAdd(summary.Id, new KnownPlan(summary));
            var plan = plans[summary.Id];
            plan.Summary = summary;
            plan.WasGoing |= plan.IsGoing;
            HasNews |= (before?.State, before?.MovesDone) != (summary.State, summary.MovesDone);
            if (before?.State != summary.State)
            {
                Tell(plan, isNew: before is null);
            }

            if (plan.IsGoing && summary.DecidedBy?.StartsWith(PolicyPrefix, StringComparison.Ordinal) == true)
            {
                await NotePolicyAsync(plan, summary.DecidedBy[PolicyPrefix.Length..]);
            }
        }

        // Plans that go on together may take each other's segments.
        if (Going.Count() > 1)
        {
            Disturb();
        }
    }

    public void Disturb()
    {
        foreach (var plan in All)
        {
            plan.IsUndisturbed = false;
        }
    }

    /// <summary>Ends a poll, after its checks.</summary>
    public void Settle()
    {
        HasNews = false;
        foreach (var plan in All)
        {
            plan.WasGoing = plan.IsGoing;
            plan.Approval = plan.Summary.State == PlanState.Proposed ? null : plan.Approval;
        }
    }

    private void Tell(KnownPlan plan, bool isNew)
    {
        var summary = plan.Summary;
        var size = isNew ? $": {summary.Moves} moves, {summary.Transfers} transfers, {summary.Replacements} replicas" : "";
        var by = plan.IsGoing ? $", decided by {summary.DecidedBy}" : "";
        week.Story.Tell($"  {plan.Name} is {summary.State}{by}{size}{(summary.Drift is null ? "" : $": {summary.Drift}")}");
    }

    private async Task NotePolicyAsync(KnownPlan plan, string policy)
    {
        // A policy may approve advice again before the list has shown the lapse.
        var isRenewed = plan.Approval is { IsAdvice: true } advice && (await week.Plane.Plans.FindAsync(plan.Id, default))!.Log
            .Any(entry => entry.By == PolicyPrefix + policy && entry.At > advice.At);
        if (plan.Approval?.Policy != policy || isRenewed)
        {
            plan.Approval = NewApproval(plan.Summary) with { Policy = policy, Binding = WindowBinding.Unknown };
            plan.ApprovedUnder = null;
        }
    }
}
