using System.Globalization;
using System.Text;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;

/// <summary>Sends a line for each command to the clients that called MONITOR. Safe for concurrent use.</summary>
internal sealed class MonitorFeed(TimeProvider clock)
{
    public const int MaxMonitors = 16;

    // At most 1 MiB a line, with every byte escaped: well below what a monitor may have queued.
    private const int MaxArguments = 256;
    private const int MaxArgumentBytes = 1024;

    private readonly Lock gate = new();
    private volatile MonitorQueue[] monitors = [];

    public bool IsActive => monitors.Length > 0;

    /// <summary>Makes the client a monitor. Returns false if there are too many.</summary>
    public bool TryAdd(ClientSession session)
    {
        lock (gate)
        {
            if (session.Monitor is null && monitors.Length < MaxMonitors)
            {
                session.Monitor = new MonitorQueue(session, Remove);
                monitors = [.. monitors, session.Monitor];
            }

            return session.Monitor is not null;
        }
    }

    public void Send(CommandArgs args, ClientSession from)
    {
        var micros = (clock.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
        var line = new StringBuilder();
        line.Append(CultureInfo.InvariantCulture, $"+{micros / 1_000_000}.{micros % 1_000_000:D6} [0 {from.Address}]");
        foreach (var argument in CommandExcerpt.Of(args, args.Count, MaxArguments, MaxArgumentBytes))
        {
            AppendQuoted(line.Append(' '), argument);
        }

        var bytes = Encoding.ASCII.GetBytes(line.Append("\r\n").ToString());
        foreach (var monitor in monitors)
        {
            monitor.Add(bytes);
        }
    }

    private static void AppendQuoted(StringBuilder line, byte[] argument)
    {
        line.Append('"');
        foreach (var b in argument)
        {
            var escape = "\\\"\n\r\t\a\b".IndexOf((char)b, StringComparison.Ordinal);
            _ = escape >= 0 ? line.Append('\\').Append("\\\"nrtab"[escape])
                : b is >= 0x20 and < 0x7F ? line.Append((char)b)
                : line.Append(CultureInfo.InvariantCulture, $"\\x{b:x2}");
        }

        line.Append('"');
    }

    private void Remove(MonitorQueue monitor)
    {
        lock (gate)
        {
            monitors = Array.FindAll(monitors, other => other != monitor);
        }
    }
}
