using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>What some changes would do to the <see cref="Objective"/>.</summary>
/// <param name="Gain">The fall of the cost in the planned steps.</param>
/// <param name="Rank">The fall of the cost that ranks candidates.</param>
/// <param name="Harm">The first subject that would exceed its ceiling. If it is set, the gains are not computed.</param>
internal readonly record struct Effect(double Gain, double Rank, Harm? Harm = null)
{
    /// <summary>The part of <see cref="Rank"/> that comes from disk I/O.</summary>
    public double DiskRank { get; init; }
}

/// <summary>A subject's score in the first step in which a change would take it above its ceiling.</summary>
internal readonly record struct Harm(Subject Subject, int Step, double Score);

/// <summary>Evaluates changes without making them. It reuses its buffers, since a search tries up to 200,000.</summary>
internal sealed class Probe(ClusterModel model)
{
    private readonly LoadSum?[] buffers = new LoadSum?[model.Subjects.Length];
    private readonly bool[] isTouched = new bool[model.Subjects.Length];
    private readonly List<Subject> touched = [];
    private readonly double[] scores = new double[model.Field.StepCount];

    /// <param name="changes">Only moves or only transfers, each of another segment or shard.</param>
    public Effect Of(Evaluation placement, ReadOnlySpan<Change> changes, Objective objective)
    {
        touched.ForEach(subject => isTouched[subject.Index] = false);
        touched.Clear();
        var sumOf = (Subject subject) => BufferOf(subject, placement);
        foreach (var change in changes)
        {
            placement.Apply(change, sumOf);
        }

        double gain = 0, rank = 0, diskRank = 0;
        foreach (var subject in touched)
        {
            buffers[subject.Index]!.ScoresInto(scores);
            var (current, original) = (placement.Scores(subject), placement.Baseline.Scores(subject));
            var (first, later) = (objective.CeilingOf(subject, 0) * subject.Limit, objective.CeilingOf(subject, 1) * subject.Limit);
            for (var step = 0; step < objective.Steps; step++)
            {
                if (scores[step] > (step == 0 ? first : later) && scores[step] > Math.Max(current[step], original[step]) + 1e-6)
                {
                    return new Effect(0, 0, new Harm(subject, step, scores[step]));
                }
            }

            var (before, after) = (objective.CostOf(subject, current), objective.CostOf(subject, scores));
            if (objective.GainsAtMean && !changes[0].IsTransfer && model.CopiesCanWait(subject))
            {
                before.Planned = objective.PlannedCostOf(subject, placement.SumOf(subject).Means);
                after.Planned = objective.PlannedCostOf(subject, buffers[subject.Index]!.Means);
            }

            (gain, rank) = (gain + before.Planned - after.Planned, rank + before.Rank - after.Rank);
            diskRank += subject.Resource == NodeResource.Disk ? before.Rank - after.Rank : 0;
        }

        return new Effect(gain, rank) { DiskRank = diskRank };
    }

    private LoadSum BufferOf(Subject subject, Evaluation placement)
    {
        var buffer = buffers[subject.Index] ??= new LoadSum(subject.Field);
        if (!isTouched[subject.Index])
        {
            isTouched[subject.Index] = true;
            touched.Add(subject);
            buffer.CopyFrom(placement.SumOf(subject));
        }

        return buffer;
    }
}
