using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Membership;
using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Replication.Drivers;

/// <summary>
/// Drives the migration cores of this node's leaders: brings their messages to the leaders of other groups, on this node or elsewhere, and carries
/// their work out. What decides is in the cores. On the raft loop's thread unless a member says otherwise.
/// </summary>
internal sealed partial class MigrationDriver(
    IGroupHost host, ClusterKnowledge knowledge, IMembership membership, PeerHub hub, MigrationOptions options, Func<ILoadView> load, TimeProvider time, ILogger<MigrationDriver> log) : IMigrationDriver, IMigrationView
{
    private const int PaceMs = 1000;

    // Longer than a wave of cut-overs takes: a segment that stays closed because its target is away must not hold all others.
    private const int HoldCopyMs = 50;

    private readonly Dictionary<GroupId, ShardLeading> shards = [];
    private readonly CopyPace pace = new();
    private readonly CopyWindow window = new(options.NodeWindowBytes);
    private readonly SourceProgress copied = new();
    private readonly UrgentThreads threads = new();
    private readonly List<(NodeId Peer, PeerLane Lane)> unsent = [];
    private MetaLeading? meta;
    private long pacedAt;
    private long closingSince = -1;
    private long takenBefore;
    private long receivedBytes;
    private int targetsP99Micros;

    /// <summary>Options of migrations.</summary>
    public MigrationOptions Options => options;

    /// <summary>The copy limit that all streams of the node share.</summary>
    public CopyBudget Budget { get; } = new(MigrationLimits.Default.NodeBytesPerSecond, 0, options.NodeWindowBytes);

    /// <summary>Whether no node has served a command in its last second, by gossip. Kept up to date only during migrations.</summary>
    public bool IsIdle { get; private set; }

    /// <summary>Microseconds on the loop's clock.</summary>
    public long NowMicros => host.Loop.NowMicros;

    /// <summary>Unix milliseconds.</summary>
    public long UnixMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <inheritdoc/>
    public IReadOnlyList<MigrationStatus> Migrations => meta?.Statuses ?? [];

    /// <inheritdoc/>
    public IEnumerable<MigrationGossip> UnderWay => copied.Publish(meta?.UnderWay, NowMicros);

    /// <inheritdoc/>
    public Task<IReadOnlyList<string?>> WhyNotTakeAsync(IReadOnlyList<StartMigration> moves)
    {
        var answer = new TaskCompletionSource<IReadOnlyList<string?>>(TaskCreationOptions.RunContinuationsAsynchronously);
        host.Loop.Post(() => answer.SetResult([.. moves.Select(m => meta?.WhyNotTake(m, membership.View))]));
        return answer.Task;
    }

    /// <summary>Registers for the frames; before the first connection.</summary>
    public void Listen() => hub.Handle(PeerFrameKind.Migration, OnFrame);

    /// <inheritdoc/>
    public void Attach()
    {
        foreach (var shard in host.Shards)
        {
            Attach(shard);
        }

        if (host.Meta is { } replica)
        {
            Attach(replica);
        }

        host.Loop.Ticked += now =>
        {
            KeepQuiet();
            KeepPace(now);
            SizeWindow(now);
        };
    }

    /// <inheritdoc/>
    public void Attach(GroupReplica replica)
    {
        if (replica is ShardReplica shard)
        {
            shard.Leading = shards[shard.Id] = new ShardLeading(this, shard);
        }
        else if (replica is MetaReplica leading)
        {
            leading.Leading = meta = new MetaLeading(this, leading);
        }
    }

    /// <inheritdoc/>
    public void Detach(GroupReplica replica)
    {
        if (!shards.Remove(replica.Id) && replica is MetaReplica)
        {
            meta = null;
        }
    }

    /// <summary>
    /// While a segment is closed, or about to be, at a leader here, SQLite's own checkpoint never runs, and the threads that commits go through come first;
    /// for a while no bucket leaves either. Looked at whenever that has changed at a leader.
    /// </summary>
    public void KeepQuiet()
    {
        var closing = shards.Values.Any(s => s.IsClosingSegment);
        var hurries = closing || meta is { IsClosingSegment: true };
        host.Writer.HoldWalCheckpoint = hurries;
        threads.Set(hurries);
        closingSince = !closing ? -1 : closingSince < 0 ? NowMicros : closingSince;
        Budget.IsHeld = closing && NowMicros - closingSince < HoldCopyMs * 1000;
    }

    /// <summary>Once a second: slows copying down while clients wait here or at a target, and speeds it up again.</summary>
    private void KeepPace(long now)
    {
        if (now - pacedAt < PaceMs)
        {
            return;
        }

        meta?.LookAtUse(membership.View);
        var own = load().Last.LatencyP99Micros;
        pace.Look(own, targetsP99Micros > 0, knowledge.State?.Limits.ClientP99GuardMicros ?? 0, Budget.Taken - takenBefore, receivedBytes);
        Budget.PaceBytesPerSecond = pace.BytesPerSecond;
        if ((pace.ClientsWait || targetsP99Micros > 0) && shards.FirstOrDefault(s => s.Value.Streams) is { Value: not null } source)
        {
            Route(new ShardMessage(source.Key, GroupId.Meta, new ClientsWait(Math.Max(own, targetsP99Micros))));
            Flush();
        }

        (pacedAt, takenBefore, receivedBytes, targetsP99Micros) = (now, Budget.Taken, 0, 0);
    }

    private void SizeWindow(long now)
    {
        var migrates = host.Meta is { Machine.State.Migrations.IsEmpty: false } || shards.Values.Any(s => s.Streams);
        IsIdle = migrates && load().Last.CommandsPerSecond == 0
            && membership.View.Members.Values.All(m => !m.IsReachable || m.Gossip.Hottest.IsEmpty);
        window.Update(now, Budget.Taken - Budget.UnderWay, IsIdle);
        Budget.WindowBytes = window.Bytes;
    }

    /// <summary>The leader of a group was told something, or its group has applied what others wait for: it acts before the group's next commit begins.</summary>
    public void StepFirst(GroupReplica replica) => host.Loop.StepFirst(replica);

    /// <summary>Clients that are held should look again.</summary>
    public void WakeClients() => knowledge.SignalChange();

    /// <summary>Brings a message to the leader of its group, as far as it is known; else it is lost, and comes again. It goes out with <see cref="Flush"/>.</summary>
    public void Route(ShardMessage message)
    {
        if (message.Body is StreamAnswer answer)
        {
            message = message with { Body = answer with { ClientP99Micros = pace.ClientsWait ? load().Last.LatencyP99Micros : 0 } };
        }
        else if (message.Body is StreamProgress { Verified: false } progress)
        {
            copied.Note(progress.Migration, progress.CopiedBytes, NowMicros);
        }

        var leader = message.To == GroupId.Meta ? knowledge.MetaLeader.Node : knowledge.LeaderOf(message.To.Shard);
        if (leader == knowledge.Self)
        {
            // Not at once: the receiver may be the sender, in the middle of its own work.
            host.Loop.Post(() => Deliver(message));
        }
        else if (!leader.IsNone)
        {
            var lane = message.Body is StreamData or StreamProbe ? PeerLane.Data : PeerLane.Control;
            hub.Send(leader, lane, PeerFrameKind.Migration, message, static (m, writer) => MigrationMessageCodec.Write(writer, m), flush: false);
            if (message.Body is StreamData { Message: StreamChunk { Rented: { } rented } })
            {
                rented.Return();
            }

            if (!unsent.Contains((leader, lane)))
            {
                unsent.Add((leader, lane));
            }
        }
    }

    /// <summary>Sends what was routed, once a step: messages of one step arrive together, and what the receiver makes of them is committed together.</summary>
    public void Flush()
    {
        foreach (var (peer, lane) in unsent)
        {
            hub.Flush(peer, lane);
        }

        unsent.Clear();
    }

    /// <summary>Tells the operator.</summary>
    public void Alarm(string sentence) => Alarmed(log, sentence);

    private void OnFrame(NodeId from, ReadOnlySpan<byte> body)
    {
        if (MigrationMessageCodec.Read(body) is { } message)
        {
            host.Loop.Post(() => Deliver(message));
        }
    }

    private void Deliver(ShardMessage message)
    {
        if (message.Body is StreamAnswer { ClientP99Micros: var p99 })
        {
            targetsP99Micros = Math.Max(targetsP99Micros, p99);
        }
        else if (message.Body is StreamData { Message: StreamChunk chunk })
        {
            receivedBytes += chunk.Content.Length;
        }

        if (message.To == GroupId.Meta)
        {
            meta?.OnMessage(message);
        }
        else if (shards.TryGetValue(message.To, out var shard))
        {
            shard.OnMessage(message);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "{Sentence}")]
    private static partial void Alarmed(ILogger logger, string sentence);
}
