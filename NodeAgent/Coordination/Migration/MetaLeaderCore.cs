using System.Collections.Immutable;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.NodeAgent.Coordination.Migration;

/// <summary>
/// The duties of the meta group's leader for one term: it admits migrations that wait for a place, decides when to cut over, limits how long a segment is closed, commits
/// migrations that are ready and ends those that are done. It also answers shards' questions after a read-index, and hints at changes. Created when the leader has applied an
/// entry of its own term. Called from the loop thread.
/// </summary>
internal sealed class MetaLeaderCore
{
    /// <summary>Questions that wait for their read-index at most; beyond it the oldest are dropped, they are asked again.</summary>
    public const int MaxQuestions = 1024;

    /// <summary>The distance between two attempts at a move does not grow beyond so many doublings.</summary>
    private const int MaxDoublings = 6;

    private readonly MetaMachine machine;
    private readonly MigrationOptions options;
    private readonly RepeatGuard guard;
    private readonly Dictionary<ulong, StreamProgress> progress = [];
    private readonly Dictionary<ulong, long> predictedMs = [];
    private readonly Dictionary<ulong, long> heardAt = [];
    private readonly Dictionary<ulong, long> cuttingSince = [];
    private readonly Dictionary<ulong, List<(GroupId From, AskRecords Question)>> waiting = [];
    private readonly HashSet<ulong> wantsCutOver = [];
    private readonly CutOverPlaces closing;

    private readonly RecordNews news = new();
    private List<(GroupId From, AskRecords Question)> asked = [];

    private List<MetaCommand> proposals = [];
    private List<ShardMessage> messages = [];
    private ulong context;
    private bool wantsRead;

    // One look for all that has come in a round: with a hundred segments under way a look at each entry would cost a hundred times as much.
    private bool reviewDue;
    private long seenAt;

    // The ended migrations as of the last time when what is kept beside them was gone through.
    private ImmutableArray<MigrationRecord> forgotten = [];
    private long unixMs;
    private long unixAtMicros;

    public MetaLeaderCore(MetaMachine machine, MigrationOptions options, long nowMicros, long unixMs)
    {
        (this.machine, this.options) = (machine, options);
        guard = new RepeatGuard(options.RepeatMs * 1000L);
        closing = new CutOverPlaces(options);
        Comfort = new ComfortWatch(options.ComfortZone, options.ComfortLooks);
        (this.unixMs, unixAtMicros) = (unixMs, nowMicros);
        Review(nowMicros);
    }

    /// <summary>True while a segment is closed, or about to be.</summary>
    public bool IsClosing => closing.Taken > 0;

    /// <summary>No node serves clients, so more segments are copied and cut over at once. A hint: no safety depends on it.</summary>
    public bool IsIdle
    {
        get => closing.IsIdle;
        set => closing.IsIdle = value;
    }

    /// <summary>Figures that sources reported to this leader, by migration.</summary>
    public IReadOnlyDictionary<ulong, StreamProgress> Progress => progress;

    /// <summary>All migrations that a state knows, newest first, with the progress of those of which some is given.</summary>
    public static ImmutableArray<MigrationStatus> Statuses(MetaState state, IReadOnlyDictionary<ulong, StreamProgress> progress)
    {
        var error = state.EtaError();
        return [.. state.Migrations.Values.Concat(state.Ended).OrderByDescending(m => m.Id)
            .Select(m => m.ToStatus(progress.GetValueOrDefault(m.Id), state.Limits.RetainSeconds, error))];
    }

    /// <summary>How the nodes use their capacity; the driver takes a look each second.</summary>
    public ComfortWatch Comfort { get; }

    /// <summary>Why the target of a move refuses it: it would go over its comfort zone; null: it does not. A move from one shard of a node to another brings it nothing.</summary>
    /// <param name="segmentMillicores">What the segment takes where it is now; 0 where that is not known.</param>
    public string? WhyNotTake(ShardId from, ShardId to, int segmentMillicores, TargetLimits? limits = null)
    {
        var (source, target) = (machine.State.LeaderOf(from), machine.State.LeaderOf(to));
        var followed = options.HasOwnComfortZone ? null : limits;
        if (followed is not null)
        {
            Comfort.SetZone(followed.ComfortZone);
        }

        if (source == target || machine.State.Members.FirstOrDefault(m => m.Id == target) is not { } member)
        {
            return null;
        }

        return followed is null ? Comfort.WhyNotTake(member, segmentMillicores) : Comfort.WhyNoMemory(member, followed.Memory);
    }

    /// <summary>A message for M's leader.</summary>
    public void OnMessage(ShardMessage message, long nowMicros)
    {
        switch (message.Body)
        {
            case AskRecords question:
                asked.Add((message.From, question));
                if (asked.Count > MaxQuestions)
                {
                    asked.RemoveAt(0);
                }

                break;

            case StreamProgress report when machine.State.Migrations.ContainsKey(report.Migration):
                progress[report.Migration] = report;
                heardAt[report.Migration] = nowMicros;
                Predict(report, nowMicros);
                (reviewDue, seenAt) = (true, nowMicros);
                break;

            case ClientsWait:
                closing.NoteClientsWait();
                break;

            case ProposeToMeta { Command: NoteClosed closed }:
                OnClosed(message.From, closed, nowMicros);
                break;

            case ProposeToMeta { Command: NoteImporting or NoteVerified or CommitMigration or NoteActivated or NoteEnded or AbortMigration
                or FinishMigration } proposal:
                proposals.Add(proposal.Command with { UnixMs = Unix(nowMicros), RequestId = "" });
                break;
        }
    }

    /// <summary>An entry of M was applied.</summary>
    public void OnApplied(MetaResult result, long nowMicros)
    {
        news.Note(result);
        closing.NoteChanged(machine.State, result.Answer.MigrationId, nowMicros);
        if (!result.Changed.IsEmpty)
        {
            (reviewDue, seenAt) = (true, nowMicros);
        }
    }

    /// <summary>A read-index was confirmed, and M has applied it.</summary>
    public void OnRead(ulong confirmed, long nowMicros)
    {
        foreach (var key in waiting.Keys.Where(k => k <= confirmed).ToList())
        {
            waiting.Remove(key, out var questions);
            foreach (var (from, question) in questions!)
            {
                messages.Add(new ShardMessage(GroupId.Meta, from, RecordNews.Answer(machine.State, from.Shard, question)));
            }
        }

        foreach (var id in wantsCutOver.ToList())
        {
            if (machine.State.Migrations.TryGetValue(id, out var record) && IsCloseEnough(record))
            {
                proposals.Add(new AllowCutOver(Unix(nowMicros), id) { Copied = Summary(record, nowMicros) });
            }
        }

        wantsCutOver.Clear();
    }

    /// <summary>Time has passed.</summary>
    public void Tick(long nowMicros, long nowUnixMs)
    {
        (unixMs, unixAtMicros) = (nowUnixMs, nowMicros);
        closing.Tick(machine.State, nowMicros);
        Review(nowMicros);
        Forget();
    }

    /// <summary>Hands out all that is owed.</summary>
    public MetaWork TakeWork()
    {
        if (reviewDue)
        {
            Review(seenAt);
        }

        messages.AddRange(news.Take(machine.State));
        var reads = new List<ulong>();
        if (asked.Count > 0 || wantsRead)
        {
            reads.Add(++context);
            waiting[context] = asked;
            waiting.Remove(context - MaxQuestions);
            asked = [];
            wantsRead = false;
        }

        if (proposals.Count + messages.Count + reads.Count == 0)
        {
            return MetaWork.None;
        }

        var work = new MetaWork(proposals, messages, reads);
        (proposals, messages) = ([], []);
        return work;
    }

    /// <summary>What the log has is acknowledged; what it may not hold yet, while a member could not read it, is said again.</summary>
    private void OnClosed(GroupId from, NoteClosed closed, long nowMicros)
    {
        if (!machine.State.Migrations.TryGetValue(closed.Migration, out var record) || record.ClosedMicros != 0)
        {
            messages.Add(new ShardMessage(GroupId.Meta, from, new ClosedNoted(closed.Migration)));
        }
        else if (machine.State.Level >= closed.Level)
        {
            proposals.Add(closed with { UnixMs = Unix(nowMicros), RequestId = "" });
        }
    }

    /// <summary>Keeps the first prediction that means something, to be held against what comes. A copy that is complete already foresees nothing.</summary>
    private void Predict(StreamProgress report, long nowMicros)
    {
        if (report is { EtaSeconds: > 0 and var eta, TotalBytes: > 0 } && report.CopiedBytes * 10 >= report.TotalBytes && !predictedMs.ContainsKey(report.Migration))
        {
            predictedMs[report.Migration] = Math.Max(1, CopyMs(machine.State.Migrations[report.Migration], nowMicros) + (long)(eta * 1000));
        }
    }

    private CopySummary? Summary(MigrationRecord record, long nowMicros) => progress.TryGetValue(record.Id, out var last)
        ? new CopySummary(last.TotalKeys, last.TotalBytes, CopyMs(record, nowMicros), predictedMs.GetValueOrDefault(record.Id))
        : null;

    private long CopyMs(MigrationRecord record, long nowMicros)
    {
        var begun = record.Log.FirstOrDefault(e => e.Phase == MigrationPhase.Shadowing)?.UnixMs ?? Unix(nowMicros);
        var verified = record.Log.FirstOrDefault(e => e.Phase == MigrationPhase.Verifying)?.UnixMs ?? Unix(nowMicros);
        return Math.Max(0, verified - begun);
    }

    /// <summary>
    /// Gives free places away, oldest first; what the gate would refuse is not even proposed. Of a large batch only some are copied at a time: what clients write to a segment goes to
    /// both shards from its beginning on, and one that is small, or has nothing, makes room for the next at once.
    /// </summary>
    private void Admit(MetaState state, MigrationRecord[] records, long nowMicros)
    {
        var full = new HashSet<(ShardId From, ShardId To)>();
        var copying = records.Where(m => m is { HoldsPlace: true, Verified: false }).CountBy(m => (m.From, m.To)).ToDictionary();
        foreach (var record in records.Where(m => m.IsOpen && !m.Admitted && m.NotBeforeMs <= Unix(nowMicros)))
        {
            if (full.Contains((record.From, record.To)))
            {
                continue;
            }

            var under = copying.GetValueOrDefault((record.From, record.To));
            if (under >= (IsIdle ? options.IdleCopyingSegments : options.CopyingSegments) || state.WhyNoPlace(record) is not null)
            {
                full.Add((record.From, record.To));
                continue;
            }

            copying[(record.From, record.To)] = under + 1;
            Propose(1, new AdmitMigration(Unix(nowMicros), record.Id), record.Id, nowMicros);
            state = state with { Migrations = state.Migrations.SetItem(record.Id, record with { Admitted = true }) };
        }
    }

    private void Review(long nowMicros)
    {
        reviewDue = false;
        var state = machine.State;
        if (state.Migrations.IsEmpty)
        {
            closing.IsCopying = false;
            return;
        }

        // Once: to go through such a tree costs several times as much as all that is asked of its records.
        MigrationRecord[] records = [.. state.Migrations.Values];
        if (!state.Halted)
        {
            Admit(state, records, nowMicros);
        }

        closing.IsCopying = Array.Exists(records, m => m is { IsOpen: true, Admitted: true, Paused: false, Verified: false });
        foreach (var record in records)
        {
            if (record.IsOpen && !record.Admitted)
            {
                continue;
            }

            if (record.IsOpen)
            {
                ReviewOpen(record, nowMicros);
            }
            else if (record.RetainUntil(state.Limits.RetainSeconds) is > 0 and var until && Unix(nowMicros) >= until)
            {
                Propose(2, new FinishMigration(Unix(nowMicros), record.Id), record.Id, nowMicros);
            }
            else if (record.IsRetained && Comfort.IsOver(state.LeaderOf(record.From)))
            {
                Propose(2, new FinishMigration(Unix(nowMicros), record.Id) { Reason = $"Rollback window ended early: the node of {record.From} exceeds its comfort zone" }, record.Id, nowMicros);
            }
        }
    }

    private void Forget()
    {
        var state = machine.State;
        guard.Keep(state.Migrations.ContainsKey);
        foreach (var id in heardAt.Keys.Where(id => !state.Migrations.ContainsKey(id)).ToList())
        {
            heardAt.Remove(id);
            cuttingSince.Remove(id);
        }

        if (state.Ended == forgotten)
        {
            return;
        }

        forgotten = state.Ended;
        var ended = forgotten.Select(m => m.Id).ToHashSet();
        foreach (var id in progress.Keys.Where(id => !state.Migrations.ContainsKey(id) && !ended.Contains(id)).ToList())
        {
            progress.Remove(id);
            predictedMs.Remove(id);
        }
    }

    private void ReviewOpen(MigrationRecord record, long nowMicros)
    {
        heardAt.TryAdd(record.Id, nowMicros);
        if (record.Paused || machine.State.Halted)
        {
            heardAt[record.Id] = nowMicros;

            // How long a person lets it wait was not to be foreseen: it says nothing of predictions.
            predictedMs[record.Id] = 0;
        }

        if (record.Phase == MigrationPhase.CuttingOver)
        {
            closing.NoteClosing(record.Id, nowMicros);
            cuttingSince.TryAdd(record.Id, nowMicros);
            if (nowMicros - cuttingSince[record.Id] >= machine.State.Limits.CutOverLimitMs * 1000L)
            {
                Propose(3, GiveUpCutOver(record, nowMicros), record.Id, nowMicros);
            }
        }
        else if (nowMicros - heardAt[record.Id] >= options.StallMs * 1000L)
        {
            Propose(3, new AbortMigration(Unix(nowMicros), record.Id, "cluster", $"No progress reported for {options.StallMs} ms"), record.Id, nowMicros);
        }
        else if (IsCloseEnough(record) && closing.MayClose(record.Id, nowMicros) && guard.MayTake(4, record.Id, nowMicros))
        {
            // Decided only after a read-index: a deposed leader never starts the clock of a cut-over.
            wantsCutOver.Add(record.Id);
            wantsRead = true;
        }
    }

    /// <summary>
    /// Only slowness is tried again, each time after twice as long. A target that is dead or full cannot be told from a slow one so soon; the next attempt finds it silent, and
    /// that is the last.
    /// </summary>
    private MetaCommand GiveUpCutOver(MigrationRecord record, long nowMicros)
    {
        var (state, now) = (machine.State, Unix(nowMicros));
        var (reason, most) = ($"The cut-over took longer than {state.Limits.CutOverLimitMs} ms", state.Limits.CutOverAttempts);
        var mayRetry = record.Base == 0 && state.Level >= RetryMigration.FirstLevel && !state.Retiring.Contains(record.To);
        return mayRetry && record.Attempt < most
            ? new RetryMigration(now, record.Id, now + ((long)options.RetryDelayMs << Math.Min(record.Attempt - 1, MaxDoublings)), reason)
            : new AbortMigration(now, record.Id, "cluster", record.Attempt > 1 ? $"{reason} (attempt {record.Attempt} of {most})" : reason);
    }

    private bool IsCloseEnough(MigrationRecord record) =>
        record.Phase == MigrationPhase.Verifying && record.Verified && !record.Paused && !machine.State.Halted
        && progress.TryGetValue(record.Id, out var report) && report.Verified
        && report.LagEntries <= options.CutOverLagEntries && report.LagBytes <= options.CutOverLagBytes;

    private void Propose(int step, MetaCommand command, ulong migration, long nowMicros)
    {
        if (guard.MayTake(step, migration, nowMicros))
        {
            proposals.Add(command);
        }
    }

    private long Unix(long nowMicros) => unixMs + (Math.Max(0, nowMicros - unixAtMicros) / 1000);
}
