using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Threading.Tasks.Sources;

namespace ShardConsole.NodeAgent.Redis.ClientSockets;

/// <summary>
/// What a client sends, read without a copy and with one call of the system for what has come: a read that did not fill its memory has emptied the socket, so the next one waits
/// for the poller instead of asking (epoll(7), "Questions and answers", 9). Between reads it holds no memory. Whoever reads takes all that a read brings; one reads at a time.
/// Where the client is already there with more, a reader on the poller's thread takes turns with the others.
/// </summary>
internal sealed class SocketReader : PipeReader, IValueTaskSource<ReadResult>
{
    /// <summary>A timestamp costs 2 % of a GET, so a connection that has not asked for one within this many reads gets none.</summary>
    public const int TrialReads = 64;

    private const int UsualBytes = 16 << 10;
    private const int LargeBytes = 256 << 10;
    private const int MostInARow = 4;

    private readonly Lock gate = new();
    private readonly SafeSocketHandle socket;
    private readonly SocketPoller poller;
    private readonly long key;
    private ManualResetValueTaskSourceCore<ReadResult> source;
    private byte[]? held;
    private long receivedAtNs;
    private long timedReadsLeft = TrialReads;
    private int inARow;
    private bool mayHaveMore;
    private bool isFilled;
    private bool isEnding;
    private bool hasEnded;
    private bool isWaiting;
    private bool isCancelled;

    /// <param name="socket">Connected; stays open until <see cref="Complete"/>.</param>
    /// <param name="poller">Tells when something comes.</param>
    public SocketReader(SafeSocketHandle socket, SocketPoller poller)
    {
        (this.socket, this.poller) = (socket, poller);
        key = poller.Watch(socket, this);
    }

    /// <summary>When the kernel received the last bytes read, in Unix nanoseconds; 0 if unknown. All later reads are timed.</summary>
    public long RequestTimestamp()
    {
        lock (gate)
        {
            timedReadsLeft = long.MaxValue;
            return receivedAtNs;
        }
    }

    /// <summary>From the poller's thread. The reader that waits goes on there.</summary>
    public void OnEvents(SocketEvents what)
    {
        ReadResult result;
        lock (gate)
        {
            mayHaveMore = true;
            isEnding |= (what & (SocketEvents.ClientFinished | SocketEvents.Closed | SocketEvents.Failed)) != 0;
            inARow = 0;
            if (!isWaiting || !TryReceive_NeedsGate(out result))
            {
                return;
            }

            isWaiting = false;
        }

        source.SetResult(result);
    }

    /// <inheritdoc/>
    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (gate)
        {
            if (TryRead_NeedsGate(out var result))
            {
                return new ValueTask<ReadResult>(result);
            }

            source.Reset();
            isWaiting = true;
            return new ValueTask<ReadResult>(this, source.Version);
        }
    }

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result)
    {
        lock (gate)
        {
            return TryRead_NeedsGate(out result);
        }
    }

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    /// <summary>Gives back what the last read brought. All of it: what was not understood yet is the caller's to keep.</summary>
    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        if (Interlocked.Exchange(ref held, null) is { } done)
        {
            ArrayPool<byte>.Shared.Return(done);
        }
    }

    /// <inheritdoc/>
    public override void CancelPendingRead()
    {
        lock (gate)
        {
            if (!isWaiting)
            {
                isCancelled = true;
                return;
            }

            isWaiting = false;
        }

        source.SetResult(new ReadResult(default, isCanceled: true, isCompleted: false));
    }

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null)
    {
        poller.Forget(key);
        lock (gate)
        {
            hasEnded = true;
        }

        AdvanceTo(default);
    }

    /// <inheritdoc/>
    public ReadResult GetResult(short token) => source.GetResult(token);

    /// <inheritdoc/>
    public ValueTaskSourceStatus GetStatus(short token) => source.GetStatus(token);

    /// <inheritdoc/>
    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) => source.OnCompleted(continuation, state, token, flags);

    private bool TryRead_NeedsGate(out ReadResult result)
    {
        if (isCancelled)
        {
            isCancelled = false;
            result = new ReadResult(default, isCanceled: true, isCompleted: false);
            return true;
        }

        if (mayHaveMore && inARow >= MostInARow && poller.IsHere)
        {
            poller.AskAgain(this);
            result = default;
            return false;
        }

        return TryReceive_NeedsGate(out result);
    }

    private bool TryReceive_NeedsGate(out ReadResult result)
    {
        result = new ReadResult(default, isCanceled: false, isCompleted: true);
        if (hasEnded || !mayHaveMore)
        {
            return hasEnded;
        }

        var memory = ArrayPool<byte>.Shared.Rent(isFilled ? LargeBytes : UsualBytes);
        var count = Receive(memory);
        isFilled = count == memory.Length;

        // The end comes behind the last bytes, and no event of its own tells of it.
        mayHaveMore = isFilled || isEnding;
        inARow++;
        if (count > 0)
        {
            held = memory;
            result = new ReadResult(new ReadOnlySequence<byte>(memory, 0, count), isCanceled: false, isCompleted: false);
            return true;
        }

        ArrayPool<byte>.Shared.Return(memory);
        hasEnded = count == 0 || isEnding;
        return hasEnded;
    }

    private int Receive(byte[] memory)
    {
        try
        {
            if (timedReadsLeft == 0)
            {
                receivedAtNs = 0;
                return TimedReceive.Receive(socket, memory);
            }

            timedReadsLeft--;
            return TimedReceive.Receive(socket, memory, ref receivedAtNs);
        }
        catch (ObjectDisposedException)
        {
            // The connection was closed from here.
            return 0;
        }
    }
}
