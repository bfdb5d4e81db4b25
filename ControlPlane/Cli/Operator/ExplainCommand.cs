using System.CommandLine;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>"explain": why a server is hot.</summary>
internal static class ExplainCommand
{
    public static Command Create(Func<CommandHost> host)
    {
        var verb = new Verb("explain", "Ranks what a server's CPU is spent on, each cause with its share and its remedy.", host);
        var server = new Argument<string>("server") { Description = "HOST:PORT, a name from \"nodes\", or a shard for its leader" };
        var at = new Option<string>("--at") { Description = "A past time, as ISO 8601. Without an offset it is UTC", HelpName = "time" };
        verb.Command.With(server, at);
        return verb.Runs(async run =>
        {
            var query = run.Parsed.GetValue(at) is { } time ? $"?at={Uri.EscapeDataString(time)}" : "";
            var json = await run.GetAsync($"nodes/{Uri.EscapeDataString(run.Parsed.GetRequiredValue(server))}/causes{query}");
            run.Print.Result(json, () => Print(run.Print, json.Read<ServerExplanation>()));
            return ExitCodes.Ok;
        });
    }

    private static void Print(Printer print, ServerExplanation server)
    {
        var parts = HeatText.Parts(server) is { } text ? $": {text}" : "";
        print.Fields(
        [
            ("Server", server.Node), ("CPU", server.Utilisation is { } ratio ? Show.Percent(ratio) + parts : "unknown"),
            ("Main cause", server.Undecided ? "not known yet" : null),
            ("Change", server.Change), ("Memory", server.Memory is null ? null : MemoryText.Totals(server.Memory)),
            ("Limits", HeatText.Limits(server)), ("Round trip", HeatText.Of(server.RoundTrip)),
        ]);
        print.Table(
            ["SHARE", "REASON"],
            server.Causes.Select(c => new Cell[] { HeatText.Share(server, c), $"{c.Summary}. {c.Remedy}".TrimEnd() }));
        if (server.Memory is { } memory)
        {
            print.Table(
                ["MEMORY", "GROWTH", "REASON"],
                memory.Causes.Select(c => new Cell[] { MemoryText.Size(c), MemoryText.Growth(c), $"{c.Summary}. {c.Remedy}" }));
        }

        server.Unknown.ToList().ForEach(print.Note);
    }
}
