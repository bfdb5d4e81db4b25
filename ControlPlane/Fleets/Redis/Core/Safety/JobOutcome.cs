using System.Collections.Immutable;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

/// <summary>How the attempt to run a journaled job has ended.</summary>
internal abstract record JobOutcome
{
    /// <summary>The job's moves with this outcome.</summary>
    public abstract IEnumerable<SlotMove> ApplyTo(ImmutableArray<SlotMove> moves, long now);

    /// <summary>No server has the job.</summary>
    internal sealed record NotStarted(Obstacle Why) : JobOutcome
    {
        /// <summary>The slots that are the cause; null if all are. The moves of other slots lose no attempt.</summary>
        public SlotSet? Slots { get; init; }

        public override IEnumerable<SlotMove> ApplyTo(ImmutableArray<SlotMove> moves, long now)
        {
            var isAffected = moves.ToLookup(move => move.Phase == MigrationPhase.Aborting || Slots?.Overlaps(move.Slots) != false);
            var others = isAffected[false]
                .Select(move => move.Enter(MigrationPhase.Preparing, now, "Another move of its job was refused."));
            return JobFollower.Failed(isAffected[true], Why, now).Concat(others);
        }
    }

    /// <summary>The job was sent. The polls decide what became of it.</summary>
    /// <param name="Stop">Why it was cancelled; null if it was not.</param>
    /// <param name="IsInDoubt">It may still be running.</param>
    internal sealed record Tracked(JobReport Report, JobStop? Stop, bool IsInDoubt) : JobOutcome
    {
        public override IEnumerable<SlotMove> ApplyTo(ImmutableArray<SlotMove> moves, long now) =>
            moves.Select(move => move with { Job = move.Job! with { Report = Report, Stop = move.Job.Stop ?? Stop } });
    }
}
