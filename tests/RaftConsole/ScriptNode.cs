using ShardConsole.NodeAgent.Raft;

namespace ShardConsole.RaftConsole;

/// <summary>One replica of a script: a core, its log in memory, and the newest snapshot that its state machine could give.</summary>
internal sealed class ScriptNode
{
    private readonly RaftOptions options;
    private readonly bool leaseReads;
    private readonly List<RaftMessage> outbox = [];
    private readonly List<ulong> postponedReads = [];
    private long ticks;

    /// <param name="options">Options of the core.</param>
    /// <param name="start">Where its log begins; null: with nothing.</param>
    /// <param name="leaseReads">Its leader answers reads by a lease, so a follower may not forget it.</param>
    public ScriptNode(RaftOptions options, SnapshotMark? start, bool leaseReads)
    {
        this.options = options;
        this.leaseReads = leaseReads;
        Log = new MemoryLog(start);
        Log.SetHardState(default);
        Core = new RaftCore(options, Log, Log.Snapshot.Index);
        NewestSnapshot = Log.Snapshot;
    }

    public ulong Id => options.Id;

    public MemoryLog Log { get; }

    public RaftCore Core { get; private set; }

    public bool Down { get; private set; }

    /// <summary>Where the state machine stands.</summary>
    public SnapshotMark NewestSnapshot { get; private set; }

    public List<ReadState> Reads { get; } = [];

    /// <summary>Time of this node: it passes only by its own ticks.</summary>
    public long Now => ticks * options.TickMs;

    public void Tick(int count)
    {
        for (var i = 0; i < count; i++)
        {
            ticks++;
            Core.Tick(Now);
        }
    }

    public void ForgetLeader()
    {
        if (!leaseReads)
        {
            Core.ForgetLeader();
        }
    }

    /// <summary>Sends <paramref name="message"/> with the next Ready.</summary>
    public void Send(RaftMessage message) => outbox.Add(message);

    /// <summary>True where <see cref="ProcessReady"/> has something to do.</summary>
    public bool HasReady => outbox.Count > 0 || Core.HasReady;

    /// <summary>
    /// Proposes an entry. The reference makes its append messages at once, so that they count against the window one by one, where this core joins those of
    /// several proposals; asking after each proposal gives the same messages.
    /// </summary>
    public bool TryPropose(EntryKind kind, ReadOnlyMemory<byte> data)
    {
        var taken = Core.TryPropose(kind, data, out _, out _);
        outbox.AddRange(Core.TakeEarly());
        return taken;
    }

    /// <summary>Asks for the commit index, of the leader where another leads. False: none is known.</summary>
    /// <param name="context">Who asks (upper half), and for what.</param>
    public bool TryRead(ulong context)
    {
        if (Core.Role == RaftRole.Leader)
        {
            // As long as nothing of its term is committed a leader does not know what is.
            postponedReads.Add(context);
            AskPostponedReads();
            return true;
        }

        if (Core.Role == RaftRole.Follower && Core.Leader != 0)
        {
            Send(new ForwardedRead(Id, Core.Leader, context));
            return true;
        }

        return false;
    }

    /// <summary>Takes a message as etcd's replicas would.</summary>
    public void Step(RaftMessage message)
    {
        if (EtcdHearing.Of(message, Core) is { } heard)
        {
            Core.Step(heard, Now);

            // The reference makes its messages at once, so what one answer brought about is on its way before the next is looked at; a request to campaign goes behind the entries.
            outbox.AddRange(Core.TakeEarly().OrderBy(m => m is TimeoutNowRequest));
            AskPostponedReads();
        }
    }

    /// <summary>Carries out one Ready and answers the messages that it sends.</summary>
    public IReadOnlyList<RaftMessage> ProcessReady()
    {
        var ready = Core.TakeReady();
        if (ready.HardState is { } hard)
        {
            Log.SetHardState(hard);
        }

        if (ready.Snapshot is { } mark)
        {
            Log.ApplySnapshot(mark);
            NewestSnapshot = mark;
        }

        Log.Append(ready.Entries);
        Core.Advance(ready);
        AskPostponedReads();
        if (ready.Committed is [.., var last])
        {
            NewestSnapshot = new SnapshotMark(last.Index, last.Term, Core.Configuration);
        }

        Log.SetSnapshot(NewestSnapshot);
        Reads.AddRange(ready.Reads.Where(r => r.Context >> 32 == Id));
        var answers = ready.Reads.Where(r => r.Context >> 32 != Id).Select(r => new ReadAnswer(Id, r.Context >> 32, r));

        // The reference sends answers that promise something persisted behind everything else, questions to voters too.
        RaftMessage[] sent = [.. outbox, .. ready.Early, .. ready.Late.OrderBy(m => m is AppendResponse or VoteResponse or PreVoteResponse), .. answers];
        outbox.Clear();
        return sent;
    }

    /// <summary>Loses everything but the log and the state machine, and does nothing until it is restarted.</summary>
    public void Crash()
    {
        Down = true;
        Reads.Clear();
        postponedReads.Clear();
        outbox.Clear();
        Open();
    }

    /// <summary>Starts it from what it had persisted; one that runs crashes first.</summary>
    public void Restart()
    {
        Crash();
        Down = false;
    }

    private void AskPostponedReads()
    {
        if (Core.Role != RaftRole.Leader)
        {
            postponedReads.Clear();
        }
        else if (Core.CommittedInTerm)
        {
            postponedReads.RemoveAll(context => Core.TryReadIndex(context, Now));
        }
    }

    private void Open()
    {
        Log.InitialConfiguration = NewestSnapshot.Configuration;
        Core = new RaftCore(options, Log, NewestSnapshot.Index);
    }
}
