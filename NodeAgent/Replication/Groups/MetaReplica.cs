using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.NodeAgent.Store;
using ShardConsole.NodeAgent.Store.Failpoints;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>This node's replica of the meta group. What it applies is what the node knows of its cluster.</summary>
internal sealed class MetaReplica : GroupReplica, IMetaView
{
    // Members say once a second what they read, and the level rises when all have.
    private const int LevelsKnownMs = 5000;

    private readonly RaftLoop loop;
    private readonly ShardServices services;
    private readonly LogFetcher fetcher;
    private ReadOnlyMemory<byte> record;
    private MetaState? staged;
    private ReadOnlyMemory<byte> stagedRecord;
    private bool writing;
    private int replaced;
    private bool unpublished;
    private ulong leader;
    private ulong term;
    private ulong servingTerm;
    private long servingSince;

    // The log at which the state is written again, as a percentage of its last size.
    private static int DuePercent => Probe.Threshold(200, least: 2);

    /// <param name="machine">Restored from its record.</param>
    /// <param name="core">At the applied index of the machine.</param>
    /// <param name="log">The persisted log.</param>
    /// <param name="record">The state as of the log's snapshot mark.</param>
    /// <param name="loop">The loop that owns this replica.</param>
    /// <param name="services">Shared with the shards.</param>
    public MetaReplica(MetaMachine machine, RaftCore core, GroupLog log, ReadOnlyMemory<byte> record, RaftLoop loop, ShardServices services)
        : base(GroupId.Meta, core, log, services.Options)
    {
        Machine = machine;
        this.record = record;
        this.loop = loop;
        this.services = services;
        fetcher = new LogFetcher(this, loop, services.Store, services.Options);
    }

    /// <summary>The replicated state; <see cref="MetaMachine.State"/> may be read from any thread.</summary>
    public MetaMachine Machine { get; }

    /// <inheritdoc/>
    public NodeId Leader => new(Volatile.Read(ref leader));

    /// <inheritdoc/>
    public ulong Term => Volatile.Read(ref term);

    /// <summary>Term in which this replica leads and serves; 0 when it does not. From any thread.</summary>
    public ulong ServingTerm => Volatile.Read(ref servingTerm);

    /// <summary>Does what the meta group's leader owes to migrations.</summary>
    public IMetaLeading? Leading { get; set; }

    /// <inheritdoc/>
    public override ReadOnlyMemory<byte> SnapshotRecord => record;

    /// <summary>Proposes a command and waits for its answer. From any thread. A command that not every member reads yet is not proposed. An answer "unavailable" was certainly not executed, "unknown" may be.</summary>
    public async Task<MetaAnswer> ProposeAsync(MetaCommand command, CancellationToken cancellation)
    {
        if (WhyNotRead(command.Level, Machine.State.Level, AwaitsLevels) is { } refusal)
        {
            return refusal;
        }

        var proposal = new Proposal(this, command.Encode());
        loop.Propose(proposal);
        return await proposal.Answer.WaitAsync(cancellation);
    }

    /// <summary>
    /// This replica leads for so short a time that members may not have said yet what they read: a cluster that was founded a moment ago is not one of old versions. From any thread.
    /// </summary>
    public bool AwaitsLevels => Machine.State.Level < MetaCommand.NewestLevel && loop.Now - Volatile.Read(ref servingSince) < LevelsKnownMs;

    /// <summary>Why a command may not be written; null: it may. While levels are awaited it is to be asked again, and not to be done in another way.</summary>
    internal static MetaAnswer? WhyNotRead(int wanted, int level, bool awaitsLevels) => wanted <= level ? null
        : awaitsLevels ? new MetaAnswer(false, 0, "unavailable", "Not all members have confirmed support for this request yet. Retry shortly.")
        : new MetaAnswer(false, 0, "version", $"Not all members support this request (it needs level {wanted}; the cluster is at {level}). Upgrade all members to the same version first.");

    /// <summary>Proposes a command for which nobody waits; not one that not every member reads yet. On the loop's thread.</summary>
    public bool TryPropose(MetaCommand command) => command.Level <= Machine.State.Level && TryPropose(command.Encode(), null);

    /// <inheritdoc/>
    public override void OnTick(long now)
    {
        // A checkpoint can come due at any tick. In a soak it does at the worst one, which chance would meet once in many clusters.
        var isDue = Log.Bytes >= Math.Max(services.Options.MinMetaLogBytes, (long)record.Length * DuePercent / 100)
            || (Probe.Attached is not null && Core.IsInstallingSnapshot);
        if (writing || !isDue || Log.TermOf(Applied) is not { } appliedTerm || Applied <= Log.Snapshot.Index)
        {
            return;
        }

        // The state in memory is older than a snapshot that is being installed, and must not be written over it.
        if (Core.IsInstallingSnapshot)
        {
            Probe.Hit(RarePath.MetaCheckpointDuringInstall);
            return;
        }

        Probe.Hit(RarePath.MetaCheckpoint);

        // Thousands of moves take tens of milliseconds, in which the loop would serve nobody.
        writing = true;
        var (mark, seen) = (new SnapshotMark(Applied, appliedTerm, Core.Configuration), Volatile.Read(ref replaced));
        _ = Task.Run(Machine.State.Encode).ContinueWith(written => loop.Post(() => Write(mark, written.Result, seen)), TaskScheduler.Default);
    }

    private void Write(SnapshotMark mark, byte[] written, int seen) => loop.Write(new StoreStep(
        written.Length,
        batch =>
        {
            // A snapshot that was received meanwhile is newer, and a copy that was closed is deleted.
            if (seen == Volatile.Read(ref replaced))
            {
                batch.SetRecord(Id, written);
                batch.SetSnapshot(Id, mark);
                batch.TruncateBefore(Id, mark.Index + 1, mark.Term);
            }
        },
        () =>
        {
            writing = false;
            if (seen == Volatile.Read(ref replaced) && mark.Index > Log.Snapshot.Index)
            {
                record = written;
                Log.SetSnapshot(mark);
                Log.TruncateBefore(mark.Index + 1);
            }
        }));

    /// <inheritdoc/>
    public override IEnumerable<SnapshotPart> SnapshotParts() => [];

    /// <inheritdoc/>
    public override bool Stage(SnapshotMark mark, ReadOnlyMemory<byte> received, ReceivedSegments parts)
    {
        (staged, stagedRecord) = (MetaState.Decode(received.Span), received);
        return staged is not null;
    }

    /// <inheritdoc/>
    public override void AddSnapshotTo(StoreBatch batch, SnapshotMark mark)
    {
        Interlocked.Increment(ref replaced);
        batch.SetRecord(Id, stagedRecord);
    }

    /// <inheritdoc/>
    public override void Close()
    {
        Interlocked.Increment(ref replaced);
        Volatile.Write(ref leader, 0);
        Volatile.Write(ref servingTerm, 0);
        Leading?.OnTerm(0, loop.Now);
        Leading = null;
    }

    /// <summary>Tells the node what the group has decided so far.</summary>
    public void Publish() => services.Knowledge.Learn(ToClusterState(Machine.State, Leader));

    /// <inheritdoc/>
    protected override void Apply(ReadOnlySpan<Entry> entries, IEntryWaiter? waiter)
    {
        ref readonly var entry = ref entries[0];
        var before = Machine.State;
        var result = Machine.Apply(entry);
        var after = Machine.State;
        if (Failpoint.IsArmed)
        {
            foreach (var point in MigrationPoints.Of(before, after, result.Answer.MigrationId))
            {
                Failpoint.Hit(point);
            }
        }

        if (before.Map != after.Map || before.Members != after.Members || before.Limits != after.Limits || before.Halted != after.Halted || before.HaltedBy != after.HaltedBy
            || before.Draining != after.Draining || before.Retiring != after.Retiring || before.Level != after.Level || before.MetaReplicas != after.MetaReplicas)
        {
            // Who waits for an answer finds it in force. What a round commits beside that is told once: a wave of moves changes the map many times.
            unpublished = waiter is null;
            if (!unpublished)
            {
                Publish();
            }
        }

        (waiter as Proposal)?.Applied(result.Answer);
        Leading?.OnApplied(entry, result);
    }

    /// <inheritdoc/>
    protected override void OnSnapshotInstalled(SnapshotMark mark)
    {
        Machine.Restore(staged ?? throw new InvalidOperationException($"Raft takes a snapshot of the meta group at {mark.Index}, whose data were not received."));
        record = stagedRecord;
        Unstage();
        Publish();
    }

    /// <inheritdoc/>
    protected override void Unstage() => (staged, stagedRecord) = (null, default);

    /// <inheritdoc/>
    protected override void OnStepped(long now)
    {
        Volatile.Write(ref leader, KnownLeader);
        Volatile.Write(ref term, Core.Term);
        var serving = IsServing ? Core.Term : 0;
        if (serving != servingTerm)
        {
            Volatile.Write(ref servingSince, now);
            Volatile.Write(ref servingTerm, serving);
            Leading?.OnTerm(serving, now);
        }

        fetcher.Look();

        // First the shards that wait for a decision: they are told by messages.
        Leading?.OnStepped(now);
        if (unpublished)
        {
            unpublished = false;
            Publish();
        }
    }

    /// <summary>The state in the words of the contract.</summary>
    public static ClusterState ToClusterState(MetaState state, NodeId leader) => new(
        state.Genesis?.ClusterId ?? "", state.Map, state.Map.Digest(), state.Members, state.Limits, state.Halted, state.HaltedBy, leader)
    {
        HaltedAtMs = state.HaltedAtMs,
        MetaReplicas = state.ReplicasOf(GroupId.Meta),
        Draining = state.Draining,
        Retiring = state.Retiring,
        CommandLevel = state.Level,
    };

    private sealed class Proposal(MetaReplica replica, byte[] entry) : ILoopProposal, IEntryWaiter
    {
        private readonly TaskCompletionSource<MetaAnswer> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<MetaAnswer> Answer => answer.Task;

        public void Begin(long now)
        {
            if (!replica.IsServing || !replica.TryPropose(entry, this))
            {
                Refuse();
            }
        }

        public void Refuse() => answer.TrySetResult(new MetaAnswer(false, 0, "unavailable", "This node is not the meta group's leader. Retry."));

        public void Applied(MetaAnswer given) => answer.TrySetResult(given);

        public void Lost() =>
            answer.TrySetResult(new MetaAnswer(false, 0, "unknown", "The meta group's leader changed during the request, so its outcome is unknown. Check the current state before you retry."));

        public void Overwritten() => answer.TrySetResult(new MetaAnswer(false, 0, "unavailable", "The meta group's leader changed, and the request was not applied. Retry."));
    }
}

/// <summary>What the leader of the meta group does for migrations. On the raft loop's thread.</summary>
internal interface IMetaLeading
{
    /// <summary>The replica serves in this term from now on; 0: it no longer does.</summary>
    void OnTerm(ulong servingTerm, long now);

    /// <summary>An entry was applied (also on replicas that do not lead).</summary>
    void OnApplied(in Entry entry, MetaResult result);

    /// <summary>After every round of the loop.</summary>
    void OnStepped(long now);
}
