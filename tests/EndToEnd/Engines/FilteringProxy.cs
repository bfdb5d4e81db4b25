using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>Stands before a server like a managed service's proxy: it blocks commands, and hides the CPU time in INFO.</summary>
internal sealed partial class FilteringProxy : IDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource closing = new();

    public FilteringProxy(EngineServer server)
    {
        listener.Start();
        _ = AcceptAsync(server.Port, closing.Token);
    }

    public string Name => $"{listener.LocalEndpoint}";

    public void Dispose()
    {
        closing.Cancel();
        listener.Dispose();
        closing.Dispose();
    }

    // Each replacement keeps its length, so the protocol stays intact.
    private static async Task PumpAsync(Stream from, Stream to, Func<string, string> change, CancellationToken cancellation)
    {
        var (buffer, text) = (new byte[1 << 20], "");
        while (await from.ReadAsync(buffer, cancellation) is > 0 and var count)
        {
            text += Encoding.Latin1.GetString(buffer, 0, count);
            var whole = text.LastIndexOf('\n') + 1;
            await to.WriteAsync(Encoding.Latin1.GetBytes(change(text[..whole])), cancellation);
            text = text[whole..];
        }
    }

    private static async Task ServeAsync(TcpClient client, int port, CancellationToken cancellation)
    {
        using (client)
        using (var server = new TcpClient("127.0.0.1", port))
        {
            await Task.WhenAny(
                PumpAsync(client.GetStream(), server.GetStream(), text => Blocked().Replace(text, m => new('X', m.Length)), cancellation),
                PumpAsync(server.GetStream(), client.GetStream(), text => Hidden().Replace(text, m => new('x', m.Length)), cancellation));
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
