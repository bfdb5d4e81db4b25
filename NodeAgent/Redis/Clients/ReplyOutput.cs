using System.IO.Pipelines;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>
/// The way of replies to a client: gathered in a chain, sent by <see cref="FlushAsync"/>, which does not complete before the client has taken enough.
/// Used by one at a time: the connection while no write is under way, else whoever drains the ring.
/// </summary>
/// <param name="services">What all connections share.</param>
/// <param name="session">Of the client.</param>
/// <param name="transport">Its bytes.</param>
/// <param name="direct">The way past the pipe; null: there is none.</param>
internal sealed class ReplyOutput(ClientServices services, ClientSession session, IDuplexPipe transport, DirectSending? direct) : IDisposable
{
    /// <summary>Bytes that go out before the thread is left to others.</summary>
    public const int TurnBytes = 1024 * 1024;

    /// <summary>Most that is handed to the pipe at once: a pipe that copies holds no more.</summary>
    private const int PieceBytes = 128 * 1024;

    private readonly PipeWriter writer = transport.Output;

    /// <summary>Replies that have not been handed over.</summary>
    public ReplyChain Buffer { get; } = new(services.Options.HardOutputBytes, services.Options.SoftOutputBytes, services.ReplyMemory);

    /// <summary>Whether the client takes nothing more.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>Bytes handed over since the connection began.</summary>
    public long SentBytes { get; private set; }

    /// <summary>Hands over what is gathered. Never throws: a client that went away is <see cref="IsClosed"/>.</summary>
    public ValueTask FlushAsync()
    {
        if (IsClosed || Buffer.Length == 0)
        {
            Buffer.Clear();
            return ValueTask.CompletedTask;
        }

        SentBytes += Buffer.Length;
        var left = Buffer.Length;
        while (direct is not null && left > 0 && Buffer.Length - left < TurnBytes)
        {
            var run = Buffer.Unsent.Span;
            var sent = direct.Send(run, isLast: run.Length == left);
            left -= sent;
            Buffer.MarkSent(sent);
            if (sent < run.Length)
            {
                break;
            }
        }

        if (left > 0)
        {
            return SendAsync(left);
        }

        Buffer.Clear();
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public void Dispose() => Buffer.Dispose();

    private async ValueTask SendAsync(int left)
    {
        // What a stuck client holds is missing for others: it is closed when it has taken nothing for long.
        var patience = TimeSpan.FromMilliseconds(services.Options.StuckMs);
        await using var stuck = Buffer.HoldsMemory
            ? services.Clock.CreateTimer(static writer => ((PipeWriter)writer!).CancelPendingFlush(), writer, patience, Timeout.InfiniteTimeSpan)
            : null;
        direct?.Pause();
        session.OutputBytes = left;
        try
        {
            for (var turn = 0; left > 0 && !IsClosed; turn++)
            {
                if (turn == TurnBytes / PieceBytes)
                {
                    // A client that takes as fast as this sends would keep the thread, which completes the operations of other sockets too.
                    turn = 0;
                    await Task.Yield();
                }

                var run = Buffer.Unsent;
                run = run[..Math.Min(run.Length, PieceBytes)];
                var flushed = await writer.WriteAsync(run);
                IsClosed = flushed.IsCompleted || flushed.IsCanceled;
                left -= run.Length;
                Buffer.MarkSent(run.Length);
                session.OutputBytes = left;
                stuck?.Change(patience, Timeout.InfiniteTimeSpan);
            }

            direct?.GoOn();
        }
        catch (Exception e) when (e is IOException or InvalidOperationException or OperationCanceledException)
        {
            IsClosed = true;
        }

        session.OutputBytes = 0;
        Buffer.Clear();
        if (IsClosed)
        {
            // The connection may be waiting for the next command.
            transport.Input.CancelPendingRead();
        }
    }
}
