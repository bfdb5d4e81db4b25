using System.Text;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;

/// <summary>Shortens a command for SLOWLOG and MONITOR, and removes its passwords.</summary>
internal static class CommandExcerpt
{
    /// <summary>The arguments, with notes in place of what is cut.</summary>
    /// <param name="args">The command, or at least its first <paramref name="maxArguments"/> arguments.</param>
    /// <param name="count">The number of arguments of the whole command.</param>
    public static List<byte[]> Of(CommandArgs args, int count, int maxArguments, int maxBytes)
    {
        var kept = count <= maxArguments ? count : maxArguments - 1;
        var excerpt = new List<byte[]>(kept + 1);
        for (var i = 0; i < kept; i++)
        {
            var argument = IsSecret(args, i) ? "(redacted)"u8 : args[i];
            excerpt.Add(argument.Length <= maxBytes
                ? argument.ToArray()
                : [.. argument[..maxBytes], .. Note(argument.Length - maxBytes, "bytes")]);
        }

        if (kept < count)
        {
            excerpt.Add(Note(count - kept, "arguments"));
        }

        return excerpt;
    }

    private static byte[] Note(int count, string what) => Encoding.ASCII.GetBytes($"... ({count} more {what})");

    private static bool IsSecret(CommandArgs args, int i) => i > 0
        && (args.Is(0, "AUTH"u8)
            || (args.Is(0, "HELLO"u8) && i > 1 && (args.Is(i - 1, "AUTH"u8) || args.Is(i - 2, "AUTH"u8)))
            || (args.Is(0, "CONFIG"u8) && i > 2 && (args.Is(i - 1, "REQUIREPASS"u8) || args.Is(i - 1, "MASTERAUTH"u8))));
}
