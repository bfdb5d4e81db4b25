using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Connections;
using ShardConsole.NodeAgent.Redis.ClientSockets;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.NodeAgent.Redis.ClientSockets;

public sealed class ClientListenerTests : IAsyncLifetime
{
    private readonly ClientSocketTransport transport = new();
    private readonly List<Socket> clients = [];
    private IConnectionListener listener = null!;

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(HostSystem.IsLinux, "epoll is Linux's");
        listener = await transport.BindAsync(new ClientEndPoint(IPAddress.Loopback, 0), TestContext.Current.CancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        clients.ForEach(c => c.Dispose());
        await (listener?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    [Fact]
    public void It_takes_only_its_own_addresses()
    {
        Assert.True(transport.CanBind(new ClientEndPoint(IPAddress.Loopback, 0)));
        Assert.False(transport.CanBind(new IPEndPoint(IPAddress.Loopback, 0)));
    }

    [Fact]
    public async Task A_port_that_is_taken_is_told()
    {
        var taken = new ClientEndPoint(IPAddress.Loopback, ((IPEndPoint)listener.EndPoint).Port);
        await Assert.ThrowsAsync<AddressInUseException>(async () => await transport.BindAsync(taken, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_connection_that_asks_for_a_timestamp_late_gets_no_stale_one()
    {
        var (client, connection) = await ConnectAsync();
        var reader = (SocketReader)connection.Transport.Input;
        for (var i = 0; i <= SocketReader.TrialReads; i++)
        {
            await client.SendAsync(new[] { (byte)i });
            var read = await reader.ReadAsync(TestContext.Current.CancellationToken);
            Assert.Equal(i, read.Buffer.FirstSpan[0]);
            reader.AdvanceTo(read.Buffer.End);
        }

        Assert.Equal(0, reader.RequestTimestamp());
        await connection.DisposeAsync();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(16 << 10)]
    [InlineData(3_000_000)]
    public async Task All_bytes_arrive_in_order_and_then_the_end(int length)
    {
        var (client, connection) = await ConnectAsync();
        var sent = new byte[length];
        new Random(length).NextBytes(sent);
        var sending = Task.Run(async () =>
        {
            for (var at = 0; at < length;)
            {
                at += await client.SendAsync(sent.AsMemory(at, Math.Min(100_000, length - at)));
            }

            client.Shutdown(SocketShutdown.Send);
        });

        Assert.Equal(sent, await ReadToEndAsync(connection.Transport.Input));
        await sending;
        Assert.True((await connection.Transport.Input.ReadAsync()).IsCompleted);

        // The client has finished sending; it still hears.
        await connection.Transport.Output.WriteAsync("bye"u8.ToArray(), TestContext.Current.CancellationToken);
        var heard = new byte[3];
        Assert.Equal(3, await client.ReceiveAsync(heard, TestContext.Current.CancellationToken));
        await connection.DisposeAsync();
    }

    [Fact]
    public async Task Each_question_gets_its_answer_however_they_take_turns()
    {
        var pairs = new List<(Socket Client, ConnectionContext Connection)>();
        for (var i = 0; i < 8; i++)
        {
            pairs.Add(await ConnectAsync());
        }

        var echoes = pairs.Select(p => EchoAsync(p.Connection)).ToList();
        await Task.WhenAll(pairs.Select((p, i) => Task.Run(async () =>
        {
            var answer = new byte[16];
            for (var n = 0; n < 300; n++)
            {
                var question = Encoding.ASCII.GetBytes($"{i}/{n}");
                await p.Client.SendAsync(question);
                var read = 0;
                while (read < question.Length)
                {
                    read += await p.Client.ReceiveAsync(answer.AsMemory(read));
                }

                Assert.Equal(question, answer[..read]);
            }

            p.Client.Shutdown(SocketShutdown.Both);
        })));
        await Task.WhenAll(echoes);
    }

    [Fact]
    public async Task A_read_that_waits_can_be_cancelled_and_the_next_one_goes_on()
    {
        var (client, connection) = await ConnectAsync();
        var input = connection.Transport.Input;
        var reading = input.ReadAsync();
        input.CancelPendingRead();
        Assert.True((await reading).IsCanceled);

        await client.SendAsync("late"u8.ToArray());
        var result = await input.ReadAsync();
        Assert.Equal("late", Encoding.ASCII.GetString(result.Buffer));
        input.AdvanceTo(result.Buffer.End);

        input.CancelPendingRead();
        Assert.True((await input.ReadAsync()).IsCanceled);
        await connection.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_connection_that_breaks_off_or_is_broken_off_ends_the_read(bool byClient)
    {
        var (client, connection) = await ConnectAsync();
        var reading = connection.Transport.Input.ReadAsync();
        if (byClient)
        {
            client.LingerState = new LingerOption(true, 0);
            client.Dispose();
        }
        else
        {
            connection.Abort(new ConnectionAbortedException());
            Assert.True(connection.ConnectionClosed.IsCancellationRequested);
        }

        Assert.True((await reading).IsCompleted);
        await connection.DisposeAsync();
        connection.Abort(new ConnectionAbortedException());
    }

    [Fact]
    public async Task Who_is_gone_without_a_word_is_found_out()
    {
        var (_, connection) = await ConnectAsync();
        var socket = connection.Features.Get<Microsoft.AspNetCore.Connections.Features.IConnectionSocketFeature>()!.Socket;
        Assert.Equal(1, socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        Assert.Equal(KeepAlive.AfterSeconds, socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime));
        await connection.DisposeAsync();
    }

    [Fact]
    public async Task Nobody_is_accepted_once_it_is_unbound()
    {
        var accepting = listener.AcceptAsync(TestContext.Current.CancellationToken);
        await listener.UnbindAsync(TestContext.Current.CancellationToken);
        Assert.Null(await accepting);
    }

    private static async Task EchoAsync(ConnectionContext connection)
    {
        while (true)
        {
            var result = await connection.Transport.Input.ReadAsync();
            foreach (var part in result.Buffer)
            {
                await connection.Transport.Output.WriteAsync(part);
            }

            connection.Transport.Input.AdvanceTo(result.Buffer.End);
            if (result.IsCompleted)
            {
                await connection.DisposeAsync();
                return;
            }
        }
    }

    private static async Task<byte[]> ReadToEndAsync(PipeReader input)
    {
        var all = new MemoryStream();
        while (true)
        {
            var result = await input.ReadAsync();
            foreach (var part in result.Buffer)
            {
                all.Write(part.Span);
            }

            input.AdvanceTo(result.Buffer.End);
            if (result.IsCompleted)
            {
                return all.ToArray();
            }
        }
    }

    private async Task<(Socket Client, ConnectionContext Connection)> ConnectAsync()
    {
        var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        clients.Add(client);
        await client.ConnectAsync(listener.EndPoint);
        return (client, (await listener.AcceptAsync())!);
    }
}
