using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Steering;

/// <summary>
/// Plans for the next five minutes, of nothing but transfers of leadership. The <see cref="Planner"/> looks hours ahead, acts on what is likely, and counts a copy as done once it is
/// planned. That leaves the minutes in which load strays from its forecast, and those in which the copy still runs. A transfer takes a moment and copies nothing, so it can be made for
/// those, and for load that will probably not come.
/// </summary>
internal static class SteeringPlanner
{
    /// <summary>Kind of its plans.</summary>
    public const string Kind = "steering";

    /// <summary>Whether some node may leave its comfort zone in the next minutes. Cheap beside a plan.</summary>
    public static bool IsAnyoneAtRisk(ScoreBoard board) => RisksOf(board)?.AtRisk().Any() == true;

    /// <summary>The plan; null where nobody is at risk, or no transfer helps. No node is taken over its limit by it. The same input gives the same result.</summary>
    public static PlanningResult? Run(PlanningInput input, PlanningOptions options)
    {
        if (input.LeadersStay || RisksOf(input.Scores) is not { } after)
        {
            return null;
        }

        var rules = new SteeringRules(input, options, after);
        var search = new SteeringSearch(after, rules, options);
        if (search.Run() is not { Count: > 0 } picked)
        {
            return null;
        }

        var (board, before) = (input.Scores, RisksOf(input.Scores)!);
        var wording = new SteeringWording(board, before, after, picked);
        var transfers = wording.Transfers();
        var conditions = new PlanPreconditions([.. transfers.Select(t => t.Shard).Order()], [.. transfers.SelectMany(t => new[] { t.From, t.To }).Distinct().Order()], options.ForecastTolerance, []);
        var plan = new Plan(Kind, input.Now, board.Map.Epoch, wording.Reason(), [], conditions, transfers);
        double Ratio(NodeRisks risks, int node) => board.Members[node].Member.Capacity.CpuMillicores > 0 ? board.ComfortZone * risks.Expected(node) : double.NaN;
        NodeRatioEffect[] nodes = [.. board.Members.Select((m, n) => new NodeRatioEffect(m.Member.Id, Ratio(before, n), Ratio(after, n)))];
        return new PlanningResult(plan, board.Reactive, Figures(input, nodes, picked), [], nodes)
        {
            Reason = plan.Reason,
            Basis = new PlanBasis(Nowcast.Span, board.Nowcast?.IsForecast != true),
            Evaluations = search.Evaluations,
            TransferRefusals = [.. wording.Refusals(rules).Take(options.MaxRefusals)],
        };
    }

    private static NodeRisks? RisksOf(ScoreBoard board) => board.Nowcast is { } nowcast ? new NodeRisks(nowcast, board.Map, board.Members, board.ComfortZone) : null;

    // By what is expected: a plan that only keeps a distance claims no minutes.
    private static PlanFigures Figures(PlanningInput input, NodeRatioEffect[] nodes, IReadOnlyList<PickedTransfer> picked)
    {
        var judged = Array.FindAll(nodes, n => n.Before > 0);
        double Balance(Func<NodeRatioEffect, double> use) => judged.Max(use) / judged.Average(use);
        double Minutes(Func<NodeRatioEffect, double> use) => nodes.Any(n => use(n) > input.Scores.ComfortZone) ? Nowcast.Span.TotalMinutes : 0;
        return new PlanFigures(
            0, 0, Balance(n => n.Before), Balance(n => n.After), Minutes(n => n.Before), Minutes(n => n.After), Minutes(n => n.Before) - Minutes(n => n.After), picked.Average(t => input.Scores.Nodes[t.From].Confidence),
            null, input.Now, input.Now);
    }
}
