using System.Collections.Concurrent;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Engines.Fidelity;

/// <summary>A command that writes keys, with the syntax that its server documents.</summary>
/// <param name="Name">As in INFO commandstats, such as "xgroup|create".</param>
internal sealed record WriteCommand(string Name, string Group, bool IsBlocking, CommandArgument[] Arguments)
{
    /// <summary>It sends keys to another server, which a comparison with a standalone one cannot follow.</summary>
    private const string Migrate = "migrate";

    /// <summary>It reads, but replicates the cardinality that it caches.</summary>
    private const string CachingRead = "pfcount";

    private static readonly ConcurrentDictionary<Engine, List<WriteCommand>> Listed = [];

    /// <summary>Every such command that an engine lists, by name.</summary>
    /// <param name="server">It has no renamed command.</param>
    public static async Task<List<WriteCommand>> ListAsync(EngineServer server) =>
        Listed.GetValueOrDefault(server.Engine) ?? (Listed[server.Engine] = await ReadAsync(server));

    private static async Task<List<WriteCommand>> ReadAsync(EngineServer server)
    {
        var documents = (await server.RunAsync("COMMAND DOCS")).Fields();
        var commands = new List<WriteCommand>();
        foreach (var entry in await EntriesAsync(server))
        {
            var name = entry.Items[0].Text!;
            var flags = entry.Items[2].Texts();
            var hasKeys = entry.Items[8].Items.Length > 0;
            if (!hasKeys || name == Migrate || !(flags.Contains("write") || name == CachingRead))
            {
                continue;
            }

            var document = documents[name.Split('|')[0]].Fields();
            if (name.Contains('|', StringComparison.Ordinal))
            {
                document = document["subcommands"].Fields()[name].Fields();
            }

            commands.Add(new WriteCommand(
                name.ToLowerInvariant(), document["group"].Text!, flags.Contains("blocking"), CommandArgument.AllOf(document)));
        }

        return [.. commands.OrderBy(command => command.Name, StringComparer.Ordinal)];
    }

    /// <summary>The entries of COMMAND, with subcommands in place of their containers.</summary>
    public static async Task<IEnumerable<RespReply>> EntriesAsync(EngineServer server) =>
        (await server.RunAsync("COMMAND")).Items.SelectMany(entry => entry.Items[9].Items is [] ? [entry] : entry.Items[9].Items);
}

/// <summary>An argument as COMMAND DOCS describes it.</summary>
internal sealed record CommandArgument(string Name, string Type, string? Token, string[] Flags, CommandArgument[] Parts)
{
    public static CommandArgument[] AllOf(Dictionary<string, RespReply> document) =>
    [
        .. from item in document.GetValueOrDefault("arguments")?.Items ?? []
           let fields = item.Fields()
           select new CommandArgument(
               fields["name"].Text!, fields["type"].Text!, fields.GetValueOrDefault("token")?.Text,
               fields.GetValueOrDefault("flags")?.Texts() ?? [], AllOf(fields)),
    ];
}

internal static class ReplyParts
{
    public static Dictionary<string, RespReply> Fields(this RespReply reply) =>
        reply.Items.Chunk(2).ToDictionary(pair => pair[0].Text!, pair => pair[1]);

    public static string[] Texts(this RespReply reply) => Array.ConvertAll(reply.Items, item => item.Text!);

    /// <summary>One reply for each command. A server that sends more would shift all later ones, so a marker ends the batch.</summary>
    public static async Task<RespReply[]> PipelineAsync(this RespConnection connection, string[][] commands)
    {
        await connection.SendAsync(string.Concat(commands.Append(["ECHO", "end of batch"]).Select(RespConnection.Encode)));
        var replies = new RespReply[commands.Length];
        for (var i = 0; i < replies.Length; i++)
        {
            replies[i] = await connection.ReceiveAsync();
        }

        if ((await connection.ReceiveAsync()).Text != "end of batch")
        {
            var exchanges = commands.Zip(replies, (words, reply) => $"{string.Join(' ', words)} -> {reply}");
            Assert.Fail($"Too many replies:\n{string.Join('\n', exchanges)}");
        }

        return replies;
    }
}
