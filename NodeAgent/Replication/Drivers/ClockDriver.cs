using ShardConsole.NodeAgent.Coordination.Clocks;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Drivers;

/// <summary>Runs <see cref="ClockCore"/> on the raft loop: polls peers, publishes the time and corrects shards that ran ahead.</summary>
internal sealed partial class ClockDriver(
    IGroupHost host, ClusterKnowledge knowledge, PeerHub hub, ClusterClock clock, ILogger<ClockDriver> log) : IMetricsSource
{
    private const long MaxReadMicros = 1000;
    private const long WarnSkewMicros = 2 * ClockCore.ToleranceMicros;

    private readonly ClockCore core = new(hub.Self);
    private readonly HashSet<NodeId> members = [];
    private readonly HashSet<ShardId> shardsAhead = [];
    private bool hasTicked;
    private bool warnedOfSkew;

    /// <summary>Registers the frame handlers and the tick. Call before the ports open.</summary>
    public void Listen()
    {
        hub.Handle(PeerFrameKind.ClockRequest, OnRequest);
        hub.Handle(PeerFrameKind.ClockResponse, OnResponse);
        host.Loop.Ticked += _ => Tick();
    }

    /// <inheritdoc/>
    public IEnumerable<Metric> Metrics() =>
    [
        Metric.Gauge("shardconsole_clock_offset_seconds", "System clock minus cluster time; positive if ahead.", core.SkewMicros / 1e6),
        Metric.Gauge("shardconsole_clock_majority", "1 while a majority of the members' clocks agree.", core.HasMajority ? 1 : 0),
    ];

    private void OnRequest(NodeId from, ReadOnlySpan<byte> frame)
    {
        if (ClockMessage.Read(frame) is { } request)
        {
            Send(from, PeerFrameKind.ClockResponse, request with { WallMicros = clock.WallMicros, ClusterMicros = clock.VerifiedMicros });
        }
    }

    private void OnResponse(NodeId from, ReadOnlySpan<byte> frame)
    {
        if (ClockMessage.Read(frame) is not { } response)
        {
            return;
        }

        var receivedAt = clock.MonotonicMicros;
        host.Loop.Post(() =>
        {
            core.OnResponse(from, response, receivedAt);
            if (core.Status == ClockStatus.Unknown && members.Count > 0)
            {
                Update();
            }
        });
    }

    private void Tick()
    {
        // The first tick precedes the replay of the logs, which may name more members than the genesis does.
        if (!hasTicked || host.Genesis is null)
        {
            hasTicked = true;
            return;
        }

        if (core.MaybePoll(clock.MonotonicMicros) is { } poll)
        {
            members.Clear();
            members.UnionWith(knowledge.Members.Keys);
            members.UnionWith(host.Shards.SelectMany(s => s.Core.Configuration.Voters).Select(id => new NodeId(id)));
            foreach (var peer in members.Where(m => m != hub.Self))
            {
                Send(peer, PeerFrameKind.ClockRequest, poll);
            }
        }

        Update();
        CorrectShards();
    }

    private void Update()
    {
        var (before, wall, after) = (clock.MonotonicMicros, clock.WallMicros, clock.MonotonicMicros);
        var previous = core.Status;

        // If the thread was preempted between the two clocks, their difference is wrong.
        if (after - before <= MaxReadMicros)
        {
            core.Update(before, wall, members, host.Shards.Any(s => s.Core.Role == RaftRole.Leader));
        }

        clock.Publish(core);
        Report(previous);
    }

    /// <summary>Leaders already ignore a time above the ceiling. An entry also removes it from an idle shard's state.</summary>
    private void CorrectShards()
    {
        foreach (var shard in host.Shards)
        {
            if (shard.Machine.GroupTimeMs <= clock.CeilingMs)
            {
                shardsAhead.Remove(shard.Shard);
                continue;
            }

            if (shardsAhead.Add(shard.Shard))
            {
                Log.ShardAhead(log, shard.Shard, (shard.Machine.GroupTimeMs - clock.GetUtcNow().ToUnixTimeMilliseconds()) / 1e3);
            }

            if (shard.ServingTerm != 0 && shard.Applied == shard.Core.LastIndex)
            {
                _ = shard.TryProposeControl(ShardEntryCodec.TimeMark());
            }
        }
    }

    private void Report(ClockStatus previous)
    {
        if (core.Status == ClockStatus.Assumed && previous != ClockStatus.Assumed)
        {
            Log.Assumed(log);
        }
        else if (core.Status == ClockStatus.Verified && previous == ClockStatus.Assumed)
        {
            Log.Verified(log);
        }

        var skew = Math.Abs(core.SkewMicros);
        if (!warnedOfSkew && skew > WarnSkewMicros)
        {
            warnedOfSkew = true;
            Log.Skewed(log, skew / 1e6, core.SkewMicros > 0 ? "ahead of" : "behind");
        }
        else if (warnedOfSkew && skew <= ClockCore.ToleranceMicros)
        {
            warnedOfSkew = false;
            Log.InSync(log);
        }
    }

    private void Send(NodeId to, PeerFrameKind kind, ClockMessage message) =>
        hub.Send(to, PeerLane.Control, kind, message, static (m, writer) => m.Write(writer));

    private static partial class Log
    {
        [LoggerMessage(LogLevel.Warning,
            "The system clock is {Seconds:F1} s {Direction} cluster time and is ignored. Check NTP on this host")]
        public static partial void Skewed(ILogger logger, double seconds, string direction);

        [LoggerMessage(LogLevel.Information, "The system clock agrees with cluster time again")]
        public static partial void InSync(ILogger logger);

        [LoggerMessage(LogLevel.Warning, "No majority of clocks agrees: members are down, run an older version or have wrong clocks. "
            + "Keys expire by the earliest clock that responded until a majority confirms the time")]
        public static partial void Assumed(ILogger logger);

        [LoggerMessage(LogLevel.Information, "A majority of clocks has confirmed cluster time")]
        public static partial void Verified(ILogger logger);

        [LoggerMessage(LogLevel.Warning, "The time of shard {Shard} was {Seconds:F1} s ahead of cluster time and is set back. "
            + "Keys that got a relative TTL while it was ahead expire that much later")]
        public static partial void ShardAhead(ILogger logger, ShardId shard, double seconds);
    }
}
