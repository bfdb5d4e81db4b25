using System.Buffers;
using System.Net.Sockets;
using System.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench;

/// <summary>Fills one server with millions of keys, by pipelined SETs.</summary>
internal static class KeyFill
{
    /// <summary>The value of every key: 100 hexadecimal digits, so that an engine's compression does not shrink it.</summary>
    public static readonly string Value = new Random(1).GetHexString(100);

    private const int Connections = 4;
    private const int Pipeline = 1000;

    /// <summary>Writes so many keys of the slots that the server owns, and returns one key of each of these slots.</summary>
    public static async Task<IReadOnlyList<string>> RunAsync(int port, int keys)
    {
        var portOf = await SlotPorts.ReadAsync([port]);
        var keyOfSlot = new string?[Slot.Count];
        await Task.WhenAll(Enumerable.Range(0, Connections).Select(part => Task.Run(async () =>
        {
            using var client = new TcpClient("127.0.0.1", port) { NoDelay = true };
            var (commands, replies) = (new ArrayBufferWriter<byte>(), new byte[Pipeline * "+OK\r\n".Length]);
            var own = Enumerable.Range(0, int.MaxValue / Connections).Select(i => $"key:{(i * Connections) + part}")
                .Select(key => (Key: key, Slot: Slot.Of(Encoding.ASCII.GetBytes(key)))).Where(key => portOf[key.Slot] == port);
            foreach (var batch in own.Take((keys + part) / Connections).Chunk(Pipeline))
            {
                commands.ResetWrittenCount();
                foreach (var (key, slot) in batch)
                {
                    keyOfSlot[slot] ??= key;
                    Encoding.ASCII.GetBytes($"*3\r\n$3\r\nSET\r\n${key.Length}\r\n{key}\r\n${Value.Length}\r\n{Value}\r\n", commands);
                }

                await client.GetStream().WriteAsync(commands.WrittenMemory);
                var read = replies.AsMemory(0, batch.Length * "+OK\r\n".Length);
                await client.GetStream().ReadExactlyAsync(read);
                if (read.Span.Count("+OK\r\n"u8) != batch.Length)
                {
                    var text = Encoding.ASCII.GetString(read.Span).Split("\r\n").First(line => line != "+OK");
                    throw new InvalidOperationException($"The server at port {port} answered a SET with \"{text}\".");
                }
            }
        })));
        return [.. keyOfSlot.OfType<string>()];
    }
}
