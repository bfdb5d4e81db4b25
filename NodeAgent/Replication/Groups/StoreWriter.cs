using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.NodeAgent.Store;
using ShardConsole.NodeAgent.Store.Failpoints;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// The one thread that commits: everything that all groups owe goes into one transaction with one fsync. A full disk is tried again until there is
/// room, with nothing acknowledged meanwhile; any other failure is final.
/// </summary>
internal sealed class StoreWriter(NodeStore store, RaftLoopOptions options, WorkLog work, TimeProvider time) : IBatchWriter, IDisposable
{
    private readonly StoreBatch batch = new();
    private readonly object gate = new();
    private readonly CancellationTokenSource stop = new();
    private IReadOnlyList<GroupReplica> groups = [];
    private IReadOnlyList<StoreStep> steps = [];
    private Action<Exception?>? persisted;
    private Thread? thread;
    private bool hasWork;

    /// <summary>True while the disk is full: writes are refused before they are proposed.</summary>
    public bool IsDiskFull { get; private set; }

    /// <summary>How often the disk has become full.</summary>
    public long DiskFilled { get; private set; }

    /// <summary>What the store said last when it failed; empty while all is well.</summary>
    public string LastError { get; private set; } = "";

    /// <summary>Transactions so far.</summary>
    public long Commits { get; private set; }

    /// <summary>Bytes handed to the store so far.</summary>
    public long Bytes { get; private set; }

    /// <summary>The size of the batch that is being committed, or of the last one.</summary>
    public long PendingBytes { get; private set; }

    /// <summary>Upper bounds of <see cref="CommitsByDuration"/>, milliseconds; a last class holds what took longer.</summary>
    public static readonly int[] DurationBoundsMs = [1, 2, 5, 10, 20, 50, 100, 200, 500];

    /// <summary>Transactions by how long each took, its fsync included, and where it was followed by one the moving of the write-ahead log. Read while it counts.</summary>
    public long[] CommitsByDuration { get; } = new long[DurationBoundsMs.Length + 1];

    /// <summary>The sum of those durations.</summary>
    public double CommitSeconds { get; private set; }

    /// <summary>True while the write-ahead log must not be moved into the database: a cut-over is under way. Set by the loop.</summary>
    public volatile bool HoldWalCheckpoint;

    /// <summary>Starts the thread; <paramref name="onPersisted"/> is called there after each batch.</summary>
    public void Start(Action<Exception?> onPersisted)
    {
        persisted = onPersisted;
        thread = new Thread(Run) { IsBackground = true, Name = "store writer" };
        thread.Start();
    }

    /// <inheritdoc/>
    public void Write(IReadOnlyList<GroupReplica> groups, IReadOnlyList<StoreStep> steps)
    {
        lock (gate)
        {
            (this.groups, this.steps, hasWork) = (groups, steps, true);
            Monitor.Pulse(gate);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        stop.Cancel();
        lock (gate)
        {
            Monitor.Pulse(gate);
        }

        thread?.Join();
        stop.Dispose();
    }

    private void Run()
    {
        while (true)
        {
            if (!WaitForWork())
            {
                return;
            }

            var began = time.GetTimestamp();
            var stepBytes = steps.Count > 0 ? steps.Sum(static step => step.Bytes) : 0;
            var worked = stepBytes > 0 ? ProcessorTime.ThreadTicks() : 0;
            var failure = FillAndCommit();
            if (stepBytes > 0)
            {
                var share = Math.Min(1, stepBytes / Math.Max(1.0, batch.Bytes));
                work.Add(NodeWork.Checkpoints, (long)(share * (ProcessorTime.ThreadTicks() - worked)), 0);
            }

            Commits++;
            Bytes += batch.Bytes;
            batch.Clear();
            if (stop.IsCancellationRequested && failure is not null)
            {
                return;
            }

            persisted!(failure);
            if (failure is null && store.WalBytes > options.MaxWalBytes && !HoldWalCheckpoint)
            {
                MoveWal();
            }

            Count(time.GetElapsedTime(began));
            work.CountWritePath();
        }
    }

    /// <summary>False: the writer is to end. An event of the runtime's would yield before it sleeps, on one core to the loop, and have to be run again only to sleep.</summary>
    private bool WaitForWork()
    {
        lock (gate)
        {
            while (!hasWork && !stop.IsCancellationRequested)
            {
                _ = Monitor.Wait(gate);
            }

            hasWork = false;
            return !stop.IsCancellationRequested;
        }
    }

    private void Count(TimeSpan took)
    {
        var at = 0;
        while (at < DurationBoundsMs.Length && took.TotalMilliseconds > DurationBoundsMs[at])
        {
            at++;
        }

        CommitsByDuration[at]++;
        CommitSeconds += took.TotalSeconds;
    }

    /// <summary>One try, between the failpoints of an append.</summary>
    private StoreResult Commit()
    {
        if (FailureAt("append.before") is { } refused)
        {
            return refused;
        }

        var result = store.Commit(batch);
        return result.Succeeded ? FailureAt("append.after") ?? result : result;
    }

    private static StoreResult? FailureAt(string point) => Failpoint.Ask(point) switch
    {
        FailpointAction.Full => new StoreResult(StoreErrorKind.Full, $"Failpoint {point} simulates a full disk."),
        FailpointAction.Error => new StoreResult(StoreErrorKind.Io, $"Failpoint {point} simulates a disk failure."),
        _ => null,
    };

    private void Fill()
    {
        lock (gate)
        {
            foreach (var group in groups)
            {
                var ready = group.Outstanding!;
                if (ready.HardState is { } hardState)
                {
                    batch.SetHardState(group.Id, hardState);
                }
                else if (group.UnwrittenHardState is { } unwritten)
                {
                    batch.SetHardState(group.Id, unwritten);
                }

                if (ready.Snapshot is { } mark)
                {
                    Failpoint.Hit("snapshot.install.before");
                    batch.InstallSnapshot(group.Id, mark);
                    group.AddSnapshotTo(batch, mark);
                }

                batch.Append(group.Id, ready.Entries);
            }

            foreach (var step in steps)
            {
                step.AddTo(batch);
            }
        }
    }

    private IOException? FillAndCommit()
    {
        try
        {
            Fill();
            PendingBytes = batch.Bytes;
            return CommitAll();
        }
        catch (FailpointException e)
        {
            return e;
        }
    }

    private void MoveWal()
    {
        // A few pages with each commit, so that few are left when all commits have to wait. Where it fails the next commit says so, and nothing is lost: the log stays.
        if ((store.MoveWalEarly() || store.WalBytes > 2 * options.MaxWalBytes) && Failpoint.Ask("wal.checkpoint") is null)
        {
            Probe.Hit(RarePath.WalCheckpoint);
            _ = store.CheckpointWal();
        }
    }

    private IOException? CommitAll()
    {
        while (true)
        {
            var result = Commit();
            if (result.Succeeded)
            {
                IsDiskFull = false;
                LastError = "";
                return null;
            }

            LastError = result.Message;
            if (result.Kind != StoreErrorKind.Full)
            {
                return new IOException(result.Message);
            }

            DiskFilled += IsDiskFull ? 0 : 1;
            IsDiskFull = true;
            try
            {
                Task.Delay(TimeSpan.FromMilliseconds(options.DiskFullRetryMs), time, stop.Token).Wait(stop.Token);
            }
            catch (OperationCanceledException)
            {
                return new IOException(result.Message);
            }
        }
    }
}
