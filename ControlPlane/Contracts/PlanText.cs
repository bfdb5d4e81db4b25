using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Writes the reasons of a plan and its actions from its findings: the problem, then what the plan makes of it.</summary>
internal static class PlanText
{
    private const string CannotCarry = " The cluster cannot carry this load.";

    public static string Of(PlanEviction eviction) => eviction.EvictedKeys > 0
        ? $"{eviction.Name} evicted {Show.Of(eviction.EvictedKeys, "key")} while it took about {Show.Bytes(eviction.MovedBytes)}."
        : $"{eviction.Name} is a full cache. It takes about {Show.Bytes(eviction.MovedBytes)}, and may evict up to "
            + $"{Show.Bytes(eviction.AtMostBytes)} for that.";

    public static string Of(Withdrawal why) => why switch
    {
        Withdrawal.Overtaken => "the overload began before its start",
        Withdrawal.GivesWay => RebalancePlanner.GivesWay,
        Withdrawal.NoLongerPossible => "it is no longer possible within the limits and constraints",
        _ => "its benefit has become too small",
    };

    public static string StillWaiting(string plan, bool isLowPriority) => isLowPriority
        ? $"No hot spot needs a plan. Low-priority plan {plan[..4]} is still awaiting approval."
        : $"Plan {plan[..4]} is still awaiting approval, and a new plan would not be clearly better.";

    public static string Observing(string node) => $"Node {node} is overloaded. The planner is waiting for further measurements.";

    /// <summary>The result with its headline and reasons. The reasons are part of a plan's hash, so this precedes storing it.</summary>
    /// <param name="headline">Replaces the first sentence, for a plan that an operator has edited.</param>
    /// <param name="countsOpenMoves">The planner took moves as done whose overload other pages still show.</param>
    public static PlanningResult Write(
        PlanningResult result, DateTimeOffset now, string? headline = null, ClusterTerms? terms = null, bool countsOpenMoves = false)
    {
        terms ??= ClusterTerms.OwnNodes;
        if (result.Plan is not { } plan)
        {
            var (verdict, detail) = WithoutPlan(result, now, terms, countsOpenMoves);
            return result with { Headline = verdict, Reason = $"{verdict} {detail}".TrimEnd() };
        }

        var main = result.Findings is [var first, ..] && first.After < first.Before ? first : null;
        var isProblem = headline is null && main is not null;
        headline ??= main is null ? "This plan relieves no overload." : FindingText.Problem(main, now, terms);
        var reason = $"{headline} {Effect(result, plan, main, isProblem || main is null ? "it" : FindingText.Subject(main, terms), terms)}"
            + (result.Shortage is not null && result.Nodes.Any(node => node.After > 1) ? CannotCarry : "")
            + (isProblem ? MainCause(main!, now, terms, withRemedy: main!.After > main.Limit) : "")
            + string.Concat(result.Findings.Skip(1).Where(f => f.Recurrence is not null)
                .Select(f => $" {FindingText.Problem(f, now, terms)}"))
            + (countsOpenMoves && main?.Recurrence is not null ? " These figures count the approved moves as done." : "");
        var worded = new Plan(
            plan.Kind, plan.MadeAt, plan.Epoch, reason,
            [.. plan.Moves.Select(m => m with { Reason = Cause(result.Causes[m.Number - 1], terms) + KeysOf(m, terms) })],
            plan.Preconditions, [.. plan.Transfers.Select(t => t with { Reason = Cause(result.Causes[t.Number - 1], terms) })]);
        return result with { Plan = worded, Headline = headline, Reason = reason };
    }

    private static string Effect(PlanningResult result, Plan plan, PlanFinding? main, string subject, ClusterTerms terms)
    {
        var copied = plan.Moves.Length == 0 ? "no data copied" : Words.Bytes(result.Figures.Bytes);
        var (work, s) = ($"{Words.Actions(plan)}{NamesOf(plan, terms)} ({copied})", plan.ActionCount == 1 ? "s" : "");
        if (main is null)
        {
            return $"It has {work}{Remainder(result.Findings, null, terms)}.";
        }

        var what = main.Kind switch
        {
            FindingKind.Imbalance => "the busiest node",
            FindingKind.SplitGroups => "the cross-shard accesses",
            FindingKind.Risk => subject == "it" ? "that bound" : $"the upper bound of {subject}",
            FindingKind.PastOverload => subject == "it" ? "that peak" : $"the past peak of {subject}",
            _ when main.FullAt is not null => $"the peak memory use of {main.Subject}",
            _ => subject,
        };
        var others = result.Findings.Where(f => f != main && IsOverload(f) && f.Before > f.Limit && f.After <= f.Limit)
            .Select(f => FindingText.Subject(f, terms)).Except([FindingText.Subject(main, terms)]).ToList();
        var also = others.Count switch
        {
            0 => "",
            <= 2 => $", and also relieve{s} {string.Join(" and ", others)}",
            _ => $", and also relieve{s} {others[0]} and {others.Count - 1} others",
        };
        return $"{work} lower{s} {what} to {FindingText.Value(main, main.After, terms)}{also}{Remainder(result.Findings, main, terms)}.";
    }

    // What the plan makes worse comes before what it cannot mend, and a node before a shard.
    private static string Remainder(IReadOnlyList<PlanFinding> findings, PlanFinding? main, ClusterTerms terms)
    {
        var left = findings.Where(f => f != main && IsOverload(f) && f.After > f.Limit)
            .MaxBy(f => (f.After > f.Before, f.SubjectKind == SubjectKind.Node, f.After / f.Limit));
        if (left is null && findings.Skip(1).FirstOrDefault(f => f is { Kind: FindingKind.PastOverload, Recurrence: null }) is { } past)
        {
            return $"; {FindingText.Subject(past, terms)} would have peaked at {FindingText.Load(past, past.After, terms)}";
        }

        if (!(left?.After > left?.Before) && findings.FirstOrDefault(f => f.Kind == FindingKind.HotSegment) is { } hot)
        {
            return $"; {FindingText.Subject(hot, terms)} alone needs {FindingText.Load(hot, hot.Before, terms)}, and no move can split it";
        }

        return left is null ? ""
            : $"; {FindingText.Subject(left, terms)} {(left.After > left.Before ? "rises to" : "stays at")} "
                + $"{FindingText.Load(left, left.After, terms)}";
    }

    // The verdict has no figures, so that repeated results are recognisably the same.
    private static (string Verdict, string Detail) WithoutPlan(
        PlanningResult result, DateTimeOffset now, ClusterTerms terms, bool countsOpenMoves)
    {
        var calm = result.Reactive is null ? "No overload is predicted." : "No limit is exceeded.";
        calm = countsOpenMoves ? "No overload remains once the approved moves are done." : calm;
        if (result.Findings is not [var main, ..])
        {
            return (calm, "");
        }

        if (result.NoPlan is NoPlan.NoOverload or null)
        {
            var kind = main.SubjectKind == SubjectKind.Node ? "node" : "shard";
            return (calm, $"The busiest {kind}, {FindingText.Subject(main, terms)}, {FindingText.Reaches(main, now, terms)}.");
        }

        var problem = FindingText.Problem(main, now, terms);
        if (main.Kind == FindingKind.Risk)
        {
            return (calm, $"{problem} No plan pays for that risk.");
        }

        if (result.NoPlan == NoPlan.Unlikely)
        {
            return main.Basis == FindingBasis.Measured
                ? ("The overload is too slight to justify a migration.", problem)
                : ("The predicted overload is too slight for a migration.", problem);
        }

        problem += MainCause(main, now, terms, withRemedy: true);
        if (main.Resource != FindingResource.Memory && ServerOf(main, terms) is { Split: LoadSplit.Guess or LoadSplit.Learning } server)
        {
            var next = server.Split == LoadSplit.Guess ? "open a MONITOR window first" : "a few more polls have to show who pipelines";
            return ($"The load of the slots of {server.Node} is unknown: {next}.", problem);
        }

        // A hot segment follows the overload that it belongs to.
        if (result.Findings is [_, { Kind: FindingKind.HotSegment } hot, ..])
        {
            var name = Show.Sentence(FindingText.Subject(hot, terms));
            return ($"{name} is too hot, and no move can split it: spread its keys or cache them.", problem);
        }

        var remedy = ServerOf(main, terms)?.IsMostlyKeyless == true ? ""
            : result.Shortage is { } size ? $": add a {(size.HasPrimaries ? "primary" : "node")}"
            : result.HasFullCaches ? ": full caches take slots only with --allow-eviction" : "";
        if (result.IsBackingOff)
        {
            return ($"The planner backs off until the overload of {FindingText.Subject(main, terms)} has outlasted the previous one, "
                + "which ended soon after its moves.", problem);
        }

        if (result.NoPlan == NoPlan.Unpaid)
        {
            return ($"A plan for {FindingText.Subject(main, terms)} costs more than it would have saved so far{remedy}.", problem);
        }

        return (result.NoPlan == NoPlan.NoMoveHelps ? $"No move helps {FindingText.Subject(main, terms)}{remedy}."
            : $"No plan lowers the peak of {FindingText.Subject(main, terms)} enough to be worth it{remedy}.", problem);
    }

    private static ServerExplanation? ServerOf(PlanFinding finding, ClusterTerms terms) =>
        terms.HasPrimaries ? terms.Explain(FindingText.Subject(finding, terms)) : null;

    // What a server does now says nothing about an overload that is hours away.
    private static string MainCause(PlanFinding finding, DateTimeOffset now, ClusterTerms terms, bool withRemedy) =>
        finding is { Resource: FindingResource.Cpu, Kind: FindingKind.Overload or FindingKind.Saturation } && finding.At <= now
            ? HeatText.MainCause(ServerOf(finding, terms), withRemedy) : "";

    private static string NamesOf(Plan plan, ClusterTerms terms) =>
        terms.NamesOf(plan.Moves.OrderByDescending(move => move.PeakMillicores).Select(move => move.Segment), 2) is { } names
            ? $" of {names}" : "";

    private static string KeysOf(Move move, ClusterTerms terms) =>
        terms.NameOf(move.Segment.Value) is null ? "" : $" Keys: {terms.Keys(move.Segment.Value)}.";

    private static string Cause(ActionCause cause, ClusterTerms terms)
    {
        var (source, target) = (cause.Source, cause.Target);
        var use = source.Resource == FindingResource.Cpu ? "load" : $"{FindingText.Of(source.Resource)} use";
        var why = cause.MakesRoomFor is { } other ? $"Makes room for action {other}"
            : $"{Words.Percent(cause.Share)} of {FindingText.Subject(source, terms)}'s peak {use}";
        var bound = cause.Constraint is { } name ? $" Constraint “{name}” keeps it with {terms.Say("other segments")}." : "";
        return $"{why}; {FindingText.Subject(target, terms)} then peaks at {FindingText.Value(target, target.After, terms)}.{bound}"
            + TargetText.Of(cause.Choice);
    }

    private static bool IsOverload(PlanFinding finding) => finding.Kind is FindingKind.Overload or FindingKind.Saturation;
}
