using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Eviction;

/// <summary>Keeps a node below its memory limit under an eviction policy. Runs on the raft loop.</summary>
internal sealed class EvictionDriver(IGroupHost host, MemoryBudget memory, ClientServices clients, PeerHub hub, Random random)
    : IMetricsSource
{
    // Copying this much takes about a millisecond.
    private const long CompactBytesPerStep = 4 << 20;

    private readonly Evictor evictor = new(host, random);
    private readonly EvictionPressure pressure = new();
    private readonly EvictionRounds rounds = new();
    private readonly UsageClock clock = new();
    private EvictionPolicy policy = EvictionPolicy.NoEviction;
    private bool isStepPosted;
    private bool wasFull;

    /// <summary>Keys that this node has evicted as a leader. Safe on any thread.</summary>
    public long EvictedKeys => evictor.EvictedKeys;

    private bool Evicts => policy.Order != EvictionOrder.None;

    /// <summary>Registers the handlers. Call it before the loop starts.</summary>
    public void Listen()
    {
        hub.Handle(PeerFrameKind.EvictionRequest, (from, frame) => Post(EvictionRequest.Read(frame), request => Serve(from, request)));
        hub.Handle(PeerFrameKind.EvictionOffer, (from, frame) => Post(EvictionOffer.Read(frame), offer => OnOffer(from, offer)));
        clients.Config.Changed += () => host.Loop.Post(Configure);
        host.Loop.Post(Configure);
        host.Loop.Ticked += OnTick;
        host.Loop.Applied += Watch;
    }

    /// <inheritdoc/>
    public IEnumerable<Metric> Metrics() =>
        [Metric.Counter("shardconsole_evicted_keys_total", "Keys that the node has evicted as a leader.", EvictedKeys)];

    private void Configure()
    {
        policy = EvictionPolicy.Find(clients.Config.Word("maxmemory-policy"))!;
        pressure.Observe(0, maxBytes: 0, host.Loop.Now);
        rounds.OnRelieved();
        TrackUsage();
        Observe();
    }

    private void OnTick(long now)
    {
        if (Evicts)
        {
            TrackUsage();
        }
    }

    /// <summary>Gives the tables that this node serves their hints, and frees those of all others.</summary>
    private void TrackUsage()
    {
        clock.Set(host.Loop.Now);
        var byFrequency = policy.Order == EvictionOrder.Lfu;
        foreach (var shard in host.Shards)
        {
            var tracks = shard.ServingTerm != 0 && (byFrequency || policy.Order == EvictionOrder.Lru);
            foreach (var table in shard.Machine.Owned.Select(segment => segment.Table).OfType<SegmentTable>())
            {
                table.Usage = !tracks ? null : table.Usage?.ByFrequency == byFrequency ? table.Usage : new KeyUsage(clock, byFrequency);
            }
        }
    }

    private void Watch()
    {
        if (!Evicts)
        {
            return;
        }

        // A posted action makes the loop look at every shard, which also resumes the writes that wait for memory.
        Observe();
        var isFull = memory.IsUndecided;
        var hasRoomAgain = wasFull && !isFull;
        wasFull = isFull;
        if (!isStepPosted && (hasRoomAgain || (pressure.WantedBytes > 0 && rounds.IsDue(host.Loop.Now))))
        {
            isStepPosted = true;
            host.Loop.Post(Step);
        }
    }

    private void Observe()
    {
        pressure.Observe(memory.UsedBytes, Evicts ? memory.MaxBytes : 0, host.Loop.Now);
        if (pressure.WantedBytes == 0)
        {
            rounds.OnRelieved();
        }

        memory.CeilingBytes = pressure.CeilingBytes;
        memory.IsEvicting = Evicts && !pressure.IsStalled && !rounds.IsExhausted;
    }

    private void Step()
    {
        isStepPosted = false;
        if (pressure.WantedBytes == 0 || !rounds.IsDue(host.Loop.Now))
        {
            return;
        }

        var isCompact = Compact();
        Observe();
        if (isCompact && pressure.WantedBytes > 0)
        {
            BeginRound();
        }
    }

    /// <summary>Frees the memory of deleted keys, in follower copies too. False if more is left for the next step.</summary>
    private bool Compact()
    {
        var budget = CompactBytesPerStep;
        foreach (var shard in host.Shards)
        {
            foreach (var segment in shard.Machine.Owned)
            {
                if (segment.Table is { MayCompact: true } table && shard.Gate(segment.Id) is var gate && gate.TryEnter())
                {
                    try
                    {
                        table.Compact(ref budget);
                    }
                    finally
                    {
                        gate.Exit();
                    }
                }
            }
        }

        return budget > 0;
    }

    private void BeginRound()
    {
        var mayAskPeers = clients.View.CommandLevel >= CollectionRows.Level;
        var byLeader = host.Shards.Where(shard => shard.Leader == hub.Self || (mayAskPeers && !shard.Leader.IsNone))
            .GroupBy(shard => shard.Leader, shard => (shard.Shard, shard.Machine.AppliedIndex)).ToList();
        var chosen = rounds.Begin(byLeader.ConvertAll(shards => shards.Key), host.Loop.Now);
        foreach (var shards in byLeader)
        {
            var request = new EvictionRequest(rounds.Round, shards.Key == chosen ? pressure.WantedBytes : 0, [.. shards]);
            if (shards.Key == hub.Self)
            {
                Serve(hub.Self, request);
            }
            else
            {
                hub.Send(shards.Key, PeerLane.Control, PeerFrameKind.EvictionRequest, request, static (message, to) => message.Write(to));
            }
        }
    }

    private void Serve(NodeId from, EvictionRequest request) => evictor.Serve(request, policy, offer =>
    {
        if (from == hub.Self)
        {
            OnOffer(from, offer);
        }
        else
        {
            hub.Send(from, PeerLane.Control, PeerFrameKind.EvictionOffer, offer, static (message, to) => message.Write(to));
        }
    });

    private void OnOffer(NodeId from, EvictionOffer offer) => rounds.OnOffer(from, offer, host.Loop.Now);

    private void Post<T>(T? message, Action<T> handle)
        where T : class
    {
        if (message is not null)
        {
            host.Loop.Post(() => handle(message));
        }
    }
}
