using System.Globalization;
using System.Net.Sockets;
using System.Text;

namespace ShardConsole.Bench;

/// <summary>A blocking connection to one server.</summary>
internal sealed class RespPipe : IDisposable
{
    private readonly TcpClient client;
    private readonly StreamReader reader;
    private readonly StringBuilder text = new();

    public RespPipe(int port)
    {
        client = new TcpClient("127.0.0.1", port) { NoDelay = true, ReceiveTimeout = 60_000, SendTimeout = 60_000 };
        reader = new StreamReader(client.GetStream(), Encoding.ASCII);
    }

    /// <summary>Sends commands, so many at a time, and waits for their replies of one line. Throws on an error reply.</summary>
    public void Send(IEnumerable<string[]> commands, int pipeline)
    {
        foreach (var batch in commands.Chunk(pipeline))
        {
            text.Clear();
            foreach (var words in batch)
            {
                text.Append('*').Append(words.Length).Append("\r\n");
                Array.ForEach(words, word => text.Append('$').Append(word.Length).Append("\r\n").Append(word).Append("\r\n"));
            }

            client.GetStream().Write(Encoding.ASCII.GetBytes(text.ToString()));
            foreach (var words in batch)
            {
                var reply = reader.ReadLine();
                if (reply is ['$', not '-', ..])
                {
                    _ = reader.ReadLine();
                }
                else if (reply is not ['+' or ':', ..])
                {
                    throw new InvalidOperationException($"{words[0]} {words[1]} was answered with \"{reply}\".");
                }
            }
        }
    }

    /// <summary>Sends one command, and returns the values of its reply in order; a null is empty. Throws on an error reply.</summary>
    public List<string> Query(params string[] words)
    {
        client.GetStream().Write(PoolConnection.Encode(words));
        var values = new List<string>();
        for (var left = 1; left > 0; left--)
        {
            var line = reader.ReadLine() ?? throw new IOException($"The server closed the connection after {words[0]}.");
            switch (line)
            {
                case ['-', ..]:
                    throw new InvalidOperationException($"{string.Join(' ', words)} was answered with \"{line}\".");
                case "$-1" or "*-1":
                    values.Add("");
                    break;
                case ['*', .. var count]:
                    left += int.Parse(count, CultureInfo.InvariantCulture);
                    break;
                case ['$', .. var length]:
                    var value = new char[int.Parse(length, CultureInfo.InvariantCulture) + 2];
                    reader.ReadBlock(value);
                    values.Add(new string(value.AsSpan(..^2)));
                    break;
                default:
                    values.Add(line[1..]);
                    break;
            }
        }

        return values;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        reader.Dispose();
        client.Dispose();
    }
}
