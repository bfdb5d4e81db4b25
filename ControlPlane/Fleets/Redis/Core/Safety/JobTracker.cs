using System.Collections.Immutable;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

/// <summary>One quick reading of a job's source or target.</summary>
/// <param name="Info">Read before the ownership, except on a source that has given up the slots.</param>
/// <param name="OwnsSlots">The server itself claims the job's slots.</param>
internal sealed record JobReading(ServerInfo Info, bool OwnsSlots)
{
    /// <summary>Null unless the server owns the slots, and its keys were counted.</summary>
    public KeyCount? Sample { get; init; }

    /// <summary>The running migrations of the job's slots that it lists; null if the list was not read.</summary>
    public ImmutableArray<EngineJob>? Live { get; init; }
}

/// <summary>What a job's runner has to do after a reading.</summary>
internal enum JobAction
{
    None,
    Cancel,

    /// <summary>Begin or renew a hold of the source's writes.</summary>
    Hold,
}

/// <summary>
/// Follows a job from its start to its handover, many times more often than the cluster is polled. It collects what the verification
/// needs, and decides when to cancel the job and when the hold may end. One caller at a time.
/// </summary>
/// <param name="source">The count just before the start.</param>
internal sealed class JobTracker(SlotJob job, NodeSetup sourceSetup, KeyCount source)
{
    /// <summary>A source hears of a handover within milliseconds, unless its cluster bus is cut.</summary>
    private const double UnawareMs = 1000;

    /// <summary>The longest hold of a source that has not heard of the handover, and the servers' default node timeout.</summary>
    private const double MostUnawareMs = 30_000, DefaultNodeTimeoutMs = 15_000;

    private readonly KeyActivity atStart = source.Activity!;
    private bool hasHoldBroken;
    private double? handedOverAtMs;

    public JobReport Report { get; private set; } = new() { Source = source, TargetBefore = job.TargetBefore };

    /// <summary>Why the job is to be cancelled; null if it is not.</summary>
    public JobStop? Stop { get; private set; }

    /// <summary>Nothing more can be learned, and no hold is needed any longer.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>The source may still accept writes that would be lost, so a hold has to run out by itself.</summary>
    public bool IsInDoubt { get; private set; }

    /// <summary>Takes a reading of both servers, each null if it did not answer.</summary>
    /// <param name="to">Read after the source, so it shows every handover that the source has heard of.</param>
    /// <param name="elapsedMs">Since just before the hold or the job began, up to the end of the readings.</param>
    public JobAction Add(JobReading? from, JobReading? to, double elapsedMs)
    {
        var hasHoldRunOut = elapsedMs >= job.Hold?.LimitMs;
        RecordSource(from, hasHoldRunOut);
        RecordTarget(to);
        if (Report.Target is not null)
        {
            Report = Report with { WasHeldThroughout = job.Hold is not null && !hasHoldRunOut && !hasHoldBroken };
            return AfterHandover(from, elapsedMs - (handedOverAtMs ??= elapsedMs));
        }

        if (IsOver(from) && IsOver(to))
        {
            HasEnded = true;
            return JobAction.None;
        }

        Stop ??= JobGuard.WhyStop(job, from?.Info, sourceSetup, to?.Info) ?? HoldFailure(from, to, elapsedMs);

        // A Valkey target cannot go on without its source, but a Redis target begins again.
        if (to is null && IsOver(from) && job.Dialect == MigrationDialect.Export)
        {
            HasEnded = true;
            return JobAction.None;
        }

        HasEnded = IsInDoubt = from is null || hasHoldRunOut || (to is null && job.Hold is null);
        return Stop is null ? JobAction.None : JobAction.Cancel;
    }

    private static bool IsOver(JobReading? reading) => reading?.Live is [];

    // A source that still claims the slots would acknowledge writes for them once its own pause has expired. After the node timeout,
    // a server that is cut off refuses writes by itself. A source that is silent now is deleting the keys.
    private JobAction AfterHandover(JobReading? from, double sinceMs)
    {
        if (from?.OwnsSlots != true)
        {
            HasEnded = true;
            return JobAction.None;
        }

        HasEnded = IsInDoubt = sinceMs > Math.Min(MostUnawareMs, sourceSetup.NodeTimeoutMs ?? DefaultNodeTimeoutMs);
        return sinceMs > UnawareMs || IsOver(from) ? JobAction.Hold : JobAction.None;
    }

    private JobStop? HoldFailure(JobReading? from, JobReading? to, double elapsedMs)
    {
        if (job.Hold is not { } hold)
        {
            return null;
        }

        if (from is null || to is null || from.Info["role"] != "master")
        {
            return new JobStop("A server stopped answering, or failed over, while the source's writes were held.", IsFailure: true);
        }

        if (hasHoldBroken)
        {
            return new JobStop("The source accepted writes that were to be held. Another client may have unpaused it.", IsFailure: true);
        }

        if (elapsedMs <= hold.DeadlineMs)
        {
            return null;
        }

        Report = Report with { OutlastedHold = true };
        return new JobStop($"The job would have held the source's writes for over {Words.Milliseconds(hold.DeadlineMs)}.", IsFailure: true);
    }

    private void RecordSource(JobReading? from, bool hasHoldRunOut)
    {
        if (from is null || Report.SourceAfter is not null)
        {
            return;
        }

        // Writes after the end of the hold do not tell when the job handed over. The server's record of the job does.
        hasHoldBroken |= job.Hold is not null && !hasHoldRunOut && atStart.Until(KeyActivity.Of(from.Info)) is not { Writes: 0 };
        Report = Report with
        {
            Source = from.Sample ?? Report.Source,
            SourceAfter = from.OwnsSlots ? null : KeyActivity.Of(from.Info),
            Exposure = job.Hold is null || hasHoldBroken ? JobGuard.Exposure(from.Info, sourceSetup) : null,
        };
    }

    private void RecordTarget(JobReading? to)
    {
        if (to is null || Report.Target is not null)
        {
            return;
        }

        Report = to.OwnsSlots ? Report with { Target = to.Sample } : Report with { TargetBefore = KeyActivity.Of(to.Info) };
    }
}
