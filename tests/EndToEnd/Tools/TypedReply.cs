using System.Globalization;
using System.Net.Sockets;
using System.Text;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Tools;

/// <summary>A RESP2 or RESP3 reply with the type of each part.</summary>
/// <param name="Items">The parts of an aggregate; those of a map alternate between key and value.</param>
internal sealed record TypedReply(char Kind, string Text, TypedReply[] Items)
{
    /// <summary>Sends one inline command over a new connection.</summary>
    public static async Task<TypedReply> CallAsync(int port, int protocol, string command)
    {
        using var guard = new CancellationTokenSource(Eventually.Guard);
        using var tcp = new TcpClient();
        await tcp.ConnectAsync("127.0.0.1", port, guard.Token);
        await tcp.GetStream().WriteAsync(Encoding.Latin1.GetBytes($"HELLO {protocol}\r\n{command}\r\nQUIT\r\n"), guard.Token);
        using var reader = new StreamReader(tcp.GetStream(), Encoding.Latin1);
        var (text, at) = (await reader.ReadToEndAsync(guard.Token), 0);
        _ = Parse(text, ref at);
        return Parse(text, ref at);
    }

    /// <summary>The value of a key in a map, or in the flat array that stands for one.</summary>
    public TypedReply? Field(string name) => Items.Chunk(2).FirstOrDefault(pair => pair[0].Text == name)?[1];

    public override string ToString() => $"{Kind}{Text}{(Items.Length > 0 ? $"[{string.Join(' ', Items.AsEnumerable())}]" : "")}";

    private static TypedReply Parse(string text, ref int at)
    {
        var end = text.IndexOf("\r\n", at, StringComparison.Ordinal);
        var (kind, line) = (text[at], text[(at + 1)..end]);
        at = end + 2;
        if (kind is not ('$' or '=' or '*' or '~' or '%') || line == "-1")
        {
            return new TypedReply(kind, line, []);
        }

        var count = int.Parse(line, CultureInfo.InvariantCulture);
        if (kind is '$' or '=')
        {
            at += count + 2;
            return new TypedReply(kind, text.Substring(end + 2, count), []);
        }

        var items = new TypedReply[kind == '%' ? 2 * count : count];
        for (var i = 0; i < items.Length; i++)
        {
            items[i] = Parse(text, ref at);
        }

        return new TypedReply(kind, "", items);
    }
}
