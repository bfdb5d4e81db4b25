using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Membership;

/// <summary>The sockets of gossip: UDP datagrams and one-shot push/pull exchanges over TCP, both sealed. Rubbish is counted, never an exception.</summary>
internal sealed class GossipNet(GossipOptions options, GossipCounters counters, NetworkCounter network, TimeProvider time) : IDisposable
{
    private const int LengthBytes = 4;
    private static readonly TimeSpan PauseWhenFull = TimeSpan.FromMilliseconds(100);

    private readonly SwimSeal seal = new(options.Key);
    private readonly ArrayBufferWriter<byte> writer = new();
    private readonly HostAddresses hosts = new(Dns.GetHostAddressesAsync, options.Bind.AddressFamily, time);
    private readonly SemaphoreSlim incoming = new(options.PushPullLimit);
    private Socket? udp;
    private TcpListener? tcp;

    /// <summary>Takes both ports.</summary>
    /// <exception cref="StartupException">One of them cannot be bound.</exception>
    public void Bind()
    {
        try
        {
            udp = new Socket(options.Bind.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { Blocking = false };
            tcp = new TcpListener(options.Bind);
            if (options.Bind.AddressFamily == AddressFamily.InterNetworkV6)
            {
                udp.DualMode = true;
                tcp.Server.DualMode = true;
            }

            tcp.Start(options.PushPullLimit);
            udp.Bind(options.Bind);
        }
        catch (SocketException e)
        {
            Dispose();
            throw StartupException.PortTaken("--gossip-port", options.Bind, e.Message);
        }
    }

    /// <summary>Sends at once or not at all. Gossip loop only.</summary>
    public void Send(GossipAddress to, Datagram datagram)
    {
        writer.ResetWrittenCount();
        SwimCodec.Write(writer, datagram);
        seal.Close(writer);
        if (Resolve(to) is not { } end)
        {
            Interlocked.Increment(ref counters.Dropped);
            return;
        }

        try
        {
            udp!.SendTo(writer.WrittenSpan, SocketFlags.None, end);
            network.Add(writer.WrittenCount);
            Interlocked.Increment(ref counters.Sent);
        }
        catch (SocketException)
        {
            // Buffer full, no route: the same to the protocol as a datagram lost on the way.
            Interlocked.Increment(ref counters.Dropped);
        }
    }

    /// <inheritdoc cref="HostAddresses.Expire"/>
    public void ExpireHost(string name) => hosts.Expire(name);

    /// <summary>Receives datagrams until cancelled. What arrives is handed over on the socket's thread.</summary>
    public async Task ReceiveAsync(Action<GossipAddress, Datagram> received, CancellationToken stopping)
    {
        var buffer = new byte[65536];
        var any = new IPEndPoint(options.Bind.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any, 0);
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                var result = await udp!.ReceiveFromAsync(buffer, SocketFlags.None, any, stopping);
                network.Add(result.ReceivedBytes);
                Interlocked.Increment(ref counters.Received);
                var from = Plain(result.RemoteEndPoint);
                if (seal.TryOpen(buffer.AsSpan(0, result.ReceivedBytes), out var message) && SwimCodec.TryRead(message, out var datagram))
                {
                    received(from, datagram);
                }
                else
                {
                    Refuse(from.ToString(), message);
                }
            }
            catch (SocketException)
            {
                // A peer's port was closed (reported on some systems), or a datagram was longer than the buffer.
                Interlocked.Increment(ref counters.Rubbish);
            }
        }
    }

    /// <summary>Answers push/pulls, and new nodes that ask for the cluster key, until cancelled; more than the limit at once are closed.</summary>
    public async Task AcceptAsync(Func<PushPull, Task<PushPull?>> answer, KeyGiver keys, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            Socket socket;
            try
            {
                socket = await tcp!.AcceptSocketAsync(stopping);
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.TooManyOpenSockets)
            {
                // Fails at once, and so would each next try, without ever giving the thread back.
                await Task.Delay(PauseWhenFull, time, stopping);
                continue;
            }
            catch (SocketException)
            {
                // The caller has gone before it was accepted.
                continue;
            }

            if (!incoming.Wait(0, CancellationToken.None))
            {
                socket.Dispose();
                Interlocked.Increment(ref counters.Dropped);
                continue;
            }

            _ = ServeAsync(socket, answer, keys, stopping);
        }
    }

    /// <summary>Sends a push/pull and reads the answer; null where there is none.</summary>
    public async Task<PushPull?> ExchangeAsync(GossipAddress to, PushPull message, CancellationToken stopping)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        limit.CancelAfter(options.PushPullTimeoutMs);
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await socket.ConnectAsync(to.Host, to.Port, limit.Token);
            await WriteAsync(socket, message, limit.Token);
            var reply = await HeadAsync(socket, limit.Token) is { } head ? await ReadAsync(socket, head, limit.Token) : null;
            Interlocked.Increment(ref reply is null ? ref counters.PushPullsFailed : ref counters.PushPullsDone);
            (counters.Silent, counters.Unanswered) = reply is null ? (to.ToString(), counters.Unanswered + 1) : (null, 0);
            return reply;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            Interlocked.Increment(ref counters.PushPullsFailed);
            return null;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        udp?.Dispose();
        tcp?.Dispose();
    }

    /// <summary>Sends all of it.</summary>
    internal static async Task SendAsync(Socket socket, ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        while (bytes.Length > 0)
        {
            bytes = bytes[await socket.SendAsync(bytes, cancellation)..];
        }
    }

    /// <summary>Reads as much as the buffer takes; false where the other side ends before that.</summary>
    internal static async Task<bool> FillAsync(Socket socket, byte[] buffer, CancellationToken cancellation)
    {
        for (var filled = 0; filled < buffer.Length;)
        {
            var count = await socket.ReceiveAsync(buffer.AsMemory(filled), cancellation);
            if (count == 0)
            {
                return false;
            }

            filled += count;
        }

        return true;
    }

    private async Task ServeAsync(Socket socket, Func<PushPull, Task<PushPull?>> answer, KeyGiver keys, CancellationToken stopping)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        limit.CancelAfter(options.PushPullTimeoutMs);
        try
        {
            using (socket)
            {
                if (await HeadAsync(socket, limit.Token) is not { } head)
                {
                    return;
                }

                if (JoinExchange.Greeting.SequenceEqual(head))
                {
                    await keys.ServeAsync(socket, Plain(socket.RemoteEndPoint!).Host, limit.Token);
                }
                else if (await ReadAsync(socket, head, limit.Token) is { } request && await answer(request).WaitAsync(limit.Token) is { } reply)
                {
                    await WriteAsync(socket, reply, limit.Token);
                }
            }
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            Interlocked.Increment(ref counters.PushPullsFailed);
        }
        finally
        {
            incoming.Release();
        }
    }

    private async Task WriteAsync(Socket socket, PushPull message, CancellationToken cancellation)
    {
        var body = new ArrayBufferWriter<byte>();
        SwimCodec.Write(body, message, options.Swim.MaxMembers);
        seal.Close(body);
        var frame = new byte[LengthBytes + body.WrittenCount];
        BinaryPrimitives.WriteInt32LittleEndian(frame, body.WrittenCount);
        body.WrittenSpan.CopyTo(frame.AsSpan(LengthBytes));
        await SendAsync(socket, frame, cancellation);
        network.Add(frame.Length);
    }

    /// <summary>What stands in the place of a push/pull's length; null where nothing comes.</summary>
    private async Task<byte[]?> HeadAsync(Socket socket, CancellationToken cancellation)
    {
        var head = new byte[LengthBytes];
        if (await FillAsync(socket, head, cancellation))
        {
            return head;
        }

        Interlocked.Increment(ref counters.Rubbish);
        return null;
    }

    private async Task<PushPull?> ReadAsync(Socket socket, byte[] head, CancellationToken cancellation)
    {
        var length = BinaryPrimitives.ReadInt32LittleEndian(head);
        var body = length is > SwimSeal.Bytes && length <= options.Swim.MaxPushPullBytes ? new byte[length] : [];
        if (body.Length > 0 && await FillAsync(socket, body, cancellation))
        {
            network.Add(LengthBytes + length);
            return Open(body, socket.RemoteEndPoint!);
        }

        Interlocked.Increment(ref counters.Rubbish);
        return null;
    }

    private PushPull? Open(byte[] body, EndPoint from)
    {
        if (seal.TryOpen(body, out var opened) && SwimCodec.TryRead(opened, options.Swim.MaxMembers, out PushPull? message))
        {
            return message;
        }

        Refuse(Plain(from).Host, opened);
        return null;
    }

    /// <summary>Counts what cannot be read and keeps why; <paramref name="opened"/> is empty where the seal is of another key.</summary>
    private void Refuse(string from, ReadOnlySpan<byte> opened) =>
        counters.Refuse($"from {from}: {(opened.IsEmpty ? "it is signed with a different cluster key" : SwimCodec.WhyNot(opened))}");

    private static GossipAddress Plain(EndPoint end)
    {
        var from = (IPEndPoint)end;
        return new GossipAddress((from.Address.IsIPv4MappedToIPv6 ? from.Address.MapToIPv4() : from.Address).ToString(), from.Port);
    }

    /// <summary>The address of a host; null while its name is not known, and nothing is sent to it.</summary>
    private IPEndPoint? Resolve(GossipAddress to)
    {
        if (!IPAddress.TryParse(to.Host, out var address) && (address = hosts.Of(to.Host)) is null)
        {
            return null;
        }

        if (options.Bind.AddressFamily == AddressFamily.InterNetworkV6 && address.AddressFamily == AddressFamily.InterNetwork)
        {
            address = address.MapToIPv6();
        }

        return address.AddressFamily == options.Bind.AddressFamily ? new IPEndPoint(address, to.Port) : null;
    }
}
