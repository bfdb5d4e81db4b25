using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Security;

namespace ShardConsole.NodeAgent.Platform.Peers;

/// <summary>
/// The way to one peer on one lane: frames are collected in a buffer and sent together; while the peer cannot be reached, frames are dropped.
/// On a lane that serves clients, they wait for the next connection attempt.
/// One send is under way at a time; what comes meanwhile waits for the next. Over TLS where a trust is given.
/// </summary>
internal sealed class PeerLink : IDisposable
{
    // What a copy sends at once has to fit, as it would else be gathered in ever larger buffers, and all of them thrown away, each time.
    private const int MaxKeptBytes = 4 << 20;

    // The widest copy window needs more, which is kept only while sends of at least BulkBytes follow each other.
    private const int MaxBulkKeptBytes = 20 << 20;
    private const int BulkBytes = 1 << 20;
    private static readonly TimeSpan BulkGap = TimeSpan.FromSeconds(1);

    private readonly PeerDialer dialer;
    private readonly NodeId peer;
    private readonly PeerLane lane;
    private readonly PeerOptions options;
    private readonly Func<NodeId, DnsEndPoint?> resolve;
    private readonly TimeProvider time;
    private readonly Action<string>? complain;
    private readonly CancellationTokenSource stop = new();
    private readonly Lock gate = new();
    private ArrayBufferWriter<byte> pending = new(4096);
    private ArrayBufferWriter<byte> sending = new(4096);
    private Stream? stream;
    private bool busy;
    private int pendingFrames;
    private long bulkSentAt;

    // Set while publishers wait for the pending frames to be taken.
    private (TaskCompletionSource Taken, Task Limited)? room;

    /// <param name="complain">Hears why a node that answers is not spoken to.</param>
    public PeerLink(
        NodeId self, NodeId peer, PeerLane lane, byte[] key, PeerOptions options, Func<NodeId, DnsEndPoint?> resolve, TimeProvider time, TlsTrust? trust = null,
        Action<string>? complain = null)
    {
        (this.peer, this.lane, this.options, this.resolve, this.time, this.complain) = (peer, lane, options, resolve, time, complain);
        dialer = new PeerDialer(self, peer, lane, key, options, trust, complain);
        Connecting = ConnectLoopAsync();
    }

    /// <summary>Bytes sent so far.</summary>
    public long SentBytes { get; private set; }

    /// <summary>Frames dropped so far: not connected, or the queue was full.</summary>
    public long Dropped { get; private set; }

    /// <summary>Unix milliseconds since when the link stands; 0 while it does not.</summary>
    public long ConnectedSinceMs { get; private set; }

    /// <summary>Bytes that wait.</summary>
    public long QueuedBytes => pending.WrittenCount + (busy ? sending.WrittenCount : 0);

    /// <summary>Ends when the link was disposed.</summary>
    public Task Connecting { get; }

    private bool ServesClients => lane.ServesClients();

    /// <summary>Queues a frame; <see cref="Flush"/> sends. False when it was dropped.</summary>
    public bool Queue<TState>(PeerFrameKind kind, TState state, Action<TState, IBufferWriter<byte>> write)
        where TState : allows ref struct
    {
        lock (gate)
        {
            if ((stream is null && !ServesClients) || pending.WrittenCount > options.MaxQueuedBytes)
            {
                Dropped++;
                return false;
            }

            var start = pending.WrittenCount;
            pending.GetSpan(5)[4] = (byte)kind;
            pending.Advance(5);
            write(state, pending);
            var length = pending.WrittenCount - start - 4;
            BinaryPrimitives.WriteInt32LittleEndian(System.Runtime.InteropServices.MemoryMarshal.AsMemory(pending.WrittenMemory)[start..].Span, length);
            pendingFrames++;
            return true;
        }
    }

    /// <summary>
    /// Completes when a sender that can wait should go on: at once unless the peer is connected and behind, and at the latest when it
    /// has taken nothing for <see cref="PeerOptions.PaceMs"/>. Never fails.
    /// </summary>
    public Task WhenRoom()
    {
        lock (gate)
        {
            if (stream is null || pending.WrittenCount <= options.PaceBytes)
            {
                return Task.CompletedTask;
            }

            if (room is null)
            {
                var taken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                room = (taken, Task.WhenAny(taken.Task, Task.Delay(TimeSpan.FromMilliseconds(options.PaceMs), time)));
            }

            return room.Value.Limited;
        }
    }

    /// <summary>Starts sending what waits, unless a send is under way (which then goes on with it).</summary>
    public void Flush()
    {
        Stream? connected;
        lock (gate)
        {
            if (busy || stream is null || pending.WrittenCount == 0)
            {
                return;
            }

            connected = stream;
            busy = true;
            TakePending_NeedsGate();
        }

        _ = SendAsync(connected);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        stop.Cancel();
        Disconnect(null);
    }

    private async Task SendAsync(Stream connected)
    {
        try
        {
            while (true)
            {
                if (ServesClients)
                {
                    // Leaves the socket thread. What is published meanwhile shares the next send.
                    await Task.Yield();
                }

                await connected.WriteAsync(sending.WrittenMemory, stop.Token);
                SentBytes += sending.WrittenCount;

                lock (gate)
                {
                    Reuse(ref sending);
                    if (pending.WrittenCount == 0 || stream != connected)
                    {
                        busy = false;
                        break;
                    }

                    TakePending_NeedsGate();
                }
            }
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException or ObjectDisposedException)
        {
            Disconnect(connected);
            lock (gate)
            {
                Reuse(ref sending);
                busy = false;
            }
        }

        if (ServesClients)
        {
            // A new connection may have found this link busy.
            Flush();
        }
    }

    private void TakePending_NeedsGate()
    {
        (pending, sending) = (sending, pending);
        room?.Taken.SetResult();
        (room, pendingFrames) = (null, 0);
    }

    /// <summary>Drops the messages that waited for a failed connection attempt, so that a returning peer gets no stale ones.</summary>
    private void DropUnsent()
    {
        lock (gate)
        {
            if (!ServesClients || pendingFrames == 0)
            {
                return;
            }

            Dropped += pendingFrames;
            Reuse(ref pending);
            room?.Taken.SetResult();
            (room, pendingFrames) = (null, 0);
        }

        var what = lane == PeerLane.PubSub ? "published messages" : "script lookups";
        complain?.Invoke($"Dropped {what} for node {peer}: it is unreachable.");
    }

    private void Reuse(ref ArrayBufferWriter<byte> buffer)
    {
        // A buffer that one large frame has blown up is not kept for ever.
        bulkSentAt = buffer.WrittenCount >= BulkBytes ? time.GetTimestamp() : bulkSentAt;
        if (buffer.Capacity > MaxBulkKeptBytes || (buffer.Capacity > MaxKeptBytes && time.GetElapsedTime(bulkSentAt) > BulkGap))
        {
            buffer = new ArrayBufferWriter<byte>(4096);
        }
        else
        {
            buffer.ResetWrittenCount();
        }
    }

    private async Task ConnectLoopAsync()
    {
        var pause = options.ReconnectMs;
        while (!stop.IsCancellationRequested)
        {
            try
            {
                var connected = await ConnectAsync();
                if (connected is not null)
                {
                    pause = options.ReconnectMs;
                    Flush();
                    await UntilClosedAsync(connected);
                    continue;
                }
            }
            catch (Exception e) when (e is SocketException or IOException or ObjectDisposedException or AuthenticationException
                || (e is OperationCanceledException && !stop.IsCancellationRequested))
            {
                // Not reachable now: tried again below.
            }
            catch (OperationCanceledException)
            {
                return;
            }

            DropUnsent();
            try
            {
                await Task.Delay(TimeSpan.FromMilliseconds(pause), time, stop.Token);
            }
            catch (OperationCanceledException)
            {
                return;
            }

            pause = Math.Min(pause * 2, options.MaxReconnectMs);
        }
    }

    private async Task<Stream?> ConnectAsync()
    {
        if (resolve(peer) is not { } address)
        {
            return null;
        }

        var fresh = await dialer.DialAsync(address, stop.Token);
        lock (gate)
        {
            if (!ServesClients)
            {
                pending.ResetWrittenCount();
                pendingFrames = 0;
            }

            stream = fresh;
            ConnectedSinceMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        }

        return fresh;
    }

    /// <summary>The listener never sends after its answer, so a read ends only when the connection does.</summary>
    private async Task UntilClosedAsync(Stream connected)
    {
        try
        {
            var one = new byte[1];
            _ = await connected.ReadAsync(one, stop.Token);
        }
        finally
        {
            Disconnect(connected);
        }
    }

    private void Disconnect(Stream? which)
    {
        lock (gate)
        {
            if (which is not null && stream != which)
            {
                which.Dispose();
                return;
            }

            stream?.Dispose();
            stream = null;
            ConnectedSinceMs = 0;
        }
    }
}
