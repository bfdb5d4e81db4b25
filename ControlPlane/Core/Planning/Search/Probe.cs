using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>What some changes would do to the <see cref="Objective"/>.</summary>
/// <param name="Gain">The fall of the cost in the planned steps.</param>
/// <param name="Harm">The first subject that would exceed its ceiling. If it is set, the gain is not computed.</param>
internal readonly record struct Effect(double Gain, Harm? Harm = null);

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

        double gain = 0;
        foreach (var subject in touched)
        {
            buffers[subject.Index]!.ScoresInto(scores);
            var (current, original) = (placement.Scores(subject), placement.Baseline.Scores(subject));
            var ceiling = objective.Ceiling(subject) * subject.Limit;
            for (var step = 0; step < objective.Steps; step++)
            {
                if (scores[step] > ceiling && scores[step] > Math.Max(current[step], original[step]) + 1e-6)
                {
                    return new Effect(0, new Harm(subject, step, scores[step]));
                }
            }

            gain += objective.CostOf(subject, current) - objective.CostOf(subject, scores);
        }

        return new Effect(gain);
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
