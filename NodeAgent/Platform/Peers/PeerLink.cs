using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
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
    // TCP_USER_TIMEOUT of Linux (tcp(7)); .NET has no name for it.
    private const int Tcp = 6;
    private const int UserTimeout = 18;

    // What a copy sends at once has to fit, as it would else be gathered in ever larger buffers, and all of them thrown away, each time.
    private const int MaxKeptBytes = 4 << 20;

    // The widest copy window needs more, which is kept only while sends of at least BulkBytes follow each other.
    private const int MaxBulkKeptBytes = 20 << 20;
    private const int BulkBytes = 1 << 20;
    private static readonly TimeSpan BulkGap = TimeSpan.FromSeconds(1);

    private readonly NodeId self;
    private readonly NodeId peer;
    private readonly PeerLane lane;
    private readonly byte[] key;
    private readonly PeerOptions options;
    private readonly Func<NodeId, DnsEndPoint?> resolve;
    private readonly TimeProvider time;
    private readonly TlsTrust? trust;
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
        (this.self, this.peer, this.lane, this.key, this.options, this.resolve, this.time, this.trust, this.complain) = (self, peer, lane, key, options, resolve, time, trust, complain);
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

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop.Token);
        limit.CancelAfter(options.HandshakeMs);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        Stream? fresh = null;
        try
        {
            await socket.ConnectAsync(address, limit.Token);

            // Not before: a socket with an option that .NET does not know connects to no name.
            LimitSilence(socket);
            fresh = await SecuredAsync(new NetworkStream(socket, ownsSocket: true), address, limit.Token);
            var nonce = RandomNumberGenerator.GetBytes(PeerHandshake.NonceBytes);
            var call = PeerHandshake.Call(self, lane, nonce);
            await fresh.WriteAsync(call, limit.Token);
            var answer = new byte[PeerHandshake.AnswerBytes];
            await fresh.ReadExactlyAsync(answer, limit.Token);
            if (WhyNot(call, answer) is { } refusal)
            {
                complain?.Invoke($"The node at {address.Host}:{address.Port} {refusal}");
                throw new IOException(refusal);
            }

            await fresh.WriteAsync(PeerHandshake.Proof(key, (byte)'C', call, answer), limit.Token);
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
        catch
        {
            if (fresh is not null)
            {
                await fresh.DisposeAsync();
            }

            socket.Dispose();
            throw;
        }
    }

    private void LimitSilence(Socket socket)
    {
        try
        {
            if (OperatingSystem.IsLinux())
            {
                socket.SetRawSocketOption(Tcp, UserTimeout, BitConverter.GetBytes(options.SilentMs));
            }
        }
        catch (SocketException)
        {
            // The system has no such limit: its own holds.
        }
    }

    private string? WhyNot(byte[] call, byte[] answer) =>
        PeerHandshake.RefusedBy(answer) is not 0 and var version
            ? $"refused this node: it uses peer protocol version {version}, and this node uses {PeerHandshake.Version}. Run the same or consecutive releases on both."
        : !PeerHandshake.IsGenuineAnswer(key, call, answer, out var listener) ? "has another cluster key. Compare the key files."
        : listener != peer ? $"is {listener}, not {peer}: another node has taken its address."
        : null;

    private async Task<Stream> SecuredAsync(Stream plain, DnsEndPoint address, CancellationToken cancellation)
    {
        if (trust is null)
        {
            return plain;
        }

        var tls = new SslStream(plain, leaveInnerStreamOpen: false, (_, certificate, chain, _) => trust.Require(certificate, chain));
        try
        {
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = address.Host }, cancellation);
            return tls;
        }
        catch (Exception e)
        {
            if (e is AuthenticationException or IOException)
            {
                var remedy = e is IOException ? " Check that it runs with --tls-ca too." : "";
                complain?.Invoke($"The TLS handshake with the node at {address.Host}:{address.Port} failed: {e.GetBaseException().Message}{remedy}");
            }

            await tls.DisposeAsync();
            throw;
        }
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
