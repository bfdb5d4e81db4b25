using System.Net.Sockets;
using System.Text;

namespace ShardConsole.Bench;

/// <summary>A blocking connection for commands whose reply is an integer, a status or a string of one line.</summary>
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

    /// <summary>Sends commands, so many at a time, and waits for their replies. Throws on an error reply.</summary>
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

    /// <inheritdoc/>
    public void Dispose()
    {
        reader.Dispose();
        client.Dispose();
    }
}
