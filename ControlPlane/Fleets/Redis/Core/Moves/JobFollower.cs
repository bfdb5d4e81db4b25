using System.Collections.Immutable;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>The keys in a job's slots on both sides. Null where a server could not be asked.</summary>
internal sealed record JobCounts(long? Source, long? Target, string Error = "")
{
    /// <summary>The target's count with its counters; null before it owns the slots.</summary>
    public KeyCount? Sample { get; init; }
}

/// <summary>A cancel command to send.</summary>
internal sealed record JobCancel(Server Server, MigrationDialect Dialect, EngineJob Job);

/// <summary>
/// Follows one job by what the servers report: ownership decides, and the job lists explain. It needs no reply to the start command,
/// so it adopts a job after a restart in the same way.
/// </summary>
internal sealed class JobFollower(ImmutableArray<SlotMove> moves, ClusterView view, MovePolicy policy, Halt? halt, JobCounts counts)
{
    /// <summary>A job has ended only when no server has listed it for this long: a start or a handover may be in flight.</summary>
    private const long SettleMs = 1000;

    /// <summary>A Redis target retries without end.</summary>
    private const int MostEngineRetries = 5;

    /// <summary>A source that saturates can copy this many times more slowly than it did.</summary>
    private const double MostSlowdown = 40;

    private readonly SlotJob job = moves[0].Job! with
    {
        Evicted = Math.Max(moves[0].Job!.Evicted, moves[0].Job!.TargetBefore?.EvictedSince(view.Find(moves[0].To)?.Primary) ?? 0),
    };

    private readonly RedisShard? source = view.Find(moves[0].From);
    private readonly RedisShard? target = view.Find(moves[0].To);
    private readonly long now = view.At.ToUnixTimeMilliseconds();

    /// <summary>The job's runner has not ended. It may not have sent the job yet, and has the counts of the handover.</summary>
    public bool IsTracked { get; init; }

    // Progress is counted in keys, and a single key can hold all of a job's bytes.
    private long DeadlineMs => policy.DeadlineMs + (long)(1000 * MostSlowdown * job.Bytes / job.BytesPerSecond);

    private MoveProgress Progress => Math.Min(1, (counts.Target ?? 0) / Math.Max(1.0, job.Keys)) is var copied
        && copied > moves[0].Progress.Copied
        ? new MoveProgress(Copied: copied, CopiedUnixMs: now)
        : new MoveProgress(Copied: moves[0].Progress.Copied, CopiedUnixMs: moves[0].Progress.CopiedUnixMs);

    private long StuckMs => now - Math.Max(job.SentUnixMs, Progress.CopiedUnixMs);

    private string Overdue => job.SpansDatabases
        ? $"The job did not finish within {DeadlineMs / 1000} s, and its progress outside database 0 is unknown."
        : $"The job made no progress for {DeadlineMs / 1000} s.";

    /// <summary>The moves after a failed attempt: queued again, or ended after the last one.</summary>
    public static IEnumerable<SlotMove> Failed(IEnumerable<SlotMove> moves, Obstacle why, long now) => moves.Select(move =>
        move.Phase == MigrationPhase.Aborting || why.IsFinal ? move.Abort(now, why.Reason)
        : move.Attempt >= MovePolicy.MostAttempts ? move.Abort(now, $"Failed {move.Attempt} times. {why.Reason}")
        : move.Enter(MigrationPhase.Preparing, now, $"Attempt {move.Attempt} failed. {why.Reason}") with
        {
            Attempt = move.Attempt + 1,
            NotBeforeUnixMs = now + (2000 * move.Attempt),
        });

    /// <summary>The job's moves after this poll, and the cancel command that is due.</summary>
    public (IEnumerable<SlotMove> Moves, JobCancel? Cancel) Run()
    {
        var (next, cancel) = Step();
        return (next.Select(m => m.Job!.Evicted == job.Evicted ? m : m with { Job = m.Job with { Evicted = job.Evicted } }), cancel);
    }

    private (IEnumerable<SlotMove> Moves, JobCancel? Cancel) Step()
    {
        var listed = view.Servers.Where(s => s.Line.IsPrimary)
            .SelectMany(s => s.LiveJobs.Where(j => j.Slots == job.Slots).Select(j => (Server: s, Job: j))).ToList();
        var hasHandedOver = view.Owns(moves[0].To, job.Slots);
        if (IsTracked && (hasHandedOver || listed.Count == 0))
        {
            return (moves, null);
        }

        if (hasHandedOver)
        {
            return (Confirm(isListed: listed.Count > 0), null);
        }

        if (job.HandedOverUnixMs > 0)
        {
            return (Unconfirmed($"{view.NameOf(moves[0].To)} lost the slots again. Check their keys."), null);
        }

        return listed.Count > 0 ? Copying(listed) : (Ended(), null);
    }

    private (IEnumerable<SlotMove>, JobCancel?) Copying(List<(Server Server, EngineJob Job)> listed)
    {
        var current = Harm(hasEnded: false) is { } harm
            ? [.. moves.Select(m => m.Enter(MigrationPhase.Aborting, now, harm.Reason))] : moves;
        var stop = job.Stop ?? WhyStop(current, listed) ?? WhyUnsafe();
        var (server, controlled) = listed.Find(l => l.Job.IsImport == (job.Dialect == MigrationDialect.Import));

        // Valkey can only cancel all migrations of a source.
        var foreign = job.Dialect == MigrationDialect.Export
            ? server?.LiveJobs.FirstOrDefault(j => j.Slots != job.Slots && !j.IsImport) : null;
        var waiting = stop is null ? null
            : !policy.AllowMoves ? "The job is not cancelled, because ShardConsole runs without --allow-moves."
            : foreign is not null ? "The job is not cancelled yet, because that would also end another tool's migration of slots "
                + $"{foreign.Slots.Brief()} on {server!.Name}."
            : server is null ? "The node that can cancel the job does not list it, and the other node has not abandoned it yet."
            : null;
        var phase = listed.Exists(l => l.Job.IsHandingOver) ? MigrationPhase.CuttingOver : MigrationPhase.Shadowing;
        var progress = Progress with { WaitingFor = waiting };
        var advanced = current.Select(m => m.Phase == MigrationPhase.Shadowing ? m.Enter(phase, now, "Handing over the slots.") : m);
        return (
            advanced.Select(m => m with { Job = job with { Stop = stop }, Progress = progress }),
            stop is not null && waiting is null ? new JobCancel(server!, job.Dialect, controlled) : null);
    }

    // Another attempt would do the same harm. Until the target lists a running job, its newest can be that of an earlier move.
    private Obstacle? Harm(bool hasEnded) => target is null ? null
        : target.Primary.NewestJob(job.Slots) is { RanOutOfMemory: true } failed && (hasEnded || failed.IsLive)
            ? new Obstacle($"{target.Primary.Name}: {failed.Outcome}. Raise its maxmemory, or choose another primary.", IsFinal: true)
        : target.Primary.NewestJob(job.Slots) is { Denial: { } denial } && hasEnded
            ? new Obstacle($"{target.Primary.Name} refused the job. {denial.Describe()}", IsFinal: true)
        : MoveChecks.First(new CopyCase(view.Topology, job, target) { Pair = Pair() });

    private PairCase? Pair() =>
        source?.Primary.Now is null || target?.Primary.Now is null ? null : new PairCase(view.Topology, policy, source, target);

    private JobStop? WhyUnsafe()
    {
        if (job is { Hold: not null, Report: null } && !IsTracked)
        {
            return new JobStop("The control plane restarted while the source's writes were held.", IsFailure: false);
        }

        return JobGuard.WhyStop(job, source?.Primary.Now?.Info, source?.Primary.Now?.Setup, target?.Primary.Now?.Info);
    }

    private JobStop? WhyStop(ImmutableArray<SlotMove> current, List<(Server Server, EngineJob Job)> listed) =>
        halt is not null ? new JobStop($"Rebalancing was paused by {halt.By}.", IsFailure: false)
        : current.Any(m => m.Phase == MigrationPhase.Aborting)
        ? new JobStop("Another move of the same job was cancelled.", IsFailure: false)
        : listed.Exists(l => l.Job.IsImport && l.Job.Retries >= MostEngineRetries) ? new JobStop(Messages(), IsFailure: true)
        : StuckMs > DeadlineMs ? new JobStop($"{Overdue} {Messages()}", IsFailure: true)
        : null;

    private IEnumerable<SlotMove> Ended()
    {
        if (new[] { source?.Primary, target?.Primary }.FirstOrDefault(s =>
            s is { Now: null or { Setup.DeniedJobList: not null } }) is { } silent)
        {
            var waiting = $"{silent.Name} does not report whether the job is still running. {silent.Error}".TrimEnd();
            return StuckMs > DeadlineMs + policy.DeadlineMs
                ? moves.Select(m => m.Abort(now, $"The outcome is unknown: {waiting} The slots may still move."))
                : moves.Select(m => m with { Progress = Progress with { WaitingFor = waiting } });
        }

        var since = moves[0].Progress.QuietSinceUnixMs is > 0 and var quiet ? quiet : now;
        if (now - since < SettleMs)
        {
            return moves.Select(m => m with { Progress = new MoveProgress(QuietSinceUnixMs: since) });
        }

        var stop = job.Stop ?? (halt is null ? null : new JobStop($"Rebalancing was paused by {halt.By}.", IsFailure: false));
        return stop is { IsFailure: false }
            ? moves.Select(m =>
            m.Phase == MigrationPhase.Aborting ? m.Abort(now, m.Log[^1].Reason) : m.Enter(MigrationPhase.Preparing, now, stop.Reason))
            : Failed(moves, Harm(hasEnded: true) ?? new Obstacle(stop?.Reason ?? Messages()), now);
    }

    /// <summary>The newest word of both primaries on these slots.</summary>
    private string Messages()
    {
        var said = new[] { source?.Primary, target?.Primary }
            .Select(s => s?.NewestJob(job.Slots) is { } newest ? $"{s.Name}: {newest.Outcome}." : null).OfType<string>().ToList();
        return said.Count > 0
            ? string.Join(' ', said) : "Neither primary knows the job: it was never received, or lost in a restart or failover.";
    }

    private IEnumerable<SlotMove> Confirm(bool isListed)
    {
        var primary = target!.Primary;
        var handedOver = job with
        {
            HandedOverUnixMs = job.HandedOverUnixMs > 0 ? job.HandedOverUnixMs : now,
            Offset = job.Offset ?? primary.Now?.Info.ReplicationOffset,
        };
        var handover = new HandoverCase(view, handedOver, source, target, counts, isListed);
        handedOver = handedOver with { Verification = HandoverRules.Verification(handover) ?? job.Verification };
        var reason = moves.Any(m => m.Phase == MigrationPhase.Aborting)
            ? "The slots changed owner before the job could be cancelled." : "The target owns the slots.";
        var current = moves.Select(m => m.Enter(MigrationPhase.Cleaning, now, reason) with { Job = handedOver }).ToList();
        var done = job.Replicas.IsEmpty ? "All primaries name the target. It has no replica."
            : "All primaries name the target, and its replicas have the keys.";
        return MoveChecks.First(handover) switch
        {
            null => current.Select(m =>
                m.Enter(MigrationPhase.Done, now, $"{HandoverRules.Describe(handedOver)} {done}")),
            { } why when why.IsFinal || now - handedOver.HandedOverUnixMs > policy.DeadlineMs =>
                current.Select(m => m.Abort(now, why.Reason)),
            { } why => current.Select(m => m with { Progress = new MoveProgress(why.Reason, Copied: 1) }),
        };
    }

    private IEnumerable<SlotMove> Unconfirmed(string reason) => moves.Select(m => m.Abort(now, reason));
}
