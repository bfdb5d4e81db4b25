using System.Buffers;
using System.IO.Pipelines;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.PubSub;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>
/// The pub/sub side of one connection. Pushes are written by the connection itself, between two replies and while no write is under
/// way, so the output needs no lock. A connection that waits for a command is woken by cancelling its read.
/// </summary>
/// <param name="ending">Cancelled when the connection ends or the node stops.</param>
internal sealed class PushSender(
    ClientServices services, ClientSession session, IDuplexPipe transport, ReplyOutput output, ReplyRing ring, CancellationToken ending)
    : IPubSubConnection
{
    // Large messages are copied and sent in pieces, so that a thousand receivers do not hold a thousand copies.
    private const int PieceBytes = 32 * 1024;
    private const int BatchPushes = 256;
    private const int RemovedInline = 256;

    private readonly Broker broker = services.Broker;
    private Subscriber? subscriber;
    private CancellationTokenRegistration whenEnding;
    private ITimer? stopLimit;
    private Task? pause;
    private long publishedBytes;
    private long turnEnd = ReplyOutput.TurnBytes;
    private bool hadTurn;

    /// <inheritdoc/>
    public Subscriber Subscriber
    {
        get
        {
            if (subscriber is null)
            {
                (subscriber, IsUsed) = (new Subscriber(session, this), true);
                whenEnding = ending.UnsafeRegister(_ => LimitStop(), null);
            }

            return subscriber;
        }
    }

    /// <summary>Whether the connection has ever subscribed or published. If not, the other members have nothing to do.</summary>
    public bool IsUsed { get; private set; }

    /// <summary>
    /// Whether <see cref="RunTurnAsync"/> is due before the next command. Never twice in a row, or a busy channel would starve commands.
    /// </summary>
    public bool ClaimTurn() => hadTurn = !hadTurn
        && (pause is not null || publishedBytes >= ReplyOutput.TurnBytes || subscriber is { HasPushes: true })
        && ring.IsIdle;

    /// <summary>Paces a publisher, and writes the waiting pushes to the output.</summary>
    public async ValueTask RunTurnAsync()
    {
        if (pause is { } room)
        {
            pause = null;
            await room;
        }

        if (publishedBytes >= ReplyOutput.TurnBytes)
        {
            // Queues up behind the subscribers that it woke, which would otherwise be evicted for the node's own delay.
            publishedBytes = 0;
            await Task.Yield();
        }

        await WriteAsync();
    }

    /// <summary>Writes the waiting pushes before the connection reads again. False: the subscriber was evicted.</summary>
    public async ValueTask<bool> EndBatchAsync()
    {
        if (subscriber is null)
        {
            return true;
        }

        if (subscriber.HasPushes)
        {
            await ring.WhenIdleAsync();
            await WriteAsync();
        }

        return !subscriber.IsEvicted;
    }

    /// <summary>The connection has ended.</summary>
    public async ValueTask EndAsync()
    {
        await whenEnding.DisposeAsync();
        stopLimit?.Dispose();
        if (subscriber?.SubscriptionCount > RemovedInline)
        {
            await Task.Yield();
        }

        Reset();
    }

    /// <inheritdoc/>
    public void Reset()
    {
        if (subscriber is not null)
        {
            broker.Remove(subscriber);
        }
    }

    /// <inheritdoc/>
    public void Pace(long queuedBytes, Task room)
    {
        IsUsed = true;
        publishedBytes += queuedBytes;
        pause = room.IsCompleted ? pause : room;
    }

    /// <inheritdoc/>
    public void Wake() => Interrupt(isAbort: false);

    /// <inheritdoc/>
    public void Abort() => Interrupt(isAbort: true);

    /// <summary>A subscriber that does not read would keep a stopping node waiting in a send.</summary>
    private void LimitStop()
    {
        var limit = TimeSpan.FromMilliseconds(services.Options.LateMaxMs + services.Options.LateQuietMs);
        stopLimit = services.Clock.CreateTimer(_ => Abort(), null, limit, Timeout.InfiniteTimeSpan);
    }

    private void Interrupt(bool isAbort)
    {
        try
        {
            if (isAbort)
            {
                session.Disconnect();
                transport.Output.CancelPendingFlush();
            }

            transport.Input.CancelPendingRead();
        }
        catch (ObjectDisposedException)
        {
            // The connection has ended already.
        }
    }

    private async ValueTask WriteAsync()
    {
        if (subscriber is null || broker.BeginSending(subscriber) is not (> 0 and var left))
        {
            return;
        }

        var batch = ArrayPool<Push>.Shared.Rent(Math.Min(left, BatchPushes));
        while (left > 0 && !output.IsClosed && !subscriber.IsEvicted)
        {
            var count = broker.Peek(subscriber, batch.AsSpan(0, Math.Min(left, batch.Length)), PieceBytes);
            for (var i = 0; i < count; i++)
            {
                output.Buffer.Write(session.Protocol >= 3 ? ">"u8 : "*"u8);
                output.Buffer.Write(batch[i].Head);
                for (var rest = batch[i].Body.Bytes; !rest.IsEmpty && !output.IsClosed;)
                {
                    var piece = Math.Min(rest.Length, PieceBytes);
                    output.Buffer.Write(rest.Span[..piece]);
                    rest = rest[piece..];
                    if (output.Buffer.Length >= 2 * PieceBytes)
                    {
                        await FlushAsync();
                    }
                }
            }

            broker.Sent(subscriber, count);
            left -= count;
        }

        ArrayPool<Push>.Shared.Return(batch, clearArray: true);
    }

    private async ValueTask FlushAsync()
    {
        await output.FlushAsync();
        if (output.SentBytes >= turnEnd)
        {
            turnEnd = output.SentBytes + ReplyOutput.TurnBytes;
            await Task.Yield();
        }
    }
}
