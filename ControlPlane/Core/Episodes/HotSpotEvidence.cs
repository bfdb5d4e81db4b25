using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Checks;

/// <summary>What the forecast and the last minutes of measurement say about each hot spot. Not safe for concurrent use.</summary>
internal sealed class HotSpotEvidence
{
    /// <summary>A forecast is unreliable below this confidence, or above this relative error.</summary>
    private const double MinConfidence = 0.5, MaxError = 0.1;

    /// <summary>Saturation by an even rise has to last this share of the usual wait. Such bursts are mostly retries or deploys.</summary>
    private const double EvenWaitShare = 1 / 3.0;

    /// <summary>A peer takes part in a node's jump if it has risen by this share of it.</summary>
    private const double SurgeShare = 0.5;

    private readonly ScoreBoard board;
    private readonly Evaluation expected;
    private readonly Lazy<Evaluation> sustained;
    private readonly Lazy<ILookup<NodeId, (int Segment, LoadRole Role)>> hosted;
    private readonly Lazy<bool> isEven, isEvenInMean;

    // The steps that a measurement can raise.
    private readonly int measuredSteps;

    public HotSpotEvidence(PlanningInput input)
    {
        (board, expected) = (input.Scores, Evaluation.Of(input));
        sustained = new(() => Evaluation.Of(input with { Scores = board.Sustained() }));
        hosted = new(() => Placement.Hosted(board.Map, expected.Model.Alive));
        bool IsEven(MeasuredLoad load) => LoadRise.IsEven(load, [.. board.Members.Select(LedBy).Where(led => led.Length > 0)]);
        isEven = new(() => IsEven(board.Measured));
        isEvenInMean = new(() => IsEven(board.Measured with { LatestCpu = [] }));
        measuredSteps = board.Field.StepsBefore(input.Now + board.Outlook.MeasuredLasts);
    }

    public IReadOnlyList<Subject> HotSpots => expected.HotSpots(board.Field.StepCount);

    /// <summary>Those that were hot for minutes, and have just cooled.</summary>
    public IEnumerable<Subject> Cooled => sustained.Value.HotSpots(1).Select(spot => In(expected, spot)).OfType<Subject>().Except(HotSpots);

    public NodeId? NodeOf(Subject spot) => expected.Model.NodeOf(spot)?.Member.Id;

    public bool IsHotBefore(Subject spot, DateTimeOffset end) => expected.IsHot(spot, board.Field.StepsBefore(end));

    public bool IsMeasured(Subject spot) => spot.Resource is null && board.MeasuredOverloads.Any(over => over.Subject == spot.Name);

    public double ConfidenceOf(Subject spot) => spot.IsNode ? board.Nodes[spot.Owner].Confidence : board.Shards[spot.Owner].Confidence;

    /// <summary>Whether load that can move fills its node now.</summary>
    public bool IsSaturated(Subject spot)
    {
        if (spot.Resource is not null)
        {
            return spot.Resource != NodeResource.Memory && expected.SumOf(spot).Mean(0) > PlanLimits.Full * spot.Capacity && !isEven.Value;
        }

        if (expected.Model.NodeOf(spot) is not { } node || !IsFull(node) || IsInSurge(node))
        {
            return false;
        }

        if (!isEven.Value || board.Measured.Window is not { } window)
        {
            return true;
        }

        double Load(LoadSample sample) => Utilisation(node, segment => float.MaxNumber(0, sample.Cpu[segment]));
        return HasRoomBeside(node) && Load(window.ReachedFor(EvenWaitShare * window.Lasting, Load)) > PlanLimits.Full;
    }

    /// <summary>Whether the forecast, or minutes of measurement that still hold, show it.</summary>
    public bool IsConfirmed(Subject spot)
    {
        if (spot.Resource == NodeResource.Memory || !expected.IsHot(spot, measuredSteps) || board.Measured.Window is not { } window)
        {
            return true;
        }

        // Minutes of an earlier overload are no evidence for a burst of all traffic that follows it.
        if (IsMeasured(spot) && expected.Model.NodeOf(spot) is { } node && IsInSurge(node))
        {
            return false;
        }

        if (board.Reactive is null && !expected.Model.ShardsOf(spot).Any(s => board.Outlook.Raised.Contains(board.Map.Shards[s].Id)))
        {
            return true;
        }

        // Without a forecast the outlook holds the peak of the last half hour, which may be over.
        if (board.Reactive is not null && (!window.IsComplete || (spot.Resource is null && !IsMeasured(spot))))
        {
            return false;
        }

        return !HasJustFallen(spot) && In(sustained.Value, spot) is { } same && sustained.Value.IsHot(same, measuredSteps);
    }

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

    /// <summary>Whether no node has room, because all traffic has risen or the whole cluster is full.</summary>
    public bool IsClusterWide(Subject spot)
    {
        if (!IsMeasured(spot) || expected.Model.NodeOf(spot) is not { } node || HasRoomBeside(node))
        {
            return false;
        }

        var isClusterFull = PeersOf(node).Append(node).Average(member => Math.Min(1, Utilisation(member))) > PlanLimits.Full;
        return isClusterFull || isEven.Value || isEvenInMean.Value;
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

    private static Subject? In(Evaluation other, Subject spot) =>
        Array.Find(other.Model.Subjects, s => (s.IsNode, s.Owner, s.Resource) == (spot.IsNode, spot.Owner, spot.Resource));

    // 0 for a node without a CPU limit.
    private static double ShareOf(MemberLoad node, double millicores) =>
        node.Member.Capacity.CpuMillicores > 0 ? millicores / node.Member.Capacity.CpuMillicores : 0;

    // The mean sizes the plan, so it has to have followed most of the rise.
    private bool IsFull(MemberLoad node) => node.IsSaturated
        || (Utilisation(node, board.Measured.Present) > PlanLimits.Full
            && Utilisation(node, segment => board.Measured.Of(LoadRole.Lead, segment) ?? 0) > PlanLimits.Full - PlanLimits.Margin);

    // Compares whole nodes with their own last seconds, so it holds whatever the keys did before, and includes new connections.
    private bool IsInSurge(MemberLoad node)
    {
        if (board.Measured.Window is not { } window)
        {
            return false;
        }

        double Load(MemberLoad member, LoadSample sample) =>
            sample.Sum(LoadRole.Lead, LedBy(member)) + (sample.Keyless?.GetValueOrDefault(member.Member.Id) ?? 0);
        var recent = window.Last(EvenWaitShare * window.Lasting);
        var sinceLowest = recent[recent.Index().MinBy(sample => Load(node, sample.Item)).Index..];
        double Rise(MemberLoad member) => ShareOf(member, sinceLowest.Max(sample => Load(member, sample)) - Load(member, sinceLowest[0]));
        var rise = Rise(node);
        if (rise < PlanLimits.Far)
        {
            return false;
        }

        var peers = PeersOf(node).Where(peer => LedBy(peer).Length > 0).ToList();
        return 2 * peers.Count(peer => Rise(peer) >= SurgeShare * rise) > peers.Count;
    }

    // The mean takes a minute to follow the end of a load, and the latest readings some seconds.
    private bool HasJustFallen(Subject spot)
    {
        var fall = expected.CarriedBy(spot).Where(held => held.Role == LoadRole.Lead)
            .Sum(held => (board.Measured.Of(LoadRole.Lead, held.Segment) ?? 0) - board.Measured.Present(held.Segment));
        var mean = expected.SumOf(spot).Mean(0);
        return IsMeasured(spot) && mean - fall < Math.Max(mean / LoadRise.MinRise, (1 - PlanLimits.Margin) * spot.Limit);
    }

    // In a full cluster, one node often dips below the others for some seconds. That is no room.
    private bool HasRoomBeside(MemberLoad node)
    {
        var edge = board.ComfortZone + PlanLimits.Margin;
        var room = PeersOf(node).Append(node).Average(Utilisation) < edge ? edge : edge - PlanLimits.Far;
        return PeersOf(node).Any(peer => Utilisation(peer) < room);
    }

    private IEnumerable<MemberLoad> PeersOf(MemberLoad node) =>
        board.Members.Where(peer => peer.Alive && peer.Member.Id != node.Member.Id && peer.TakesLoad == node.TakesLoad);

    private int[] LedBy(MemberLoad node) => [.. hosted.Value[node.Member.Id].Where(h => h.Role == LoadRole.Lead).Select(h => h.Segment)];

    private double Utilisation(MemberLoad node) =>
        Math.Max(Utilisation(node, board.Measured.Present), Utilisation(node, segment => board.Measured.Of(LoadRole.Lead, segment) ?? 0));

    private double Utilisation(MemberLoad node, Func<int, double> leaderCpu)
    {
        var load = node.BaseMillicores + hosted.Value[node.Member.Id]
            .Sum(held => held.Role == LoadRole.Lead ? leaderCpu(held.Segment) : board.Measured.Of(held.Role, held.Segment) ?? 0);
        return ShareOf(node, load);
    }
}
