using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Value;

/// <summary>
/// Recognises load that wanders. If a load has ended soon after moves were made for a surprise, the next surprise is probably as brief,
/// so it counts only once it has outlived that one.
/// </summary>
internal static class PassingLoad
{
    /// <summary>The least patience with load that may wander. It outlasts the one-minute window of a rate limiter.</summary>
    public const double FewestSeconds = 75;

    /// <summary>A single poll shows only that there was a burst.</summary>
    private const double UsualSeconds = 5;

    /// <summary>The time from the beginning of a surprise to the end of its first moves, with some margin.</summary>
    private const double ReactionSeconds = 45;

    private const double MostSeconds = 165;

    /// <summary>A load that stayed for this long after the moves was worth them.</summary>
    private const double LastedSeconds = 280;

    /// <summary>The same as a share of a five-minute bucket, less the noise of a sample.</summary>
    private const double LastedShare = 0.75;

    public static bool IsBackingOff(PlanningInput input) =>
        Evaluation.Of(input) is var placement && PatienceSeconds(placement, new PresentLoad(placement).Served) > UsualSeconds;

    /// <summary>The age from which measured load is expected to last.</summary>
    /// <param name="served">The latest measurement.</param>
    public static double PatienceSeconds(Evaluation placement, LoadField served)
    {
        var input = placement.Model.Input;
        var moves = input.Past.Where(move => move is { AnsweredMeasuredLoad: true, WasCancelled: false })
            .Select(move => (input.Now - move.EndedAt).TotalSeconds).Where(age => age < 2 * LastedSeconds).ToList();
        if (moves.Count == 0 || SecondsSinceFall(placement, served) is not { } fall)
        {
            return UsualSeconds;
        }

        // A move that ended after the fall may answer the next load, so the last one before it counts first.
        var lives = moves.ConvertAll(age => age - fall);
        var life = lives.Where(seconds => seconds >= 0).DefaultIfEmpty(lives.Max()).Min();
        return life >= LastedSeconds || life < -ReactionSeconds
            ? UsualSeconds : Math.Clamp(life + ReactionSeconds, FewestSeconds, MostSeconds);
    }

    // The age of the newest sample in which a shard's segments, or a single one, had clearly more load than now.
    // Null also if that load had filled the last whole bucket of the history, however late a move for it was made.
    private static double? SecondsSinceFall(Evaluation placement, LoadField served)
    {
        var (model, age) = (placement.Model, 0.0);
        bool HasFallen(LoadSample sample, int shard)
        {
            var falls = Array.ConvertAll(placement.SegmentsOf(shard), s => sample.Cpu[s] - served.Means(LoadRole.Lead, s)[0]);
            var known = Array.FindAll(falls, float.IsFinite);
            return known.Append(known.Sum()).Max() > PlanLimits.Far * model.Subjects[shard].Capacity;
        }

        bool HasLasted(LoadSample sample, int shard)
        {
            var fallen = Array.FindAll(placement.SegmentsOf(shard), s => sample.Cpu[s] > served.Means(LoadRole.Lead, s)[0]);
            double Fall(float[] loads) => fallen.Sum(s => loads[s] - served.Means(LoadRole.Lead, s)[0]);
            return model.Input.Scores.Measured.RecentCpu is [.., var bucket] && bucket.Length == sample.Cpu.Length
                && Fall(bucket) >= LastedShare * Fall(sample.Cpu);
        }

        foreach (var sample in Enumerable.Reverse(model.Input.Scores.Measured.Window?.Last(TimeSpan.MaxValue) ?? []))
        {
            if (Enumerable.Range(0, model.ShardCount).Where(shard => HasFallen(sample, shard)).ToList() is [_, ..] shards)
            {
                return shards.TrueForAll(shard => HasLasted(sample, shard)) ? null : age;
            }

            age += sample.Span.TotalSeconds;
        }

        return null;
    }
}
