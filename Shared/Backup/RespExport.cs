using System.Globalization;
using System.Text;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Shared.Backup;

/// <summary>Turns keys into the commands that create them. Expiries are absolute, which needs Redis 6.2 or any Valkey.</summary>
public static class RespExport
{
    /// <summary>The command's name, the key, and the other arguments. Repeating the command is harmless.</summary>
    public static ReadOnlyMemory<byte>[] CommandOf(in KeyRecord key) => key.Type switch
    {
        BackupValueType.String when key.ExpiresAtMs == 0 => [Ascii("SET"), key.Key, key.Value],
        BackupValueType.String =>
            [Ascii("SET"), key.Key, key.Value, Ascii("PXAT"), Ascii(key.ExpiresAtMs.ToString(CultureInfo.InvariantCulture))],
        _ => throw new ArgumentOutOfRangeException(nameof(key), key.Type, "No command creates this type."),
    };

    /// <summary>Writes the commands in RESP, as "redis-cli --pipe" reads them, and returns the number of keys.</summary>
    public static long Write(Stream output, IEnumerable<KeyRecord> keys)
    {
        var count = 0L;
        foreach (var key in keys)
        {
            var command = CommandOf(key);
            WriteLength(output, '*', command.Length);
            foreach (var argument in command)
            {
                WriteLength(output, '$', argument.Length);
                output.Write(argument.Span);
                output.Write("\r\n"u8);
            }

            count++;
        }

        return count;
    }

    /// <exception cref="StartupException">The standard output is a terminal, which binary values could control.</exception>
    public static Stream OpenStandardOutput() => Console.IsOutputRedirected
        ? new BufferedStream(Console.OpenStandardOutput(), 1 << 16)
        : throw new StartupException("The export is binary. Redirect it to a file, or pipe it into \"redis-cli --pipe\".");

    private static byte[] Ascii(string text) => Encoding.ASCII.GetBytes(text);

    private static void WriteLength(Stream output, char prefix, int length)
    {
        Span<byte> line = stackalloc byte[16];
        _ = System.Text.Unicode.Utf8.TryWrite(line, CultureInfo.InvariantCulture, $"{prefix}{length}\r\n", out var written);
        output.Write(line[..written]);
    }
}
