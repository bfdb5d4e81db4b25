using System.CommandLine;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using Spectre.Console;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>"clusters": this cluster and its peers.</summary>
internal static class ClustersCommand
{
    public static Command Create(Func<CommandHost> host) =>
        new Verb("clusters", "Lists this cluster and those of --peers, the worst first.", host).Runs(RunAsync);

    private static async Task<int> RunAsync(Invocation run)
    {
        var json = await run.GetAsync("clusters");
        var list = json.Read<ClusterList>();
        run.Print.Result(json, () => run.Print.Table(
            ["CLUSTER", "STATUS", "OVERLOAD", "PLANS", "PRIMARIES", "NEEDED", "CONTACT", "REASON"], list.Items.Select(Row)));
        if (list.Problem is { } problem)
        {
            run.Print.Note(problem);
        }

        return ExitCodes.Ok;
    }

    private static Cell[] Row(ClusterEntry entry)
    {
        var brief = entry.Brief;
        var color = brief?.Status switch { ClusterStatus.Ok => Color.Green, ClusterStatus.Down => Color.Red, _ => Color.Yellow };
        return
        [
            entry.Name, new Cell(brief is null ? "unknown" : Show.Word(brief.Status), color), brief?.NextOverloadAt,
            $"{brief?.PlansWaiting}", $"{brief?.Primaries}",
            new Cell($"{brief?.PrimariesNeeded}", brief?.IsShort == true ? Color.Yellow : null),
            entry.Url is null ? "this" : Show.Word(entry.Contact), $"{brief?.StatusReason} {entry.Problem}".Trim(),
        ];
    }
}
