using System.Net;
using System.Runtime.ExceptionServices;
using System.Security.Cryptography;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Membership;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.Store;
using ShardConsole.NodeAgent.Store.Failpoints;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>
/// The node's groups and what drives them: opens them from the store at the start, or when the genesis is known, and connects the raft loop, the
/// writer and the peers.
/// </summary>
internal sealed partial class NodeHost : IGroupHost, IDisposable
{
    private readonly NodeOptions options;
    private readonly NodeStore store;
    private readonly ClusterKnowledge knowledge;
    private readonly IMembership membership;
    private readonly PeerHub hub;
    private readonly ShardServices services;
    private readonly StoreWriter writer;
    private readonly StallWatch stalls;
    private readonly GroupOpener opener;
    private readonly SnapshotSender snapshotSender;
    private readonly SnapshotReceiver snapshotReceiver;
    private readonly ILogger<NodeHost> log;
    private readonly OldFolderGuard oldFolder;
    private readonly List<string> problems = [];
    private volatile Genesis? genesis;
    private volatile MetaReplica? meta;
    private volatile IReadOnlyList<ShardReplica> shards = [];
    private volatile bool holdsLostWrites;

    public NodeHost(
        NodeOptions options, NodeStore store, ClusterKnowledge knowledge, IMembership membership, PeerHub hub, ILoadRecorder load, ICommandExecutor executor,
        ClusterClock time, ILogger<NodeHost> log, LifeMark life)
    {
        (this.options, this.store, this.knowledge, this.membership, this.hub, this.log) = (options, store, knowledge, membership, hub, log);
        var loopOptions = new RaftLoopOptions { TickMs = options.TickMs, ElectionTicks = options.ElectionTicks };
        writer = new StoreWriter(store, loopOptions, load.Work, time);
        services = new ShardServices(loopOptions, knowledge, store, writer, load, executor, time, options.MaxMemoryBytes) { Clock = time };
        Loop = new RaftLoop(loopOptions, new RaftOutbox((to, lane, frame) => hub.Send(to, lane, PeerFrameKind.Raft, frame), SendSnapshot), writer, time, OnLoopFailed);
        stalls = new StallWatch(Loop, options.TickMs, () => Broadcast(PeerFrameKind.Stalled));
        oldFolder = new OldFolderGuard(life, knowledge, Loop, log);
        opener = new GroupOpener(store, Loop, services, store.Identity.Node);
        snapshotSender = new SnapshotSender(
            hub, new SnapshotOptions(), () => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)),
            () => knowledge.State?.Limits.NodeBytesPerSecond ?? 0);
        var snapshots = new SnapshotOptions();
        snapshots.MaxStagedBytes = Math.Max(snapshots.MaxStagedBytes, options.Capacity.MemoryBytes / 2);
        snapshotReceiver = new SnapshotReceiver(hub, snapshots, group => new(group, store, Loop.Write, load.Work), () => Loop.Now);
        knowledge.Use(hub);
    }

    /// <summary>The thread that owns the groups.</summary>
    public RaftLoop Loop { get; }

    /// <summary>The genesis, once the cluster is founded.</summary>
    public Genesis? Genesis => genesis;

    /// <summary>This node's replica of the meta group; null where it has none.</summary>
    public MetaReplica? Meta => meta;

    /// <summary>This node's shards.</summary>
    public IReadOnlyList<ShardReplica> Shards => shards;

    /// <summary>The writer, for metrics.</summary>
    public StoreWriter Writer => writer;

    public DiskState Disk => services.Disk;

    /// <summary>The memory limit that admits writes.</summary>
    public MemoryBudget Memory => services.Memory;

    /// <summary>Keys that this node has expired as a leader.</summary>
    public long ExpiredKeys => services.ExpiredKeys;

    /// <summary>Drives migrations; set before the start.</summary>
    public IMigrationDriver? Migrations { get; set; }

    /// <summary>Drives changes of replicas; set before the start.</summary>
    public IReplicaDriver? Replicas { get; set; }

    /// <summary>Why the node does not serve; null when it does.</summary>
    public string? NotServing => problems.Count > 0 ? problems[0]
        : !damaged.IsEmpty ? damaged.Values.First()
        : membership.Trouble is { } trouble ? trouble
        : genesis is null ? JoinRefusal.Length > 0 ? $"The cluster refused this node: {JoinRefusal}" : "The cluster has not been bootstrapped yet."
        : HasLeft
            ? "This node has left the cluster: stop it. To join again, start it with an empty data folder."
            : null;

    /// <summary>The cluster no longer lists this node.</summary>
    public bool HasLeft => knowledge.Map.Epoch > 1 && !knowledge.Members.ContainsKey(knowledge.Self);

    /// <summary>This node has stopped, because it holds acknowledged writes that the other replicas have lost.</summary>
    public bool HoldsLostWrites => holdsLostWrites;

    /// <summary>The data folder already belonged to a cluster at the start.</summary>
    public bool WasRestarted { get; private set; }

    /// <summary>Why the cluster that the node asked does not take it; empty where it was not refused.</summary>
    public string JoinRefusal { get; set; } = "";

    /// <summary>Opens what the store holds and starts the threads.</summary>
    public void Start()
    {
        hub.Handle(PeerFrameKind.Raft, OnRaftFrame);
        hub.Handle(PeerFrameKind.Stalled, (from, _) => Loop.ReportStall(from));
        hub.Handle(PeerFrameKind.DiskImpaired, (from, _) => Loop.Post(() => services.PeerDisks.Warn(from, Loop.Now)));
        hub.Handle(PeerFrameKind.SnapshotPiece, OnSnapshotPiece);
        hub.Handle(PeerFrameKind.SnapshotAnswer, OnSnapshotAnswer);
        hub.ConnectionLost += OnConnectionLost;
        var age = oldFolder.Start();
        if (GenesisStore.Read(store) is { } known)
        {
            WasRestarted = true;
            StartGroups(known, fresh: false, isOld: age == FolderAge.Old);
            Replay();
        }

        writer.Start(Loop.Persisted);
        Loop.Ticked += _ => oldFolder.Tick(genesis, !damaged.IsEmpty, Quarantine);
        Loop.Ticked += snapshotSender.Tick;
        Loop.Ticked += snapshotReceiver.Tick;
        Loop.Ticked += _ => services.Load.Work.CountWritePath();
        Loop.Ticked += new DiskGuard(Loop, services, snapshotReceiver, store.ProbeDisk, () => Broadcast(PeerFrameKind.DiskImpaired)).Tick;
        if (Probe.Attached is not null && !Failpoint.Has("table.corrupt"))
        {
            var audit = new StoreAudit(Loop, services);
            Loop.Applied += () => audit.Run(genesis);
        }

        Loop.Start();
        stalls.Start();
    }

    // No peer or client hears from the node meanwhile, so it can neither be elected nor be handed a shard that it cannot serve yet.
    private void Replay()
    {
        try
        {
            foreach (var shard in shards)
            {
                opener.Replay(shard);
            }
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // An entry that cannot be applied stops the loop, as it does in a running node.
            Loop.Post(() => ExceptionDispatchInfo.Throw(e));
        }
    }

    /// <summary>Takes over a genesis: persists it with the first state of all groups of this node, then starts them. Does nothing where there is one.</summary>
    public Task FoundAsync(Genesis founded)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Loop.Post(() =>
        {
            if (founding || genesis is not null)
            {
                done.TrySetResult();
                return;
            }

            founding = true;
            Loop.Write(new StoreStep(
                4096,
                batch =>
                {
                    batch.SetClusterId(founded.ClusterId);
                    batch.SetRecord(GenesisStore.Place, GenesisStore.Encode(founded));
                    opener.AddFirstState(batch, founded);
                },
                () =>
                {
                    StartGroups(founded, fresh: true);
                    done.TrySetResult();
                }));
        });
        return done.Task;
    }

    /// <summary>Hands each group that this node leads to the replica that is nearest to it, where that is not under way yet. From any thread.</summary>
    /// <returns>Groups that are still led here and have somebody who could take over; 0 when nothing is left to be done.</returns>
    public Task<int> HandOverAsync()
    {
        var left = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Loop.HasEnded)
        {
            left.TrySetResult(0);
            return left.Task;
        }

        Loop.Post(() => left.TrySetResult(Loop.Groups.Count(
            group => Succession.Begin(group.Core, Loop.Now, peer => !services.PeerDisks.IsImpaired(new NodeId(peer), Loop.Now), mustLeave: true))));
        return left.Task;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        stalls.Dispose();
        Loop.Dispose();
        writer.Dispose();
        hub.Dispose();
    }

    /// <summary>Where a peer is reached: as gossip says, else as the member list does.</summary>
    public static DnsEndPoint? Resolve(IMembership membership, ClusterKnowledge knowledge, NodeId peer)
    {
        // A dead node that is no member any more is not dialled: its successor may listen at its address.
        var member = knowledge.Members.GetValueOrDefault(peer);
        var addresses = membership.View.Members.TryGetValue(peer, out var seen) && (seen.IsReachable || member is not null) ? seen.Meta.Member.Addresses : member?.Addresses;
        return addresses is null ? null : new DnsEndPoint(addresses.Host, addresses.PeerPort);
    }

    private bool founding;

    private void StartGroups(Genesis known, bool fresh, bool isOld = false)
    {
        genesis = known;
        knowledge.Learn(MetaReplica.ToClusterState(MetaState.Empty with { Genesis = known, Map = known.Map, Members = known.Members, Level = known.CommandLevel ?? 1 }, default));
        membership.SetClusterId(known.ClusterId);
        hosted = HostedStore.Read(store) ?? HostedGroups.Founded(opener.Founded(known));
        var opened = hosted.Held.Select(g => OpenOrQuarantine(known, g.Key, g.Value.VotesFrom)).OfType<GroupReplica>().ToList();
        foreach (var replica in opened.ToList())
        {
            if (isOld && oldFolder.WhyOutdated(known, replica) is { } reason)
            {
                damaged = damaged.SetItem(replica.Id, reason);
                replica.Close();
                opened.Remove(replica);
            }
        }

        meta = opened.OfType<MetaReplica>().FirstOrDefault();
        shards = [.. opened.OfType<ShardReplica>()];
        meta?.Publish();
        Migrations?.Attach();
        Replicas?.Attach();
        opened.ForEach(Loop.Add);
        opened.FindAll(replica => FirstCampaign.IsOwn(known, replica.Id, replica.Core.Configuration, knowledge.Self, fresh))
            .ForEach(replica => replica.Core.CampaignSoon());
        knowledge.Host(meta, shards);
        knowledge.SignalChange();
        Started(log, known.ClusterId, shards.Count, fresh ? "new" : "recovered", store.Identity.Boot);
        foreach (var problem in damaged.Values)
        {
            Damaged(log, problem);
        }
    }

    /// <summary>A process that was killed closes its connections at once: its followers need not wait as long as for a leader that is only slow.</summary>
    private void OnConnectionLost(NodeId peer) => Loop.Post(() =>
    {
        foreach (var group in Loop.Groups)
        {
            group.Core.SuspectLeader(peer.Value);
        }
    });

    private void Broadcast(PeerFrameKind kind)
    {
        foreach (var peer in knowledge.Members.Keys.Where(id => id != knowledge.Self))
        {
            _ = hub.Send(peer, PeerLane.Control, kind, ReadOnlyMemory<byte>.Empty);
        }
    }

    private void SendSnapshot(GroupId group, SnapshotRequest request)
    {
        if (Loop.Find(group) is { } replica)
        {
            snapshotSender.Begin(replica, request, Loop.Now);
        }
    }

    private void OnRaftFrame(NodeId from, ReadOnlySpan<byte> frame)
    {
        if (oldFolder.AdmitsMessages)
        {
            Loop.Receive(frame);
        }
    }

    private void OnSnapshotPiece(NodeId from, ReadOnlySpan<byte> body)
    {
        if (!oldFolder.AdmitsMessages)
        {
            return;
        }

        var copy = RentedBytes.CopyOf(body);
        Loop.Post(() =>
        {
            if (SnapshotPieceCodec.TryRead(copy.Written.Span, out var piece) && Loop.Find(piece.Group) is { } replica)
            {
                snapshotReceiver.Receive(from, replica, piece);
            }

            copy.Return();
        });
    }

    private void OnSnapshotAnswer(NodeId from, ReadOnlySpan<byte> body)
    {
        if (SnapshotPieceCodec.TryReadAnswer(body, out var transfer, out var number, out var accepted))
        {
            Loop.Post(() => snapshotSender.Answered(from, transfer, number, accepted, Loop.Now));
        }
    }

    private void OnLoopFailed(Exception failure)
    {
        var holder = new NodeId((failure as RaftInvariantException)?.HeldBy ?? 0);
        var cause = $"{failure.Message} The data folder is left untouched.";
        if (holder == knowledge.Self)
        {
            holdsLostWrites = true;
            cause = DivergenceFence.Set(options.Data, options.Name);
        }
        else if (!holder.IsNone)
        {
            var name = knowledge.NameOf(holder);
            cause = $"{name} has acknowledged writes that this node has lost, so a node was started from an old copy of its data "
                + $"folder. Keep the folder of {name}. If that node serves, start this one with an empty folder.";
        }

        problems.Insert(0, $"Raft has stopped on this node: {cause}");

        // First of all: who asked meanwhile would be sent to a loop that hears nobody, and others would go on being told that this node leads.
        (meta, shards) = (null, []);
        knowledge.Host(null, []);
        Stopped(log, failure, cause);
        knowledge.SignalChange();
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Cluster {ClusterId}: {Shards} shards on this node ({How}, boot {Boot})")]
    private static partial void Started(ILogger logger, string clusterId, int shards, string how, ulong boot);

    [LoggerMessage(Level = LogLevel.Critical,
        Message = "Raft has stopped on this node; it no longer votes or acknowledges writes. {Cause}")]
    private static partial void Stopped(ILogger logger, Exception failure, string cause);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Problem}")]
    private static partial void Damaged(ILogger logger, string problem);
}
