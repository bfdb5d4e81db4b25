using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>
/// When a plan's changes start. The moves for one deadline, the time at which their source exceeds its limit, form a wave and start
/// together; the rollout queues them. A wave for a near or uncertain overload starts as late as is safe, because a newer forecast may
/// make it unnecessary. Otherwise it starts at the lowest load.
/// </summary>
/// <param name="Starts">The start of each change.</param>
/// <param name="Deadline">The first deadline; null if the changes relieve no overload.</param>
/// <param name="LatestStart">The last start with which all moves are done by the first deadline; not before now.</param>
internal sealed record Schedule(IReadOnlyDictionary<Change, DateTimeOffset> Starts, DateTimeOffset? Deadline, DateTimeOffset? LatestStart)
{
    /// <summary>The time by which a distant plan starts at the earliest, so that an operator sees it first.</summary>
    public static readonly TimeSpan Notice = TimeSpan.FromHours(1);

    /// <summary>A copy may take this many times its estimate and still be in time.</summary>
    private const double Reserve = 1.5;

    /// <summary>Steps whose load is within this ratio of the lowest are as good, and the first is taken.</summary>
    private const double NearlyLowest = 0.02;

    /// <summary>A wave ends this long before its deadline, because peaks come earlier than forecast as often as later.</summary>
    private static readonly TimeSpan Early = TimeSpan.FromMinutes(15);

    /// <summary>An overload within this time has no trough that is worth starting earlier for.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromHours(3);

    /// <summary>Starts everything at one time.</summary>
    public static Schedule At(Evaluation after, DateTimeOffset start) =>
        new(after.Changes.ToDictionary(change => change, _ => start), null, null);

    /// <param name="steps">The steps that are planned for.</param>
    /// <param name="from">The first step that sets a deadline. Overload before it was not worth a plan by itself.</param>
    public static Schedule Of(Evaluation after, int steps, PlanningOptions options, int from = 0)
    {
        var (before, model, now) = (after.Baseline, after.Model, after.Model.Input.Now);

        // A plan that pays for later hours also ends an overload that is near. Otherwise its start would recede with each new forecast.
        int From(Subject source) => from > 0 && before.IsHot(source, from) && Benefit.IsRelieved(after, source, from) ? 0 : from;
        int? FirstOver(Change change) => model.SourcesOf(change)
            .Where(source => after.Peak(source, steps) < before.Peak(source, steps) && before.Peak(source, steps) > source.Limit)
            .Min(source => (int?)Math.Max(From(source), before.FirstOver(source, From(source))));

        if (after.Changes.Min(FirstOver) is not { } first)
        {
            return At(after, now);
        }

        // A move that makes room for another starts with it.
        int StepOf(Change move) =>
            after.Changes.Where(other => other == move || (!other.IsTransfer && other.To == move.From)).Min(FirstOver) ?? first;

        var deadline = model.Field.Starts[first];
        var earliest = (from > 0 && first >= from) || deadline > now + Planner.Near ? now + Notice : now;
        var starts = new Dictionary<Change, DateTimeOffset>();
        foreach (var wave in after.Changes.Where(change => !change.IsTransfer).GroupBy(StepOf).OrderBy(wave => wave.Key))
        {
            var duration = Reserve * Duration(after, [.. starts.Keys, .. wave], options);
            var start = StartOf(after, [.. wave], wave.Key, earliest, duration, options);
            wave.ToList().ForEach(move => starts[move] = start);
        }

        var latest = deadline - (Reserve * Duration(after, [.. starts.Keys], options));

        // The moves were planned for the new leaders, so the transfers start with the first of them.
        var leadAt = starts.Count > 0 ? starts.Values.Min() : earliest == now ? now : StartOf(after, [], first, earliest, null, options);
        after.Changes.FindAll(change => change.IsTransfer).ForEach(transfer => starts[transfer] = leadAt);
        return new Schedule(starts, deadline, latest > now ? latest : now);
    }

    /// <summary>
    /// The start of the step with the lowest load, at least <see cref="Notice"/> ahead and outside freezes; null if there is none.
    /// </summary>
    public static DateTimeOffset? Trough(Evaluation placement)
    {
        var (input, starts) = (placement.Model.Input, placement.Model.Field.Starts);
        List<int> steps =
            [.. Enumerable.Range(0, starts.Length).Where(k => starts[k] >= input.Now + Notice && IsOpen(input, starts[k], default))];
        return steps.Count == 0 ? null : starts[Lowest(placement, steps)];
    }

    /// <summary>The model time that moves take with as many at once as the limits allow.</summary>
    public static TimeSpan Duration(Evaluation placement, IReadOnlyList<Change> moves, PlanningOptions options)
    {
        var input = placement.Model.Input;
        double Seconds(Change move) => options.SecondsPerMove + (input.SegmentBytes[move.Item] / RateOf(input, options));

        var busiest =
            moves.SelectMany(move => new[] { placement.LeaderOf(move.From), placement.LeaderOf(move.To) }.Distinct().Select(n => (n, move)))
            .GroupBy(end => end.n).Select(node => node.Sum(end => Seconds(end.move)) / input.MovesPerNode).DefaultIfEmpty().Max();
        return TimeSpan.FromSeconds(input.ClockFactor * Math.Max(busiest, moves.Sum(Seconds) / input.MovesAtOnce));
    }

    private static double RateOf(PlanningInput input, PlanningOptions options) => Math.Max(1, Math.Min(
        Math.Min(options.CopyBytesPerSecond, input.NodeBytesPerSecond ?? double.MaxValue) / input.MovesPerNode,
        (input.ClusterBytesPerSecond ?? double.MaxValue) / input.MovesAtOnce));

    /// <param name="duration">Null for transfers, which start as early as they may.</param>
    private static DateTimeOffset StartOf(
        Evaluation after, Change[] wave, int due, DateTimeOffset earliest, TimeSpan? duration, PlanningOptions options)
    {
        var (before, model, input) = (after.Baseline, after.Model, after.Model.Input);
        var (deadline, needed) = (model.Field.Starts[due], Early + duration.GetValueOrDefault());
        DateTimeOffset Start(int step) => model.Field.Starts[step] > input.Now ? model.Field.Starts[step] : input.Now;

        List<int> steps = [.. Enumerable.Range(0, due).Where(k => Start(k) + needed <= deadline && IsOpen(input, Start(k), needed))];
        if (!steps.Exists(k => Start(k) >= earliest))
        {
            return steps.Count > 0 ? Start(steps[^1]) : input.Now;
        }

        // Copying takes CPU too, so prefer the steps in which the nodes involved have room for it.
        var copying = RateOf(input, options) / 1e6 * options.CopyMillisecondsPerMegabyte;
        Subject[] nodes = [.. wave.SelectMany(move => new[] { move.From, move.To }).Select(after.LeaderOf).Where(n => n >= 0).Distinct()
            .Select(node => model.Resources[node][0])];
        steps.RemoveAll(k => Start(k) < earliest);
        var calm = steps.FindAll(k => Array.TrueForAll(nodes, cpu => before.Likely(cpu, k) + copying <= cpu.Limit));
        steps = calm.Count > 0 ? calm : steps;

        // Certain: even the quantile as far below the mean as the score is above it exceeds the limit.
        var isCertain = wave.SelectMany(model.SourcesOf).Distinct().Any(source =>
            before.Scores(source).Where((score, k) => (2 * before.SumOf(source).Mean(k)) - score > source.Limit).Any());
        return Start(duration is null ? steps[0] : isCertain && deadline > input.Now + Soon ? Lowest(before, steps) : steps[^1]);
    }

    private static bool IsOpen(PlanningInput input, DateTimeOffset start, TimeSpan span) =>
        !input.Frozen.Any(freeze => freeze.Start <= start + span && start < freeze.End);

    private static int Lowest(Evaluation placement, List<int> steps)
    {
        LoadSum[] shards = [.. placement.Model.Subjects.Take(placement.Model.ShardCount).Select(placement.SumOf)];
        var loads = steps.ConvertAll(step => shards.Sum(shard => shard.Mean(step)));
        var lowest = loads.Min();
        return steps[loads.FindIndex(load => load <= lowest + (NearlyLowest * Math.Abs(lowest)))];
    }
}
