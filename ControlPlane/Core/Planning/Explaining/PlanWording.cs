using System.Collections.Immutable;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Explaining;

/// <summary>Every move and every non-move in plain words with figures.</summary>
internal sealed class PlanWording
{
    /// <summary>Segments explained per shard or node that is over its limit: those that weigh most there.</summary>
    private const int ExplainedPerLimited = 8;

    /// <summary>Targets looked at for a refusal: the emptiest.</summary>
    private const int ExplainedTargets = 64;

    private readonly PlanningInput input;
    private readonly PlanningOptions options;
    private readonly PlanSearch search;
    private readonly Layout layout;
    private readonly LoadField field;

    public PlanWording(PlanningInput input, PlanningOptions options, PlanSearch search)
    {
        this.input = input;
        this.options = options;
        this.search = search;
        layout = search.Layout;
        field = input.Scores.Field;
    }

    /// <summary>Why moves that would help are not made, where all of them together do too little; else null.</summary>
    public string? TooLittle { get; init; }

    /// <summary>The segments that the plan was asked for; null: all. They are not those of the input where some are kept together.</summary>
    public IReadOnlySet<SegmentId>? Asked { get; init; }

    /// <summary>Why there is no plan.</summary>
    public string NothingToDo()
    {
        var nothing = Asked is null ? "Nothing to do" : $"Nothing to do for {(Asked.Count == 1 ? $"segment {Asked.First()}" : $"these {Asked.Count} segments")}";
        var over = layout.All.Where(l => l.Triggered && IsAsked(l)).OrderBy(HotSpotReason.FirstOver).ToArray();
        if (over.Length > 0)
        {
            var why = Refusals(namesKeys: false).Select(r => $"segment {r.Segment}: {r.Reason}").FirstOrDefault() ?? search.StoppedBy ?? "none of its segments has load";
            return $"{(Asked is null ? "" : $"{nothing}: ")}{string.Join("; ", over.Take(3).Select(Over))}, but no move helps ({why}).";
        }

        var shards = layout.Shards.Where(IsAsked).ToArray();
        if (shards.Length == 0)
        {
            return $"{nothing}: the map has no shards{(Asked is null ? "" : " for them")}.";
        }

        var shard = shards.MaxBy(s => s.Before.Max())!;
        var node = layout.Nodes.Where(n => double.IsFinite(n.Limit) && IsAsked(n)).MaxBy(n => n.Before.Max() / n.Limit);
        var verdict = shard.Before.Max() > shard.Limit || node?.Before.Max() > node?.Limit ? "overload too unlikely to justify a migration"
            : input.Scores.Reactive is null ? "no overload is predicted" : "no limit is exceeded";
        return $"{nothing}: {verdict}. {Busiest(shard)}{(node is null ? "" : $" {Busiest(node)}")}";

        string Busiest(Limited limited) =>
            $"Busiest {(limited.IsNode ? "node" : "shard")}{(Asked is null ? "" : " involved")}: {limited.Name}, {Peak(limited)}.";
    }

    // Whether a shard or node carries something that was asked for: of the others nothing was to be said.
    private bool IsAsked(Limited limited) => Asked is null || layout.CarriedBy(limited).Any(s => IsAsked(s.Segment));

    private bool IsAsked(int segment) => Asked is null || (input.Bundles.TryGetValue(segment, out var bundle) ? bundle.Segments : [segment]).Any(s => Asked.Contains(new SegmentId((ushort)s)));

    /// <summary>The move with its reason: why it moves, and why there.</summary>
    /// <param name="startAt">When it begins; null: with the plan.</param>
    /// <param name="clump">Its clump's number; 0 where it goes alone.</param>
    public Move Describe(PickedMove move, int number, DateTimeOffset? startAt, int clump)
    {
        var score = input.Scores.Segments[move.Segment];
        var source = SourceOfTrouble(move);
        var role = source.IsNode ? RoleIn(move.From, source) : LoadRole.Lead;

        // Where the source passes its limit the move helps most at the segment's own peak, which need not be the source's.
        var over = source.Before.Max() > source.Limit;
        var step = source.PeakStep(k => !over ? source.Before[k] : source.Before[k] > source.Limit ? source.Field.Means(role, move.Segment)[k] : -1);
        var share = source.Field.Means(role, move.Segment)[step];
        var target = layout.Shards[move.To];
        var targetStep = target.PeakStep(target.Sum.Score);
        var (total, use) = (source.Before[step], source.Resource is null ? "load" : $"{Words.Of(source.Resource)} use");
        var of = total >= source.Before.Max() ? $"peak {use}" : $"{use} at {At(step)}";
        var why = $"{Words.Percent(total > 0 ? share / total : 0)} of {source.Name}'s {of}. Segment {move.Segment} accounts for "
            + $"{Words.Amount(source.Resource, share)} of {Words.Amount(source.Resource, total)} at {At(step)} ({Limit(source)})."
            + $"{Separates(move)}{MakesRoom(move, source)}";
        var node = layout.Nodes[layout.LeaderOf(move.To)];
        var there = $"Target {target.Name} on {node.Name} ({Near(move)}) then peaks at {Words.Millicores(target.Sum.Score(targetStep))}"
            + (double.IsFinite(node.Limit) ? $", and {node.Name} at {Figure(node, node.Sum.Scores().Max())}." : ".");
        return new Move(
            number, new SegmentId((ushort)move.Segment), layout.Map.Shards[move.From].Id, layout.Map.Shards[move.To].Id, score.Peak,
            input.SegmentBytes[move.Segment], $"{why} {there}{Together(move)}", startAt, clump > 0 ? clump : null);
    }

    /// <summary>The transfers of leadership with their reasons, numbered after the moves.</summary>
    /// <param name="startOf">When a shard's leadership goes; null: with the plan.</param>
    public ImmutableArray<LeaderTransfer> Transfers(int moves, Func<ShardId, DateTimeOffset?> startOf) => [.. search.Transfers.Select((t, i) =>
    {
        var to = layout.Nodes[t.To];
        var from = layout.Nodes.Where((n, i) => layout.MemberOf(i) == t.From && n.Triggered).MaxBy(n => n.Before.Max() / n.Limit) ?? layout.Nodes[t.From];
        var (shard, step) = (layout.Shards[t.Shard], from.PeakStep(k => from.Before[k]));
        var leading = layout.SegmentsOf(t.Shard).Sum(s => (double)from.Field.Means(LoadRole.Lead, s)[step]);
        var other = from.Triggered ? null : search.Transfers.Where(o => o.To == t.From).Select(o => layout.Shards[o.Shard].Name).FirstOrDefault();
        var why = other is null
            ? $"Offloads {Words.Amount(from.Resource, leading)} from {from.Name}, which peaks at {Figure(from, from.Before[step])} at {At(step)} ({Limit(from)})."
            : $"Makes room for {from.Name} to lead {other}. Leading {shard.Name} takes {Words.Amount(from.Resource, leading)}.";
        return new LeaderTransfer(
            moves + i + 1, layout.Map.Shards[t.Shard].Id, input.Scores.Members[t.From].Member.Id, input.Scores.Members[t.To].Member.Id, Limited.PeakOf(shard.Scores),
            $"{why} {to.Name} already has a replica of {shard.Name}, so no data is copied."
            + (double.IsFinite(to.Limit) ? $" It then peaks at {Figure(to, Limited.PeakOf(to.Scores))}." : ""),
            startOf(layout.Map.Shards[t.Shard].Id));
    })];

    /// <summary>Transfers of leadership that were not taken, of nodes that are still over their comfort zone: of each its heaviest shards, with the follower that comes nearest.</summary>
    public IReadOnlyList<TransferRefusal> TransferRefusals()
    {
        var refusals = new List<TransferRefusal>();
        var transfers = new TransferSearch(search, input, options);
        for (var node = 0; node < layout.Nodes.Length && !input.LeadersStay && refusals.Count < options.MaxRefusals; node++)
        {
            // Who follows holds as much in memory as who leads.
            if (layout.Nodes[node].ExcessNow > 1e-9 && layout.Nodes[node].Resource != NodeResource.Memory)
            {
                var (worst, member) = (layout.Nodes[node].WorstStep(), input.Scores.Members[layout.MemberOf(node)].Member.Id);
                refusals.AddRange(layout.LedBy(node).OrderByDescending(s => layout.Shards[s].Sum.Mean(worst)).ThenBy(s => s).Take(ExplainedPerLimited).Where(s => refusals.TrueForAll(r => r.Shard != layout.Map.Shards[s].Id))
                    .SelectMany(shard => layout.FollowersOf(shard).Take(1).Select(to => new TransferRefusal(
                        layout.Map.Shards[shard].Id, member, input.Scores.Members[to].Member.Id, transfers.WhyNot(shard, to) ?? WhyNoRelief(shard, to)))));
            }
        }

        return refusals;
    }

    private string WhyNoRelief(int shard, int to) => search.WhyFull is { } full ? full
        : layout.TryTransfer(shard, to) is { Harmed: { } harmed } effect
        ? WouldReach(harmed, effect)
        : "no benefit: the node has as much load as a follower";

    private string WouldReach(Limited harmed, MoveEffect effect) =>
        $"{harmed.Name} would reach {Figure(harmed, effect.HarmScore)} at {At(effect.HarmStep)} ({Limit(harmed)}{Words.Kept(harmed)})";

    private string Separates(PickedMove move) => !Separation.Is(layout, move) ? ""
        : $" Separates it from {Words.Segments([.. layout.SegmentsOf(move.From).Where(s => Separation.IsOversized(layout, s)).Order().Take(ExplainedPerLimited)])}"
            + ": each is too hot for any shard, so the target exceeds its threshold too.";

    // Of a swap or a chain: who takes something on that would not fit beside what it has.
    private string MakesRoom(PickedMove move, Limited source) => source.Triggered ? ""
        : search.Moves.Where(m => m.To == move.From).Select(m => m.Segment).Order().ToArray() is { Length: > 0 } coming
            ? $" Makes room for {Words.Segments(coming)}."
        : search.Transfers.Where(t => t.To == layout.LeaderOf(move.From)).ToArray() is [var led, ..] ? $" Makes room for {layout.Nodes[led.To].Name} to lead {layout.Shards[led.Shard].Name}."
        : "";

    private string Together(PickedMove move)
    {
        if (input.Constraints.FirstOrDefault(c => c.Kind == ConstraintKind.Together && KeptWith(c).Any()) is { } kept)
        {
            return $" Moves with {Words.Segments([.. KeptWith(kept)])} (constraint “{kept.Name}”).";
        }

        var with = input.Links.Select(l => l.One.Value == move.Segment ? l.Other.Value : l.Other.Value == move.Segment ? l.One.Value : -1)
            .Where(s => s >= 0 && layout.OwnerOf(s) == move.To).Distinct().Order().Take(ExplainedPerLimited).ToArray();
        return with.Length == 0 ? "" : $" Shares the target with co-accessed {Words.Segments(with)}.";

        IEnumerable<int> KeptWith(PlanConstraint constraint) => !constraint.Segments.Contains(new SegmentId((ushort)move.Segment)) ? []
            : search.Moves.Where(m => m.Segment != move.Segment && m.From == move.From && m.To == move.To && constraint.Segments.Contains(new SegmentId((ushort)m.Segment))).Select(m => m.Segment).Order();
    }

    /// <summary>Candidates that were not taken, the weightiest of each shard or node over its limit.</summary>
    /// <param name="namesKeys">Whether a key that heats its segment is named: not where the text goes into the audit and out to others.</param>
    public IReadOnlyList<Refusal> Refusals(bool namesKeys = true)
    {
        var refusals = new List<Refusal>();
        var named = search.Moves.Select(m => m.Segment).ToHashSet();
        foreach (var limited in layout.All.Where(l => l.Triggered && IsAsked(l)))
        {
            var step = limited.PeakStep(k => limited.Before[k]);
            if (refusals.Count >= options.MaxRefusals)
            {
                break;
            }

            var weightiest = layout.CarriedBy(limited).Where(s => limited.Field.Means(s.Role, s.Segment)[step] > 0 && IsAsked(s.Segment))
                .OrderByDescending(s => limited.Field.Means(s.Role, s.Segment)[step]).ThenBy(s => s.Segment).Take(ExplainedPerLimited);
            foreach (var (segment, _) in weightiest)
            {
                if (named.Add(segment) && refusals.Count < options.MaxRefusals)
                {
                    refusals.AddRange(Each(Refuse(segment, limited, namesKeys)));
                }
            }
        }

        return refusals;
    }

    private Refusal Refuse(int segment, Limited limited, bool namesKeys)
    {
        var id = new SegmentId((ushort)segment);
        var from = layout.Map.Shards[layout.OwnerOf(segment)].Id;
        var reason = search.Eligibility.WhyStays(segment) ?? (search.Eligibility.WhyTooHot(segment) is { } hot ? hot + (namesKeys ? Heating(id) : "") : null);
        if (reason is not null)
        {
            return new Refusal(id, from, null, reason);
        }

        if (limited.ExcessNow <= 1e-9)
        {
            return new Refusal(id, from, null, WhyHopeless(limited) ?? $"not needed: {limited.Name} stays within its limit without this move");
        }

        return search.WhyNoRoomFor(segment) is { } full ? new Refusal(id, from, null, full) : NoTarget(segment, id, from, limited);
    }

    // What is kept together was looked at as one: the answer is that of all.
    private IEnumerable<Refusal> Each(Refusal refusal) => !input.Bundles.TryGetValue(refusal.Segment.Value, out var bundle) ? [refusal]
        : bundle.Segments.Select(s => refusal with { Segment = new SegmentId((ushort)s), Reason = $"{bundle.With(s)}: {refusal.Reason}" });

    private string? WhyHopeless(Limited limited) => Enumerable.Range(0, field.StepCount).Any(k => !limited.IsJudged(k) && limited.Sum.Score(k) > limited.Limit)
        ? $"no benefit: segments that cannot move keep {limited.Name} over its threshold anyway" : null;

    private string Heating(SegmentId segment) => input.HotKeys.FirstOrDefault(k => k.Segment == segment) is { } hot
        ? $". Hot key {hot.Key} gets {Words.Percent(hot.Share)} of its requests: cache it in the clients, or split it" : "";

    // The target that comes nearest to taking it, and what stands against it.
    private Refusal NoTarget(int segment, SegmentId id, ShardId from, Limited limited)
    {
        string? hard = null;
        ShardId? nearest = null;
        string? obstacle = null;
        var least = double.MaxValue;
        foreach (var to in search.Targets(ExplainedTargets))
        {
            if (search.Eligibility.WhyNotTo(segment, to) is { } no)
            {
                hard ??= to == layout.OwnerOf(segment) ? null : no;
                continue;
            }

            var effect = layout.Try(segment, to);
            if (effect.Harmed is { } harmed && effect.HarmScore / harmed.Limit < least)
            {
                least = effect.HarmScore / harmed.Limit;
                nearest = layout.Map.Shards[to].Id;
                obstacle = WouldReach(harmed, effect);
            }
            else if (effect.Harmed is null)
            {
                least = 0;
                nearest = layout.Map.Shards[to].Id;
                obstacle = effect.Gain > 1e-6 ? TooLittle ?? (effect.Gain <= search.WorthOfCopying(segment) ? $"benefit too small to justify copying {Words.Bytes(input.SegmentBytes[segment])}"
                    : search.IsSpent ? $"the search reached its limit of {options.MaxEvaluations} evaluations" : "deferred to the next plan")
                    : limited.IsNode && layout.Roles[to].Any(r => ReferenceEquals(layout.Nodes[r.Node], limited)) ? $"would not offload {limited.Name}, which also hosts {layout.Shards[to].Name}"
                    : WhyHopeless(limited) ?? (layout.LeavingGain(segment) > 1e-6 ? $"would only shift the overload to {layout.Shards[to].Name} or one of its nodes"
                    : $"would not offload {limited.Name}: the segment is nearly idle during the overload");
                if (effect.Gain > 1e-6)
                {
                    break;
                }
            }
        }

        return new Refusal(id, from, nearest, obstacle ?? hard ?? "there is no other shard");
    }

    // Who needs the move: the source shard when it is over its threshold, else the node of the source that is worst off.
    private Limited SourceOfTrouble(PickedMove move)
    {
        var shard = layout.Shards[move.From];
        if (shard.Triggered)
        {
            return shard;
        }

        return layout.Roles[move.From].Select(r => layout.Nodes[r.Node]).Where(n => n.Triggered)
            .OrderByDescending(n => n.Before.Max() / n.Limit).FirstOrDefault() ?? shard;
    }

    private LoadRole RoleIn(int shard, Limited node) =>
        layout.Roles[shard].First(r => ReferenceEquals(layout.Nodes[r.Node], node)).Role;

    private string Over(Limited limited) => $"{limited.Name} is predicted to reach {Peak(limited)}";

    private string Peak(Limited limited) =>
        $"{Figure(limited, limited.Before.Max())} at {At(limited.PeakStep(k => limited.Before[k]))} ({Limit(limited)})";

    private string Near(PickedMove move)
    {
        if (layout.LeaderOf(move.From) == layout.LeaderOf(move.To))
        {
            return "same node";
        }

        var micros = search.Eligibility.Distance(move.From, move.To);
        return $"round trip {Words.Number(micros / 1000.0)} ms";
    }

    private string Figure(Limited limited, double score) => Words.Figure(limited, score, input.Scores.ComfortZone);

    private string Limit(Limited limited) => Words.Limit(limited, input.Scores.ComfortZone);

    private string At(int step) => Words.Time(field.Starts[step], input.Now);
}
