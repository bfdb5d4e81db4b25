using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>Stands before a server, and makes it look slow or managed.</summary>
internal sealed partial class ServerProxy : IDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource closing = new();
    private readonly bool isManaged;

    /// <param name="isManaged">Blocks commands, and hides the CPU time in INFO, as a managed service's proxy does.</param>
    public ServerProxy(EngineServer server, bool isManaged = false)
    {
        this.isManaged = isManaged;
        listener.Start();
        _ = AcceptAsync(server.Port, closing.Token);
    }

    public string Name => $"{listener.LocalEndpoint}";

    /// <summary>How long each batch of commands is held, as by a server that serves all other clients first.</summary>
    public TimeSpan Delay { get; set; }

    public void Dispose()
    {
        closing.Cancel();
        listener.Dispose();
        closing.Dispose();
    }

    // Each replacement keeps its length, so the protocol stays intact.
    private async Task PumpAsync(Stream from, Stream to, bool isReply, CancellationToken cancellation)
    {
        var (buffer, text) = (new byte[1 << 20], "");
        while (await from.ReadAsync(buffer, cancellation) is > 0 and var count)
        {
            text += Encoding.Latin1.GetString(buffer, 0, count);
            var whole = text.LastIndexOf('\n') + 1;
            var passed = !isManaged ? text[..whole]
                : isReply ? Hidden().Replace(text[..whole], m => new('x', m.Length))
                : Blocked().Replace(text[..whole], m => new('X', m.Length));
            await Task.Delay(isReply ? TimeSpan.Zero : Delay, TimeProvider.System, cancellation);
            await to.WriteAsync(Encoding.Latin1.GetBytes(passed), cancellation);
            text = text[whole..];
        }
    }

    private async Task ServeAsync(TcpClient client, int port, CancellationToken cancellation)
    {
        using (client)
        using (var server = new TcpClient("127.0.0.1", port))
        {
            await Task.WhenAny(
                PumpAsync(client.GetStream(), server.GetStream(), isReply: false, cancellation),
                PumpAsync(server.GetStream(), client.GetStream(), isReply: true, cancellation));
        }
    }

    private async Task AcceptAsync(int port, CancellationToken cancellation)
    {
        while (true)
        {
            _ = ServeAsync(await listener.AcceptTcpClientAsync(cancellation), port, cancellation);
        }
    }

    [GeneratedRegex(
        "^(CONFIG|ACL|SLOT-STATS|COUNTKEYSINSLOT|GETKEYSINSLOT|GETSLOTMIGRATIONS|SLOWLOG|COMMANDLOG)(?=\r)", RegexOptions.Multiline)]
    private static partial Regex Blocked();

    [GeneratedRegex("used_cpu|used_active_time|rdb_bgsave_in_progress|unknown (sub)?command")]
    private static partial Regex Hidden();
}
