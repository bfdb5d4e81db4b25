using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Solver;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Balancing;

/// <param name="Planned">Null if nothing moves. Its plan has no reasons yet.</param>
internal sealed record BalanceResult(Balance Balance, PlanningResult? Planned);

/// <summary>Evens out the measured use of CPU and memory, and overloads nothing now or in the outlook.</summary>
internal sealed class BalancePlanner
{
    public const string Kind = "balance";

    // Far within the tolerance, so that the errors of the measurements bring no second plan.
    private const double Aim = 0.02;

    // The share of some uneven resource's harm that a plan has to remove.
    private const double LeastGain = 0.2;

    // The columns of the demand. Those of the outlook follow.
    private const int Cpu = 0, Memory = 1;

    private readonly PlanningInput input;
    private readonly PlanningOptions options;
    private readonly IReadOnlyList<BalancedResource> by;
    private readonly HashSet<NodeId> leftOut;
    private readonly bool knowsCpu;
    private readonly FairShares?[] shares;
    private readonly ClusterModel model;
    private readonly Demand[] columns;

    public BalancePlanner(PlanningInput input, PlanningOptions options, IReadOnlyList<BalancedResource> by)
    {
        this.input = input;
        this.options = options;
        this.by = by;
        leftOut = FairShares.LeftOut(input.Excluded, input.Constraints);
        knowsCpu = FairShares.KnowsCpu(input.Scores, leftOut);
        shares = [FairShares.OfCpu(input.Scores, leftOut), FairShares.OfMemory(input.Scores, leftOut)];
        model = new ClusterModel(input with { Scores = input.Scores.Likely() });
        double[] used = [.. model.Members.Select(FairShares.UsedMemory)];
        var cpu = Demand.PresentCpu(model, SteadyLoad.Of(input.Scores));
        columns = [cpu, Demand.PresentMemory(model, used, MemoryPerByte(used)), .. Demand.Outlook(model)];
    }

    public BalanceResult Run()
    {
        Goal[] goals = [.. by.Select(ColumnOf).Where(column => shares[column] is not null)
            .Select(column => new Goal(column, shares[column]!.Targets, Aim))];
        var uneven = Array.FindAll(goals, goal => shares[goal.Column]!.Skew() > Skew.Tolerance);
        var before = new ClusterPlacement(model, columns);
        if (uneven.Length == 0)
        {
            return Report(before, before, new Dictionary<int, string>());
        }

        var after = new ClusterPlacement(model, columns);
        var search = new GreedySearch(after, goals, options);
        search.Run();
        var isWorthIt = Array.Exists(uneven, goal => HarmOf(goal, after) <= (1 - LeastGain) * HarmOf(goal, before));
        return Report(before, isWorthIt ? after : before, search.Obstacles);
    }

    /// <summary>What some actions of an earlier plan would do now.</summary>
    public BalanceResult Evaluate(IEnumerable<Move> moves, IEnumerable<LeaderTransfer> transfers)
    {
        var after = new ClusterPlacement(model, columns);
        Evaluation.Of(input).With(moves, transfers).Changes.ForEach(after.Apply);
        return Report(new ClusterPlacement(model, columns), after, obstacles: null);
    }

    private static int ColumnOf(BalancedResource resource) => resource == BalancedResource.Cpu ? Cpu : Memory;

    private static double HarmOf(Goal goal, ClusterPlacement placement) =>
        goal.Targets.Select((_, node) => goal.Harm(node, placement.NodeLoad(goal.Column, node))).Sum();

    // The slope between the emptiest and the fullest server leaves out what each uses anyway. Alike servers show no slope.
    private double MemoryPerByte(double[] used)
    {
        var held = Demand.HeldBytes(model);
        var peers = Peers().OrderBy(node => held[node]).ToList();
        if (peers.Count == 0 || held[peers[^1]] <= 0)
        {
            return 1;
        }

        var emptiest = peers[0];
        var fullest = peers[^1];
        var withOverhead = used[fullest] / held[fullest];
        if (held[fullest] < 1.25 * held[emptiest])
        {
            return withOverhead;
        }

        return Math.Clamp((used[fullest] - used[emptiest]) / (held[fullest] - held[emptiest]), withOverhead / 2, withOverhead);
    }

    private IEnumerable<int> Peers() =>
        Enumerable.Range(0, model.Members.Count).Where(node => FairShares.TakesPart(model.Members[node], leftOut));

    private FairShares? SharesIn(ClusterPlacement placement, int column) => shares[column] is { } known
        ? known with { Used = [.. known.Used.Select((_, node) => placement.NodeLoad(column, node))] }
        : null;

    /// <param name="obstacles">Null if no search chose the changes.</param>
    private BalanceResult Report(ClusterPlacement before, ClusterPlacement after, IReadOnlyDictionary<int, string>? obstacles)
    {
        FairShares?[] reached = [SharesIn(after, Cpu), SharesIn(after, Memory)];
        bool StaysUneven(int node) => by.Any(resource => reached[ColumnOf(resource)]?.Distance(node) > Skew.Tolerance);
        var servers = Peers().Select(node => ServerOf(node, before, after) with
        {
            Obstacle = obstacles is not null && StaysUneven(node)
                ? obstacles.GetValueOrDefault(node, "no further move brings it closer to the mean")
                : null,
        });
        var balance = new Balance(
            by, new Skew(shares[Cpu]?.Skew(), shares[Memory]?.Skew()), new Skew(reached[Cpu]?.Skew(), reached[Memory]?.Skew()),
            [.. servers.OrderBy(server => server.Name, StringComparer.Ordinal)]);
        return new BalanceResult(balance, after.Changes.IsEmpty ? null : PlanOf(after));
    }

    private ServerBalance ServerOf(int node, ClusterPlacement before, ClusterPlacement after)
    {
        var member = model.Members[node];
        var capacity = member.Member.Capacity.CpuMillicores;
        double? CpuIn(ClusterPlacement placement) => capacity > 0 && knowsCpu ? placement.NodeLoad(Cpu, node) / capacity : null;
        long MemoryIn(ClusterPlacement placement) => (long)Math.Round(Math.Max(0, placement.NodeLoad(Memory, node)));

        return new ServerBalance(
            member.Member.Id, member.Member.Name, CpuIn(before), CpuIn(after), MemoryIn(before), MemoryIn(after),
            FairShares.MemoryLimit(member));
    }

    // The moves keep the order of the search. The plan promises no peak, and its start is the approver's choice.
    private PlanningResult PlanOf(ClusterPlacement placement)
    {
        var after = Evaluation.Of(input).With(placement.Changes);
        var result = new PlanReport(after, model.Field.StepCount, options).WithPlan(Kind, Schedule.At(after, input.Now), findings: []);
        var reported = result.Plan!.Moves.ToDictionary(move => (int)move.Segment.Value);
        var moves = placement.Changes.Where(change => !change.IsTransfer)
            .Select((change, i) => reported[change.Item] with { Number = i + 1, StartAt = null });
        var plan = new Plan(
            Kind, input.Now, model.Map.Epoch, "", [.. moves], result.Plan.Preconditions with { ShardPeaks = [] }, result.Plan.Transfers);
        return result with { Plan = plan, Causes = [], Figures = result.Figures with { SuggestedStart = null } };
    }
}
