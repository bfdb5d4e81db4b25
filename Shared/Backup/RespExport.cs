using System.Globalization;
using System.Text;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Shared.Backup;

/// <summary>Turns keys into the commands that create them. They need Redis 7.0 or any Valkey.</summary>
public static class RespExport
{
    /// <summary>
    /// The commands of one record, each as its name, the key, and the other arguments. A collection's first record deletes the key,
    /// and its last one sets the expiry. Repeating a command is harmless, except RPUSH and XADD.
    /// </summary>
    public static IEnumerable<ReadOnlyMemory<byte>[]> CommandsOf(KeyRecord key)
    {
        ReadOnlyMemory<byte>[] expiry = key.ExpiresAtMs == 0 ? [] : [Ascii(key.ExpiresAtMs.ToString(CultureInfo.InvariantCulture))];
        if (CollectionPiece.Of(key) is not { } piece)
        {
            return [expiry is [] ? [Ascii("SET"), key.Key, key.Value] : [Ascii("SET"), key.Key, key.Value, Ascii("PXAT"), expiry[0]]];
        }

        List<ReadOnlyMemory<byte>[]> commands = piece.First == 0 ? [[Ascii("DEL"), key.Key]] : [];
        commands.AddRange(key.Type switch
        {
            BackupValueType.Hash => [[Ascii("HSET"), key.Key, .. piece.Strings]],
            BackupValueType.List => [[Ascii("RPUSH"), key.Key, .. piece.Strings]],
            BackupValueType.Set => [[Ascii("SADD"), key.Key, .. piece.Strings]],
            BackupValueType.SortedSet => [[Ascii("ZADD"), key.Key, .. piece.Strings]],
            _ => StreamCommands(key.Key, piece),
        });
        if (piece.IsLast && expiry is [var time])
        {
            commands.Add([Ascii("PEXPIREAT"), key.Key, time]);
        }

        return commands;
    }

    /// <summary>Writes the commands in RESP, as "redis-cli --pipe" reads them, and returns the number of keys.</summary>
    public static long Write(Stream output, IEnumerable<KeyRecord> keys)
    {
        var count = 0L;
        foreach (var key in keys)
        {
            foreach (var command in CommandsOf(key))
            {
                WriteCommand(output, command);
            }

            count += key.StartsKey ? 1 : 0;
        }

        return count;
    }

    /// <summary>Writes the command that loads a function library.</summary>
    public static void WriteLibrary(Stream output, byte[] source) =>
        WriteCommand(output, [Ascii("FUNCTION"), Ascii("LOAD"), Ascii("REPLACE"), source]);

    /// <exception cref="StartupException">The standard output is a terminal, which binary values could control.</exception>
    public static Stream OpenStandardOutput() => Console.IsOutputRedirected
        ? new BufferedStream(Console.OpenStandardOutput(), 1 << 16)
        : throw new StartupException("The export is binary. Redirect it to a file, or pipe it into \"redis-cli --pipe\".");

    private static IEnumerable<ReadOnlyMemory<byte>[]> StreamCommands(ReadOnlyMemory<byte> key, CollectionPiece piece)
    {
        foreach (var entry in piece.Strings.Chunk(2))
        {
            yield return [Ascii("XADD"), key, entry[0], .. CollectionPiece.Split(entry[1])];
        }

        // Only XADD creates a stream, so an empty one gets an entry that is trimmed at once.
        if (piece.Total == 0)
        {
            yield return [Ascii("XADD"), key, Ascii("MAXLEN"), Ascii("0"), Ascii("0-1"), Ascii(""), Ascii("")];
        }

        if (piece is { IsLast: true, Stream: { } stream })
        {
            ReadOnlyMemory<byte>[] counts = [Ascii("ENTRIESADDED"), stream.EntriesAdded, Ascii("MAXDELETEDID"), stream.MaxDeletedId];
            yield return [Ascii("XSETID"), key, stream.LastId, .. counts];
        }
    }

    private static byte[] Ascii(string text) => Encoding.ASCII.GetBytes(text);

    private static void WriteCommand(Stream output, ReadOnlyMemory<byte>[] command)
    {
        WriteLength(output, '*', command.Length);
        foreach (var argument in command)
        {
            WriteLength(output, '$', argument.Length);
            output.Write(argument.Span);
            output.Write("\r\n"u8);
        }
    }

    private static void WriteLength(Stream output, char prefix, int length)
    {
        Span<byte> line = stackalloc byte[16];
        _ = System.Text.Unicode.Utf8.TryWrite(line, CultureInfo.InvariantCulture, $"{prefix}{length}\r\n", out var written);
        output.Write(line[..written]);
    }
}
