using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>The checks between a change of owner and "done". Neither engine offers a digest, so keys are counted.</summary>
internal static class HandoverChecks
{
    /// <summary>
    /// Keys expire and are deleted during a move, so only the loss of more than half of them, and more than this, is reported.
    /// </summary>
    private const int ToleratedKeys = 10;

    /// <summary>Null if the job is done.</summary>
    /// <param name="source">Null if it gave up its last slot and became a replica.</param>
    /// <param name="isListed">A primary still lists the job as running.</param>
    public static Obstacle? WhyNotDone(
        SlotJob job, ClusterView view, RedisShard? source, RedisShard target, JobCounts counts, bool isListed)
    {
        var primary = target.Primary;
        if (primary.Now is not { } now || counts.Target is not { } keys)
        {
            return new Obstacle($"The keys on {primary.Name} cannot be counted. {(primary.Now is null ? primary.Error : counts.Error)}");
        }

        if (keys < (job.Keys / 2) - ToleratedKeys)
        {
            return new Obstacle($"{primary.Name} has {keys} keys in the slots; the source had {job.Keys}. Check them.", IsFinal: true);
        }

        if (primary.Id != job.Target && now.Info.Number("second_repl_offset") is > 0 and var promotedAt && promotedAt <= job.Offset
            && keys < job.Keys)
        {
            return new Obstacle($"{primary.Name} took over before it had replicated the whole move. Keys may be lost.", IsFinal: true);
        }

        var reason = (isListed ? "The servers are finishing the job." : null)
            ?? view.Shards.Select(s => s.Primary).Where(p => !Names(p, primary, job))
                .Select(p => $"{p.Name} does not name {primary.Name} as the owner yet.").FirstOrDefault()
            ?? (source is null || counts.Source == 0 ? null
                : counts.Source is null ? $"The keys on {source.Primary.Name} cannot be counted. {counts.Error}"
                : $"{source.Primary.Name} still holds keys of the slots.")
            ?? target.Replicas.Where(r => job.Replicas.Contains(r.Id) && !HasCaughtUp(r, job))
                .Select(r => $"The target's replica {r.Name} has not replicated the move yet.").FirstOrDefault();
        return reason is null ? null : new Obstacle(reason);
    }

    private static bool Names(Server primary, Server owner, SlotJob job) =>
        primary.Now?.View.FirstOrDefault(line => line.Id == owner.Id) is { } line && !job.Slots.Slots.Except(line.Slots.Slots).Any();

    private static bool HasCaughtUp(Server replica, SlotJob job) =>
        replica.Now?.Info is { IsLinkedToPrimary: true } info && info.ReplicationOffset >= job.Offset;
}
