using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Episodes;

/// <summary>What the forecast and the episodes say about each hot spot. Not safe for concurrent use.</summary>
internal sealed class HotSpotEvidence(PlanningInput input, EpisodeLog episodes)
{
    /// <summary>A forecast is unreliable below this confidence, or above this relative error.</summary>
    private const double MinConfidence = 0.5, MaxError = 0.1;

    private readonly ScoreBoard board = input.Scores;
    private readonly Evaluation expected = Evaluation.Of(input);

    // The forecast may then only repeat that overload, or have misplaced it.
    private readonly bool followsOverload = episodes.Remedies.Count > 0 || episodes.Episodes.Any(episode => episode.WasFelt);

    public IReadOnlyList<Subject> HotSpots => expected.HotSpots(board.Field.StepCount);

    public NodeId? NodeOf(Subject spot) => expected.Model.NodeOf(spot)?.Member.Id;

    public bool IsHotBefore(Subject spot, DateTimeOffset end) => expected.IsHot(spot, board.Field.StepsBefore(end));

    public double ConfidenceOf(Subject spot) => spot.IsNode ? board.Nodes[spot.Owner].Confidence : board.Shards[spot.Owner].Confidence;

    /// <summary>The episode that it is judged by: that of its node's CPU, or else its own. Null if it is ahead.</summary>
    public Episode? EpisodeOf(Subject spot)
    {
        var ofNode = episodes.Of(expected.Model.NodeOf(spot)?.Member.Name, spot.Resource);
        var episode = ofNode is { IsOver: true } ? ofNode : episodes.Of(spot.Name, spot.Resource);
        return IsAhead(spot) ? null : episode;
    }

    /// <summary>Whether it has to be measured before it gets a plan, and is not.</summary>
    public bool IsUnmeasured(Subject spot) => !IsAhead(spot) && EpisodeOf(spot) is null && (followsOverload || !IsForeseen(spot));

    /// <summary>The harm so far, plus the forecast harm. While remedies do not last, the forecast probably repeats passing load.</summary>
    public double HarmOf(Subject spot)
    {
        if (EpisodeOf(spot) is not { } episode)
        {
            return 0;
        }

        var isTrusted = IsForeseen(spot) && !episodes.Against(episode).Any();
        return episode.Harm + (isTrusted ? episode.Rate * 60 * Scorer.Over(spot.Field, expected.Scores(spot), spot.Limit).Minutes : 0);
    }

    /// <summary>Whether it is too young to pay for any plan. Where no harm can be measured, it has to be foreseen or to last.</summary>
    public bool IsBrief(Subject spot) => EpisodeOf(spot) switch
    {
        null => false,
        { IsOver: false } => true,
        { HasLasted: true } => false,
        { IsOfNodeCpu: true } => HarmOf(spot) < SlowSeconds.PerPlan,
        _ => !IsForeseen(spot),
    };

    /// <summary>Whether it would be within its limit with no more keyless work than its peers have.</summary>
    public bool IsKeyless(Subject spot)
    {
        if (spot is not { IsNode: true, Resource: null })
        {
            return false;
        }

        var peers = PeersOf(board.Members[spot.Owner]).Select(peer => peer.BaseMillicores).Order().ToList();
        var excess = spot.Base - peers.ElementAtOrDefault((peers.Count - 1) / 2);
        return excess >= PlanLimits.Far * spot.Capacity
            && Enumerable.Range(0, board.Field.StepCount).All(step => expected.Likely(spot, step) - excess <= PlanLimits.Hot * spot.Limit);
    }

    /// <summary>Whether it rests on an unreliable forecast, and is mild enough to wait for a better one or for a measurement.</summary>
    public bool IsDoubtful(Subject spot)
    {
        var (load, near) = (expected.SumOf(spot), board.Field.StepsBefore(board.MadeAt + Planner.Near));
        bool IsDoubtfulIn(int step)
        {
            var tolerated = step < near ? spot.Limit : (1 + PlanLimits.Far) * spot.Limit;
            var isUnreliable = ConfidenceOf(spot) < MinConfidence || load.Sd(step) > MaxError * load.Mean(step);
            return isUnreliable && load.Mean(step) <= tolerated;
        }

        return spot.Resource is null
            && Enumerable.Range(0, board.Field.StepCount).Where(step => expected.Likely(spot, step) > spot.Limit).All(IsDoubtfulIn);
    }

    // Whether the forecast alone is enough to act on. Memory always is, since it does not pass by itself.
    private bool IsAhead(Subject spot)
    {
        if (spot.Resource == NodeResource.Memory)
        {
            return true;
        }

        var load = expected.SumOf(spot);
        var peak = Enumerable.Range(0, board.Field.StepCount).Max(load.Mean);
        if (followsOverload && peak < PlanLimits.Full * spot.Capacity)
        {
            return false;
        }

        return !expected.IsHot(spot, 1) || (IsForeseen(spot) && peak > load.Mean(0) + (PlanLimits.Margin * spot.Capacity));
    }

    private bool IsForeseen(Subject spot) =>
        board.Reactive is null && !expected.Model.ShardsOf(spot).Any(shard => board.Outlook.Raised.Contains(board.Map.Shards[shard].Id));

    private IEnumerable<MemberLoad> PeersOf(MemberLoad node) =>
        board.Members.Where(peer => peer.Alive && peer.Member.Id != node.Member.Id && peer.TakesLoad == node.TakesLoad);
}
