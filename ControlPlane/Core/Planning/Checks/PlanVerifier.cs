using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Checks;

/// <summary>Checks a planner's result from scratch: it adds up all loads anew and shares no code with the search.</summary>
internal static class PlanVerifier
{
    /// <summary>Every property that does not hold, in words; empty when the result is sound.</summary>
    public static IReadOnlyList<string> Violations(PlanningInput input, PlanningResult result, PlanningOptions options)
    {
        var found = new List<string>();
        if (result.Plan is not { } plan)
        {
            if (result.Figures.Moves != 0 || Math.Abs(result.Figures.GainMinutes) > 1e-9)
            {
                found.Add("there is no plan, yet the figures show one");
            }

            return found;
        }

        found.AddRange(BrokenRules(input, plan, result.Basis, options));
        found.AddRange(LoadVerifier.Violations(input.For(result.Basis), result, plan));
        return found;
    }

    /// <summary>Every rule that a plan breaks, in words: of the map, of what is under way, rests, is pinned, excluded or frozen, of limits and memory. Cheap: no loads are added up.</summary>
    public static IReadOnlyList<string> BrokenRules(PlanningInput input, Plan plan, PlanBasis basis, PlanningOptions options)
    {
        var found = new List<string>();
        CheckMoves(input.For(basis), plan, options, basis.IsDrain, found);
        if (!basis.IsDrain && plan.Kind != BalancePlanner.Kind)
        {
            // The others rest on no shard's peak.
            CheckHash(plan, found);
        }

        return found;
    }

    /// <summary>The result, or one without a plan and with the reason where its plan breaks a rule: what a fault of the search brings is never offered to anybody.</summary>
    public static PlanningResult WithoutBrokenPlan(PlanningInput input, PlanningResult result, PlanningOptions options)
    {
        if (result.Plan is not { } plan || BrokenRules(input, plan, result.Basis, options) is not [var first, ..] broken)
        {
            return result;
        }

        var figures = result.Figures;
        return result with
        {
            Plan = null,
            Headline = "Discarded an invalid plan.",
            Reason = $"Discarded an invalid plan. It had {Words.Actions(plan)} and failed {broken.Count} of the safety checks, first: {first}. This is a bug in the planner; please report it.",
            Figures = figures with
            {
                Moves = 0, Bytes = 0, BalanceAfter = figures.BalanceBefore, MinutesOverAfter = figures.MinutesOverBefore,
                LatestStart = null, SuggestedStart = null, GainMinutes = 0,
            },
            Shards = [.. result.Shards.Select(s => s with { AfterMillicores = s.BeforeMillicores })],
            Nodes = [.. result.Nodes.Select(n => n with { After = n.Before })],
        };
    }

    private static void CheckMoves(PlanningInput input, Plan plan, PlanningOptions options, bool isDrain, List<string> found)
    {
        var map = input.Scores.Map;
        var alive = input.Scores.Members.Where(m => m.Alive).Select(m => m.Member.Id).ToHashSet();
        CheckTransfers(input, plan, alive, options, found);

        // A drain has to move everything, also to fewer zones, and starts at once.
        var isBalance = plan.Kind == BalancePlanner.Kind;
        var maxMoves = isBalance ? int.MaxValue : options.MaxMoves;
        if (plan.ActionCount == 0 || (!isDrain && (plan.ActionCount > maxMoves || plan.Moves.Sum(m => m.Bytes) > options.MaxBytes)))
        {
            found.Add($"{plan.Moves.Length} moves of {plan.Moves.Sum(m => m.Bytes)} bytes are outside the limits");
        }

        if (plan.Moves.Select(m => m.Segment).Distinct().Count() != plan.Moves.Length)
        {
            found.Add("a segment moves twice");
        }

        var zones = map.Shards.Zip(Placement.Zones(map, input.Scores.Members)).ToDictionary(z => z.First.Id, z => z.Second);
        CheckApart(input, plan, found);
        CheckTogether(input, plan, found);
        CheckMemory(input, plan, isDrain, found);
        for (var i = 0; i < plan.Moves.Length; i++)
        {
            var move = plan.Moves[i];
            void Require(bool holds, string what)
            {
                if (!holds)
                {
                    found.Add($"move {move.Number} of segment {move.Segment}: {what}");
                }
            }

            Require(move.Number == i + 1, "out of order");
            Require(map.OwnerOf(move.Segment) == move.From, "the source does not own it");
            Require(move.To != move.From && map.Find(move.To) is not null, "the target is not another shard of the map");
            Require(move.Bytes == input.SegmentBytes[move.Segment.Value], "wrong size");
            Require(!string.IsNullOrWhiteSpace(move.Reason), "no reason");
            Require(move.StartAt is null == (input.Scores.Reactive is not null || isDrain || isBalance), "only forecast-based moves have a start time");
            Require(move.StartAt is null || (move.StartAt >= input.Now && (i == 0 || move.StartAt >= plan.Moves[i - 1].StartAt)), "it starts in the past or before the previous move");
            Require(move.StartAt is null || move.StartAt == input.Now || !input.Frozen.Any(f => f.Start <= move.StartAt && move.StartAt < f.End), "it starts in a freeze window");
            Require(!input.Pinned.Contains(move.Segment), "pinned");
            Require(!input.Constraints.Any(c => c.Kind == ConstraintKind.Pin && c.Segments.Contains(move.Segment)), "pinned by a constraint");
            Require(input.Only?.Contains(move.Segment) != false, "not among the selected segments");
            Require(input.UnderWay.All(m => m.Segment != move.Segment), "already migrating");
            var target = map.Find(move.To)?.Replicas ?? [];
            Require(target.Count(alive.Contains) * 2 > target.Length, "the target has no quorum");
            Require(!target.Any(input.Excluded.Contains), "the target is excluded");
            Require(isDrain || zones.GetValueOrDefault(move.To) >= zones.GetValueOrDefault(move.From), "the target is in fewer zones");
            Require(!input.Constraints.Any(c => c.Kind == ConstraintKind.Exclude && target.Any(c.Nodes.Contains)), "the target is excluded by a constraint");
            foreach (var past in input.Past.Where(p => p.Segment == move.Segment))
            {
                var minutes = (input.Now - past.EndedAt).TotalMinutes;
                Require(minutes >= options.CoolDownMinutes || (input.IsUrgent && !past.WasCancelled), "in cooldown");
                Require(past.From != move.To || past.WasCancelled || minutes >= options.ReturnCoolDownMinutes, "it returns to a shard that it left recently");
            }
        }
    }

    // Who is moved to a shard finds nobody there that it is to be apart from, when all is done.
    private static void CheckApart(PlanningInput input, Plan plan, List<string> found)
    {
        var owners = input.Scores.Map.Owners.ToArray();
        foreach (var (segment, to) in input.UnderWay.Select(m => (m.Segment, m.To)).Concat(plan.Moves.Select(m => (m.Segment, m.To))))
        {
            owners[segment.Value] = to;
        }

        foreach (var constraint in input.Constraints.Where(c => c.Kind == ConstraintKind.Apart))
        {
            found.AddRange(plan.Moves.Where(m => constraint.Segments.Contains(m.Segment)
                && constraint.Segments.Any(o => o != m.Segment && o.Value < owners.Length && owners[o.Value] == m.To)).Select(m => $"move {m.Number} of segment {m.Segment}: breaks an apart constraint"));
        }
    }

    // What was in one shard is in one shard when all is done, and goes there at one time.
    private static void CheckTogether(PlanningInput input, Plan plan, List<string> found)
    {
        var before = input.Scores.Map.Owners.ToArray();
        foreach (var move in input.UnderWay)
        {
            before[move.Segment.Value] = move.To;
        }

        foreach (var constraint in input.Constraints.Where(c => c.Kind == ConstraintKind.Together))
        {
            foreach (var move in plan.Moves.Where(m => constraint.Segments.Contains(m.Segment)))
            {
                found.AddRange(constraint.Segments.Where(o => o.Value < before.Length && o != move.Segment && before[o.Value] == move.From && !plan.Moves.Any(m => m.Segment == o && m.To == move.To && m.StartAt == move.StartAt))
                    .Select(o => $"move {move.Number} of segment {move.Segment}: separated from segment {o} despite a constraint"));
            }
        }
    }

    // Whoever takes something on has room for all that comes: by the plan, and by what is under way.
    private static void CheckMemory(PlanningInput input, Plan plan, bool isDrain, List<string> found)
    {
        for (var i = 0; i < input.Scores.Members.Count; i++)
        {
            var (member, room) = (input.Scores.Members[i].Member, input.Scores.Nodes[i].MemoryHeadroomBytes);
            bool Holds(ShardId shard) => input.Scores.Map.Find(shard)?.Replicas.Contains(member.Id) == true;
            var planned = plan.Moves.Where(m => Holds(m.To) && !(isDrain && Holds(m.From))).Sum(m => m.Bytes);
            var coming = planned + input.UnderWay.Where(m => !m.HasArrived && Holds(m.To)).DistinctBy(m => m.Segment).Sum(m => input.SegmentBytes[m.Segment.Value]);
            if (planned > 0 && coming - PlanPreconditionCheck.Freed(plan, input.Scores.Map, input.Scores.Members[i]) > room)
            {
                found.Add($"{member.Name} has room for {room:0} bytes and gets {coming}");
            }
        }
    }

    private static void CheckTransfers(PlanningInput input, Plan plan, HashSet<NodeId> alive, PlanningOptions options, List<string> found)
    {
        if (plan.Transfers.Select(t => t.Shard).Distinct().Count() != plan.Transfers.Length)
        {
            found.Add("a shard has two leader transfers");
        }

        for (var i = 0; i < plan.Transfers.Length; i++)
        {
            var transfer = plan.Transfers[i];
            var shard = input.Scores.Map.Find(transfer.Shard);
            bool holds = transfer.Number == plan.Moves.Length + i + 1 && shard is not null && shard.PreferredLeader == transfer.From && transfer.From != transfer.To
                && shard.Replicas.Contains(transfer.To) && alive.Contains(transfer.From) && alive.Contains(transfer.To) && !input.Excluded.Contains(transfer.To)
                && !input.Constraints.Any(c => c.Kind == ConstraintKind.Exclude && c.Nodes.Contains(transfer.To))
                && !input.ReplicasChanging.Contains(transfer.Shard) && !input.LeadersStay && input.Only is null && !string.IsNullOrWhiteSpace(transfer.Reason)
                && input.TransfersUnderWay.All(t => t.Shard != transfer.Shard) && plan.Preconditions.MembersUsed.Contains(transfer.To) && plan.Preconditions.ShardsUsed.Contains(transfer.Shard);
            holds &= transfer.StartAt is null || (transfer.StartAt > input.Now && input.Scores.Reactive is null && plan.Moves.All(m => m.StartAt >= transfer.StartAt));
            holds &= input.PastTransfers.Where(p => p.Shard == transfer.Shard).All(p => (input.Now - p.EndedAt).TotalMinutes >= RestAfter(p, transfer));
            if (!holds)
            {
                found.Add($"transfer {transfer.Number} of {transfer.Shard} to {transfer.To} is not allowed");
            }
        }

        double RestAfter(PastTransfer past, LeaderTransfer next) => plan.Kind == SteeringPlanner.Kind ? options.SteeringRestMinutes
            : past.Cause == TransferCause.Steering ? 0
            : Math.Max(options.CoolDownMinutes, past.From == next.To ? options.ReturnTransferMinutes : 0);
    }

    private static void CheckHash(Plan plan, List<string> found)
    {
        var again = new Plan(plan.Kind, plan.MadeAt, plan.Epoch, plan.Reason, plan.Moves, plan.Preconditions, plan.Transfers);
        if (again.Hash != plan.Hash)
        {
            found.Add("the same plan has another hash");
        }

        if (plan.Preconditions.ShardPeaks.Length != plan.Preconditions.ShardsUsed.Length
            || plan.Moves.Any(m => !plan.Preconditions.ShardsUsed.Contains(m.From) || !plan.Preconditions.ShardsUsed.Contains(m.To)))
        {
            found.Add("the preconditions do not name every shard that is used");
        }
    }
}
