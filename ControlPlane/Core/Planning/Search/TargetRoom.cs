using ShardConsole.ControlPlane.Core.Planning.Model;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>
/// The CPU that a shard and its nodes have left at their peaks. In a full cluster most candidates fail on that alone, and this finds them
/// far faster than a <see cref="Probe"/>.
/// </summary>
internal sealed class TargetRoom(Evaluation placement, int shard, Objective objective)
{
    private readonly (Subject Subject, int Step, double Room)[] peaks =
    [
        .. placement.Model.Holders[shard].Select(node => placement.Model.Resources[node][0]).Prepend(placement.Model.Subjects[shard])
            .Select(subject => AtPeak(placement, subject, objective)),
    ];

    public int Shard => shard;

    /// <summary>Whether the mean load of segments alone would take the shard, or a node that is new to them, above its ceiling.</summary>
    /// <param name="leaving">Segments that the shard passes on in turn.</param>
    public bool IsTooSmallFor(ReadOnlySpan<Change> moves, ReadOnlySpan<Change> leaving = default)
    {
        foreach (var (subject, step, room) in peaks)
        {
            var isNew = !subject.IsNode || !placement.Model.Holders[moves[0].From].Contains(subject.Owner);
            if (isNew && Load(subject, step, moves) - Load(subject, step, leaving) > room + 1e-6)
            {
                return true;
            }
        }

        return false;
    }

    private double Load(Subject subject, int step, ReadOnlySpan<Change> moves)
    {
        double load = 0;
        foreach (var move in moves)
        {
            load += subject.Field.Means(placement.RoleOf(subject, shard), move.Item)[step];
        }

        return load;
    }

    private static (Subject, int, double) AtPeak(Evaluation placement, Subject subject, Objective objective)
    {
        var step = placement.PeakStep(subject, objective.Steps);
        var highest = Math.Max(objective.CeilingOf(subject, step) * subject.Limit, placement.Baseline.Scores(subject)[step]);
        return (subject, step, Math.Max(0, highest - placement.Scores(subject)[step]));
    }
}
