using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Redis.Eviction;

/// <summary>
/// The leader's side of eviction: picks victims by this node's policy and proposes their deletion as ordinary writes, which replicas,
/// migrations and WATCH therefore see like a client's. Use it on the raft loop's thread, the only one that changes tables.
/// </summary>
internal sealed class Evictor(IGroupHost host, Random random)
{
    // For each shard, the applied index after its last batch.
    private readonly Dictionary<ShardId, ulong> evictedThrough = [];
    private readonly HashSet<ShardId> evicting = [];
    private readonly CommandEncoder encoder = new();
    private long evictedKeys;

    /// <summary>Safe on any thread.</summary>
    public long EvictedKeys => Volatile.Read(ref evictedKeys);

    /// <summary>Calls <paramref name="respond"/> exactly once, after the deletions, if any, have ended.</summary>
    public void Serve(EvictionRequest request, EvictionPolicy policy, Action<EvictionOffer> respond)
    {
        // Until the requester has applied the last batch, its memory use is outdated. This also merges the requests of several replicas.
        var isCurrent = request.Shards.All(s => !evicting.Contains(s.Shard) && s.Applied >= evictedThrough.GetValueOrDefault(s.Shard));
        var segments = LedSegments(request);
        var victims = request.Bytes > 0 && isCurrent && !host.Writer.IsDiskFull ? Sampler(segments, policy).Pick(request.Bytes) : [];
        var shards = victims.Select(victim => segments[victim.Table].Shard).Distinct().ToList();
        evicting.UnionWith(shards.Select(shard => shard.Shard));
        var batch = new Batch(this, host.Loop, victims.Count, () =>
        {
            foreach (var shard in shards)
            {
                evicting.Remove(shard.Shard);
                evictedThrough[shard.Shard] = shard.Machine.AppliedIndex;
            }

            respond(new EvictionOffer(request.Round, Sampler(LedSegments(request), policy).Offer()));
        });

        foreach (var (table, key) in victims)
        {
            var (shard, segment) = segments[table];

            // Past admission, whose queue may be waiting for this very deletion.
            shard.Work.Add(NodeWork.Eviction, 0, 1);
            new ShardProposal(shard, ShardEntryKind.Command, segment.Id, Deletion(key, policy), batch).Propose(host.Loop.Now);
        }

        batch.Release();
    }

    private VictimSampler Sampler(List<(ShardReplica Shard, SegmentReplica Segment)> segments, EvictionPolicy policy) =>
        new(segments.ConvertAll(led => led.Segment.Table!), policy, random);

    private List<(ShardReplica Shard, SegmentReplica Segment)> LedSegments(EvictionRequest request)
    {
        var wanted = request.Shards.Select(s => s.Shard).ToHashSet();
        var led = host.Shards.Where(shard => shard.ServingTerm != 0 && wanted.Contains(shard.Shard));
        return [.. led.SelectMany(shard => shard.Machine.Owned, (shard, segment) => (shard, segment))];
    }

    /// <summary>A volatile policy must spare a key that loses its expiry before the deletion is applied.</summary>
    private byte[] Deletion(byte[] key, EvictionPolicy policy)
    {
        encoder.Clear();
        return (policy.IsVolatile ? encoder.Add("PEXPIREAT"u8).Add(key).Add(1).Add("XX"u8) : encoder.Add("DEL"u8).Add(key)).ToArray();
    }

    /// <summary>Waits for the deletions and for <see cref="Release"/>. It ends outside of the apply that completes the last one.</summary>
    private sealed class Batch(Evictor evictor, RaftLoop loop, int deletions, Action done) : IProposalWaiter
    {
        private int pending = deletions + 1;

        public int Protocol => 2;

        public void Complete(ProposalOutcome outcome, ReadOnlySpan<byte> reply)
        {
            if (outcome == ProposalOutcome.Applied && reply.SequenceEqual(":1\r\n"u8))
            {
                Interlocked.Increment(ref evictor.evictedKeys);
                Probe.Hit(RarePath.Eviction);
            }

            Release();
        }

        public void Release()
        {
            if (--pending == 0)
            {
                loop.Post(done);
            }
        }
    }
}
