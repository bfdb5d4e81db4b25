using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>The rules of <see cref="MoveChecks"/> between a change of owner and "done".</summary>
/// <remarks>No engine offers a digest, so keys are counted.</remarks>
internal static class HandoverRules
{
    /// <summary>Clients delete keys during a move, so only the loss of more than half of them, and more than this, is reported.</summary>
    private const int ToleratedKeys = 10;

    // A source that gives up ends its pause, and acknowledges writes until it hears that the target has taken the slots after all.
    // After a failover during the copy, Redis repeats the job from the new primary, so the former one's failure says nothing.
    // Nor does that of an earlier attempt, which is the source's newest if its list was read just before this one began.
    public static IEnumerable<Objection?> SourceSucceeded(HandoverCase handover) => handover.View.Servers
        .Where(server => server.Id == handover.Job.Source && (handover.Source is null || handover.Source.Primary.Id == server.Id))
        .Select(source => source.NewestJob(handover.Job.Slots) is { IsLive: false, HasSucceeded: false, IsImport: false } job
            && (handover.Target.Primary.NewestJob(handover.Job.Slots)?.Id ?? job.Id) == job.Id
            ? new Objection(
                source, $"The source may have acknowledged writes after the handover, and those are lost. {source.Name}: {job.Outcome}.")
            : null);

    public static IEnumerable<Objection?> KeysArrived(HandoverCase handover)
    {
        var (job, primary) = (handover.Job, handover.Target.Primary);
        if (primary.Now is not { } now || handover.Counts.Target is not { } keys)
        {
            yield break;
        }

        var source = handover.View.Servers.FirstOrDefault(server => server.Id == job.Source);
        var expected = job.Keys - (job.SourceBefore?.RemovedSince(source) ?? 0) - (job.TargetBefore?.RemovedSince(primary) ?? 0);
        yield return Objection.If(keys < (expected / 2) - ToleratedKeys, primary, () =>
            $"{primary.Name} has {keys} keys in the slots; the source had {job.Keys}. Check them.");

        var isBehind = primary.Id != job.Target && now.Info.Number("second_repl_offset") is > 0 and var promotedAt
            && promotedAt <= job.Offset;
        yield return Objection.If(isBehind && keys < job.Keys, primary, () =>
            $"{primary.Name} took over before it had replicated the whole move. Keys may be lost.");
    }

    public static IEnumerable<Objection?> Settled(HandoverCase handover)
    {
        var (job, counts, primary) = (handover.Job, handover.Counts, handover.Target.Primary);
        yield return Objection.If(primary.Now is null || counts.Target is null, primary, () =>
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

    private static bool Names(Server primary, Server owner, SlotJob job) =>
        primary.Now?.View.FirstOrDefault(line => line.Id == owner.Id) is { } line && !job.Slots.Slots.Except(line.Slots.Slots).Any();

    private static bool HasCaughtUp(Server replica, SlotJob job) =>
        replica.Now?.Info is { IsLinkedToPrimary: true } info && info.ReplicationOffset >= job.Offset;
}
