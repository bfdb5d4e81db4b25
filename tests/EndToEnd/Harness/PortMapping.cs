using System.Net;
using System.Net.Sockets;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>Forwards TCP and UDP from a port of 127.0.0.1 to another loopback address, like a container's published port.</summary>
internal sealed class PortMapping : IDisposable
{
    private readonly CancellationTokenSource stop = new();
    private readonly TcpListener tcp;
    private readonly UdpClient udp;
    private readonly IPEndPoint target;

    public PortMapping(int port, IPEndPoint target)
    {
        this.target = target;
        tcp = new TcpListener(IPAddress.Loopback, port);
        tcp.Start();
        udp = new UdpClient(new IPEndPoint(IPAddress.Loopback, port));
        _ = UntilClosedAsync(AcceptAsync(stop.Token));
        _ = UntilClosedAsync(ForwardDatagramsAsync(stop.Token));
    }

    public void Dispose()
    {
        stop.Cancel();
        tcp.Dispose();
        udp.Dispose();
        stop.Dispose();
    }

    private static async Task UntilClosedAsync(Task work) => await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task AcceptAsync(CancellationToken stopping)
    {
        while (true)
        {
            _ = UntilClosedAsync(ForwardAsync(await tcp.AcceptTcpClientAsync(stopping), stopping));
        }
    }

    private async Task ForwardAsync(TcpClient accepted, CancellationToken stopping)
    {
        using var outer = accepted;
        using var inner = new TcpClient { NoDelay = true };
        outer.NoDelay = true;
        await inner.ConnectAsync(target, stopping);
        var (a, b) = (outer.GetStream(), inner.GetStream());
        await Task.WhenAny(UntilClosedAsync(a.CopyToAsync(b, stopping)), UntilClosedAsync(b.CopyToAsync(a, stopping)));
    }

    private async Task ForwardDatagramsAsync(CancellationToken stopping)
    {
        var flows = new Dictionary<IPEndPoint, UdpClient>();
        while (true)
        {
            var received = await udp.ReceiveAsync(stopping);
            if (!flows.TryGetValue(received.RemoteEndPoint, out var flow))
            {
                flows[received.RemoteEndPoint] = flow = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
                _ = UntilClosedAsync(ReturnRepliesAsync(flow, received.RemoteEndPoint, stopping));
            }

            await flow.SendAsync(received.Buffer, target, stopping);
        }
    }

    private async Task ReturnRepliesAsync(UdpClient flow, IPEndPoint sender, CancellationToken stopping)
    {
        using (flow)
        {
            while (true)
            {
                await udp.SendAsync((await flow.ReceiveAsync(stopping)).Buffer, sender, stopping);
            }
        }
    }
}
