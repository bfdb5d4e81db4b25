using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>A shard's primary as it was last seen.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
internal sealed record PrimaryMark(string Server, string RunId, int Segments, ServerVitals Vitals);

/// <summary>Finds the shards whose keys vanished in a restart, a failover or a flush.</summary>
internal static class DataLoss
{
    /// <summary>Clients and expiry can remove this share of the keys, or this many, between two polls.</summary>
    private const double OrdinaryShare = 0.2, OrdinaryKeys = 100;

    /// <summary>After a longer gap, keys with a TTL may simply have expired.</summary>
    private static readonly TimeSpan Comparable = TimeSpan.FromMinutes(2);

    /// <param name="marks">By shard. A shard keeps its mark while its primary is down or loading.</param>
    public static (List<Condition> Losses, Dictionary<int, PrimaryMark> Marks) Find(
        IReadOnlyDictionary<int, PrimaryMark> marks, FleetState state, params IReadOnlyList<Silence> silences)
    {
        var (losses, next) = (new List<Condition>(), marks.ToDictionary());
        if (state.Map.SegmentCount == 0)
        {
            return (losses, next);
        }

        next.Clear();
        foreach (var (shard, segments) in state.Map.Owners.CountBy(owner => owner))
        {
            var before = marks.GetValueOrDefault(shard.Value);
            if (state.Find(state.LeaderOf(shard)) is { Vitals: { } vitals } primary)
            {
                var now = next[shard.Value] = new PrimaryMark(primary.Member.Name, primary.RunId, segments, vitals);
                if (before is not null && Between(before, now, silences) is { } loss && !losses.Contains(loss))
                {
                    losses.Add(loss);
                }
            }
            else if (before is not null)
            {
                next[shard.Value] = before;
            }
        }

        return (losses, next);
    }

    private static Condition? Between(PrimaryMark before, PrimaryMark now, IReadOnlyList<Silence> silences)
    {
        var (had, has) = (before.Vitals, now.Vitals);
        if (now.RunId == before.RunId)
        {
            return has.Flushes > had.Flushes && HasShrunk(before, now) && !silences.Any(silence => silence.ExpectsFlush(now.Server))
                ? Loss("A client ran FLUSHALL or FLUSHDB, or flushed slots. If that is routine, declare it with: silences add --flushes.")
                : null;
        }

        if (has.IsDurable)
        {
            return null;
        }

        if (now.Server != before.Server)
        {
            return HasShrunk(before, now) ? Loss($"It took over from {before.Server} without all of the data.") : null;
        }

        // Clients can refill a cache before the next poll, so the count alone would miss this.
        if (has.StartedEmpty && had.Keys > 0)
        {
            return Loss("It restarted empty and stayed the primary, so any replicas copy the empty data set. "
                + "Turn persistence on, or delay restarts until a replica has taken over.");
        }

        // Keys that expired while it was down are loaded first, and so are counted.
        var isEmpty = now.Segments >= before.Segments && had.Keys > OrdinaryKeys
            && has.Keys + has.ExpiredKeys + has.EvictedKeys < OrdinaryShare * had.Keys;
        return isEmpty || HasShrunk(before, now) ? Loss("It restarted from a missing or outdated file.") : null;

        Condition Loss(string how)
        {
            var holder = has.IsDurable ? "Its replicas" : "Its shard";
            var evidence = FormattableString.Invariant($"{holder} had {had.Keys:N0} keys, and {has.Keys:N0} afterwards.");
            var rule = ConditionTable.DataLost;
            return rule.On(now.Server, $"Keys were lost on {now.Server}", $"{evidence} {how} {rule.Remedy}") with
            {
                Instance = $"{now.RunId}/{has.Flushes}",
            };
        }
    }

    private static bool HasShrunk(PrimaryMark before, PrimaryMark now)
    {
        var (had, has) = (before.Vitals, now.Vitals);
        var (was, left) = has.At - had.At <= Comparable ? (had.Keys, has.Keys) : (had.PermanentKeys, has.PermanentKeys);
        var expected = was * Math.Min(1, (double)now.Segments / before.Segments);
        var isEmptied = has.Keys == 0 && had.PermanentKeys > 0 && now.Segments >= before.Segments;
        return isEmptied || expected - left > Math.Max(OrdinaryKeys, OrdinaryShare * expected);
    }
}
