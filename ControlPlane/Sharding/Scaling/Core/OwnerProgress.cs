using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Scaling.Core;

/// <summary>How a resize that the owner carries out stands.</summary>
/// <param name="Reason">What it waits for, or why it failed; null once it is done.</param>
/// <param name="Failure">Null unless it has failed.</param>
internal readonly record struct OwnerVerdict(string? Reason, FailureKind? Failure = null);

/// <summary>What is known about a resize that the owner carries out. Times are real time.</summary>
/// <param name="SlotCounts">Of each primary that owns slots.</param>
/// <param name="Elapsed">Since the command was started.</param>
/// <param name="Stalled">Since the cluster last changed.</param>
/// <param name="Quiet">The time that polls have covered since the cluster last changed, or the command ended.</param>
internal sealed record OwnerProgress(PlanResize Wanted, IReadOnlyList<int> SlotCounts, TimeSpan Elapsed, TimeSpan Stalled, TimeSpan Quiet)
{
    /// <summary>An owner pauses between batches of slots, so an uneven split has to last longer to be the final one.</summary>
    private static readonly TimeSpan EvenSettles = TimeSpan.FromSeconds(3), UnevenSettles = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(1);

    public bool IsResharding { get; init; }

    /// <summary>The cluster has changed since the command was started.</summary>
    public bool HasChanged { get; init; }

    public bool IsCommandRunning { get; init; }

    /// <summary>Null if the command succeeded, or if a restart lost its result.</summary>
    public string? CommandFailure { get; init; }

    /// <param name="deadline">The longest time without a change of the cluster.</param>
    public OwnerVerdict Judge(TimeSpan deadline)
    {
        var (size, isEven) = (SlotCounts.Count, SlotCounts.Min() >= 0.8 * SlotCounts.Average());

        // An owner that stopped after a few slots has added no capacity.
        var isUnfinished = IsResharding || (size == Wanted.To && SlotCounts.Min() < SlotCounts.Average() / 4);
        var status = $"The cluster has {CapacityText.Primaries(size)}{(isUnfinished ? ", and a migration is unfinished" : "")}.";
        var isQuiet = !IsCommandRunning && Quiet >= EvenSettles;
        var isSettled = isQuiet && !isUnfinished && (isEven || Quiet >= UnevenSettles || Stalled >= deadline);
        if (CommandFailure is not null && isQuiet)
        {
            return new($"{CommandFailure} {status}", HasChanged || IsResharding ? FailureKind.Permanent : FailureKind.Transient);
        }

        if (isSettled && size == Wanted.To)
        {
            return new(null);
        }

        if (isSettled && (size > Math.Max(Wanted.From, Wanted.To) || size < Math.Min(Wanted.From, Wanted.To)))
        {
            return new(
                $"{status} The plan asked for {Wanted.To}: the command overshot, or another tool changed the size.", FailureKind.Permanent);
        }

        var cause = Elapsed >= MaxDuration ? "The resize has taken a day."
            : Stalled < deadline ? null
            : $"The cluster has not changed for {deadline.TotalSeconds:0} s (Scaling:DeadlineSeconds)"
                + (IsCommandRunning ? ", so the resize command was killed." : HasChanged ? "." : " since the resize command was called.");
        return cause is null ? new($"The owner is resizing to {Wanted.To}. {status}")
            : new(
                $"{cause} {status} The plan asked for {Wanted.To}; check the owner, and other tools that set the size.",
                FailureKind.Permanent);
    }
}
