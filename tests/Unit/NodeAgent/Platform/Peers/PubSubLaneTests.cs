using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Platform.Peers;

/// <summary>Two hubs over loopback.</summary>
public sealed class PubSubLaneTests : IDisposable
{
    private static readonly NodeId From = new(1);
    private static readonly NodeId To = new(2);
    private static readonly byte[] Key = new byte[32];

    private readonly TimerClock time = TestClient.NewClock();
    private readonly CancellationTokenSource guard = new(Patience.Limit);
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly PeerOptions options = new() { HandshakeMs = (int)Patience.Limit.TotalMilliseconds, SilentMs = 0 };
    private readonly Channel<byte> received = Channel.CreateUnbounded<byte>();
    private readonly List<Socket> sockets = [];
    private readonly SaidLog<PeerHub> log = new();
    private readonly PeerHub sender;
    private readonly PeerHub receiver;
    private readonly PeerConnectionHandler handler;
    private volatile bool isReachable = true;

    public PubSubLaneTests()
    {
        listener.Start();
        sender = NewSender();
        receiver = new PeerHub(To, Key, options, _ => null, time);
        receiver.Handle(PeerFrameKind.Publish, (_, body) => received.Writer.TryWrite(body[0]));
        handler = new PeerConnectionHandler(receiver, time);
    }

    public void Dispose()
    {
        sender.Dispose();
        receiver.Dispose();
        sockets.ForEach(s => s.Dispose());
        listener.Dispose();
        guard.Dispose();
    }

    [Fact]
    public async Task Messages_wait_for_the_first_connection_and_its_end_raises_no_suspicion()
    {
        var lost = 0;
        receiver.ConnectionLost += _ => lost++;
        Assert.True(Publish(sender, 1) && Publish(sender, 2));

        var serving = Serve(await listener.AcceptSocketAsync(guard.Token));

        Assert.Equal((1, 2), (await NextAsync(), await NextAsync()));
        sender.Dispose();
        await serving.WaitAsync(guard.Token);
        Assert.Equal(0, lost);
    }

    [Fact]
    public async Task A_script_lookup_waits_for_its_own_connection_which_does_not_replace_that_of_messages()
    {
        receiver.Handle(PeerFrameKind.ScriptRequest, (_, body) => received.Writer.TryWrite(body[0]));
        Publish(sender, 1);
        _ = Serve(await listener.AcceptSocketAsync(guard.Token));
        Assert.Equal(1, await NextAsync());

        sender.Send(To, PeerLane.Scripts, PeerFrameKind.ScriptRequest, new byte[] { 2 });
        _ = Serve(await listener.AcceptSocketAsync(guard.Token));
        Assert.Equal(2, await NextAsync());

        Publish(sender, 3);
        Assert.Equal(3, await NextAsync());
    }

    [Fact]
    public async Task Messages_that_waited_for_a_failed_attempt_are_dropped_counted_and_logged()
    {
        isReachable = false;
        Publish(sender, 1);
        var failed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        time.OnTimer = () => failed.TrySetResult();
        time.Advance(TimeSpan.FromMilliseconds(options.ReconnectMs));
        await failed.Task.WaitAsync(guard.Token);

        isReachable = true;
        Publish(sender, 2);
        time.Advance(TimeSpan.FromMilliseconds(2 * options.ReconnectMs));
        _ = Serve(await listener.AcceptSocketAsync(guard.Token));

        Assert.Equal(2, await NextAsync());
        Assert.Equal(1, sender.Links.Single().Link.Dropped);
        Assert.Equal([$"Dropped published messages for node {To}: it is unreachable."], log.Sentences);
    }

    [Fact]
    public async Task An_older_connection_delivers_nothing_after_a_newer_one()
    {
        Publish(sender, 1);
        var older = Serve(await listener.AcceptSocketAsync(guard.Token));
        Assert.Equal(1, await NextAsync());
        using var again = NewSender();
        Publish(again, 3);
        _ = Serve(await listener.AcceptSocketAsync(guard.Token));
        Assert.Equal(3, await NextAsync());

        Publish(sender, 2);

        await older.WaitAsync(guard.Token);
        Assert.Equal(0, received.Reader.Count);
    }

    [Fact]
    public async Task A_stalled_peer_holds_publishers_for_a_limited_time_and_then_loses_messages()
    {
        (options.PaceBytes, options.MaxQueuedBytes) = (1024, 4096);
        var stall = new TaskCompletionSource();
        receiver.Handle(PeerFrameKind.Publish, (_, body) =>
        {
            received.Writer.TryWrite(body[0]);
            stall.Task.Wait(Patience.Limit);
        });
        Publish(sender, 1);
        _ = Serve(await listener.AcceptSocketAsync(guard.Token));
        Assert.Equal(1, await NextAsync());

        // More than the kernel buffers of a connection that is not read.
        Publish(sender, 2, bytes: 16 << 20);
        await sender.WhenRoom(To, PeerLane.PubSub).WaitAsync(guard.Token);
        Assert.True(Publish(sender, 3, bytes: 5000));
        var room = sender.WhenRoom(To, PeerLane.PubSub);
        Assert.False(room.IsCompleted);
        time.Advance(TimeSpan.FromMilliseconds(options.PaceMs));
        await room.WaitAsync(guard.Token);
        Assert.False(Publish(sender, 4));
        Assert.True(sender.WhenRoom(To, PeerLane.PubSub).IsCompleted);

        stall.SetResult();
        Assert.Equal((2, 3), (await NextAsync(), await NextAsync()));
    }

    private static bool Publish(PeerHub hub, byte number, int bytes = 1)
    {
        var body = new byte[bytes];
        body[0] = number;
        return hub.Send(To, PeerLane.PubSub, PeerFrameKind.Publish, body);
    }

    private PeerHub NewSender() => new(
        From, Key, options, _ => isReachable ? new DnsEndPoint("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port) : null, time,
        log: log);

    private async Task<int> NextAsync() => await received.Reader.ReadAsync(guard.Token);

    private Task Serve(Socket socket)
    {
        sockets.Add(socket);
        var stream = new NetworkStream(socket);
        var pipe = new Duplex(PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: 1 << 18)), PipeWriter.Create(stream));
        return Task.Run(() => handler.OnConnectedAsync(new DefaultConnectionContext("test", pipe, pipe)));
    }

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
