using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>The rules of <see cref="MoveChecks"/> between a change of owner and "done".</summary>
/// <remarks>No engine offers a digest, so keys are counted.</remarks>
internal static class HandoverRules
{
    // A source that gives up ends its pause, and acknowledges writes until it hears that the target has taken the slots after all.
    // After a failover during the copy, Redis repeats the job from the new primary, so the former one's failure says nothing.
    // Nor does that of an earlier attempt, which is the source's newest if its list was read just before this one began.
    // Our own hold covers a cancellation that came too late, if the source gave up the slots within it.
    public static IEnumerable<Objection?> SourceSucceeded(HandoverCase handover) => handover.View.Servers
        .Where(_ => handover.Job.Report is not { WasHeldThroughout: true, SourceAfter: not null })
        .Where(server => server.Id == handover.Job.Source && (handover.Source is null || handover.Source.Primary.Id == server.Id))
        .Select(source => source.NewestJob(handover.Job.Slots) is { IsLive: false, HasSucceeded: false, IsImport: false } job
            && (handover.Target.Primary.NewestJob(handover.Job.Slots)?.Id ?? job.Id) == job.Id
            ? new Objection(
                source, $"The source may have acknowledged writes after the handover, and those are lost. {source.Name}: {job.Outcome}.")
            : null);

    public static IEnumerable<Objection?> NothingRejected(HandoverCase handover)
    {
        var primary = handover.Target.Primary;
        var rejected = JobGuard.Rejections(handover.Job, primary.Now?.Info);

        // A Redis that has the fix begins the import again after a rejection.
        var wasRepeated = rejected > 0 && primary.NewestJob(handover.Job.Slots)?.Retries > 0
            && !EngineDefects.RejectedWrites.Affects(primary.Now!.Info);
        yield return Objection.If(rejected > 0 && !wasRepeated, primary, () =>
            $"{primary.Name} rejected {rejected} of the job's commands, so keys or writes are lost. Its log names them.");
    }

    public static IEnumerable<Objection?> WritesProtected(HandoverCase handover)
    {
        var (job, source) = (handover.Job, handover.FormerOwner ?? handover.Target.Primary);
        if (job.Report?.Exposure is { } exposure)
        {
            yield return new(source, $"Writes during the move may be lost: they were not held, and the source {exposure}.");
        }

        // If the control plane was down or late, the servers' own record tells whether the job ended within its hold.
        var wasHeld = job.Report?.WasHeldThroughout == true || DurationMs(handover) <= WriteHold.ReserveMs;
        if (job.Hold is { } hold && !wasHeld)
        {
            yield return new(source, $"Writes during the move may be lost: the job outlasted their hold, and the source {hold.Cause}.");
        }

        if (job is { Hold: null, Report: null or { SourceAfter: null } } && handover.FormerOwner?.Now is { } now
            && JobGuard.Exposure(now.Info, now.Setup) is { } cause)
        {
            yield return new(source, $"Writes during the move may be lost: they were not held, and the source {cause}.");
        }
    }

    public static IEnumerable<Objection?> KeysArrived(HandoverCase handover)
    {
        var (job, primary) = (handover.Job, handover.Target.Primary);
        if (Verification(handover) is { Passed: false } failed)
        {
            var kind = failed.TargetKeys < failed.SourceKeys ? "missing" : "surplus";
            var unexplained = Math.Abs(failed.TargetKeys - failed.SourceKeys) - failed.ExplainedKeys;
            yield return new(
                primary, $"{primary.Name} has {failed.TargetKeys} keys in slots {job.Slots.Brief()}; the source had {failed.SourceKeys}. "
                    + $"Writes, expiry and eviction do not explain {Words.Keys(unexplained)} {kind}. Check the data.");
        }

        var isBehind = primary.Id != job.Target && primary.Now?.Info.Number("second_repl_offset") is > 0 and var promotedAt
            && promotedAt <= job.Offset;
        yield return Objection.If(isBehind && handover.Counts.Sample?.Keys < job.Keys, primary, () =>
            $"{primary.Name} took over before it had replicated the whole move. Keys may be lost.");
    }

    /// <summary>The comparison at the handover, or the present one if only that fails. Null before the target is counted.</summary>
    public static KeyVerification? Verification(HandoverCase handover)
    {
        var job = handover.Job;
        var report = job.Report ?? new JobReport { Source = new KeyCount(job.Keys, job.SourceBefore), TargetBefore = job.TargetBefore };
        if (report.SourceAfter is null && handover.FormerOwner?.Now is { } source)
        {
            report = report with { SourceAfter = KeyActivity.Of(source.Info) };
        }

        var results = new[] { report.Target, handover.Counts.Sample }.OfType<KeyCount>().Select(s => KeyBalance.Of(report, s)).ToList();
        return results.Find(result => !result.Passed) ?? results.FirstOrDefault();
    }

    /// <summary>How a job was verified, as a sentence.</summary>
    /// <param name="job">Has a verification.</param>
    public static string Describe(SlotJob job)
    {
        var verified = job.Verification!;
        if (job.Report?.Target is null)
        {
            return $"Verified late, because the control plane did not see the handover: the source had {Words.Keys(verified.SourceKeys)} "
                + $"before it, and the target has {Words.Keys(verified.TargetKeys)} now. Writes since then could hide missing keys.";
        }

        var how = verified.HeldMs is { } heldMs ? $"with writes held for {Words.Milliseconds(heldMs)}" : "at the handover";
        return verified.SourceKeys == verified.TargetKeys
            ? $"Verified {how}: source and target both counted {Words.Keys(verified.TargetKeys)}."
            : $"Verified {how}: the source counted {Words.Keys(verified.SourceKeys)}, and the target {Words.Keys(verified.TargetKeys)}. "
                + "Writes, expiry or eviction between the counts explain the difference.";
    }

    public static IEnumerable<Objection?> Settled(HandoverCase handover)
    {
        var (job, counts, primary) = (handover.Job, handover.Counts, handover.Target.Primary);
        yield return Objection.If(primary.Now is null || counts.Sample is null, primary, () =>
            $"The keys on {primary.Name} cannot be counted. {(primary.Now is null ? primary.Error : counts.Error)}");
        yield return Objection.If(handover.IsListed, primary, () => "The servers are finishing the job.");
        foreach (var other in handover.View.Shards.Select(shard => shard.Primary).Where(other => !Names(other, primary, job)))
        {
            yield return new(other, $"{other.Name} does not name {primary.Name} as the owner yet.");
        }

        if (handover.Source?.Primary is { } source && counts.Source != 0)
        {
            yield return new(source, counts.Source is null
                ? $"The keys on {source.Name} cannot be counted. {counts.Error}" : $"{source.Name} still holds keys of the slots.");
        }

        if (handover.Source?.Primary is { Now.Info.IsTrimming: true } trimming)
        {
            yield return new(trimming, $"{trimming.Name} is still deleting the moved keys.");
        }

        foreach (var replica in handover.Target.Replicas.Where(r => job.Replicas.Contains(r.Id) && !HasCaughtUp(r, job)))
        {
            yield return new(replica, $"The target's replica {replica.Name} has not replicated the move yet.");
        }
    }

    private static long? DurationMs(HandoverCase handover) =>
        new[] { handover.FormerOwner, handover.Target.Primary }.Max(server => server?.NewestJob(handover.Job.Slots)?.MostMs);

    private static bool Names(Server primary, Server owner, SlotJob job) =>
        primary.Now?.View.FirstOrDefault(line => line.Id == owner.Id) is { } line && !job.Slots.Slots.Except(line.Slots.Slots).Any();

    private static bool HasCaughtUp(Server replica, SlotJob job) =>
        replica.Now?.Info is { IsLinkedToPrimary: true } info && info.ReplicationOffset >= job.Offset;
}
