using System.CommandLine;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>"rebalance": proposes a plan that evens out CPU and memory, and optionally approves it.</summary>
internal sealed class RebalanceCommand
{
    private readonly Option<string[]> by = new("--by") { Description = "What to even out: cpu, memory or cpu,memory. Default: both" };
    private readonly ProposalOptions proposing = new();

    public static Command Create(Func<CommandHost> host) =>
        new RebalanceCommand().Build(new Verb("rebalance", "Proposes a plan that evens out the servers' CPU and memory.", host));

    public static void PrintServers(Printer print, Balance balance) => print.Table(
        ["SERVER", "CPU", "CPU AFTER", "MEMORY", "MEMORY AFTER"],
        balance.Servers.Select(server => new Cell[]
        {
            server.Name, BalanceText.Percent(server.CpuBefore), BalanceText.Percent(server.CpuAfter),
            BalanceText.Memory(server.MemoryBytesBefore, server.MemoryLimitBytes),
            BalanceText.Memory(server.MemoryBytesAfter, server.MemoryLimitBytes),
        }));

    private static BalancedResource ResourceOf(string word) => word.ToLowerInvariant() switch
    {
        "cpu" => BalancedResource.Cpu,
        "memory" => BalancedResource.Memory,
        _ => throw new StartupException($"--by \"{word}\" is not a resource. Use cpu, memory or cpu,memory."),
    };

    private static void Describe(BalanceProposal proposal, Action<string> print, Printer printer)
    {
        if (!printer.IsJson)
        {
            PrintServers(printer, proposal.Balance);
        }

        if (!proposal.HasActions)
        {
            print(proposal.Detail);
            return;
        }

        print(proposal.Id is { } id ? $"Proposed plan {PlanViews.ShortId(id)}. {proposal.Detail}" : $"Dry run. {proposal.Detail}");
        print($"Expected duration: {Show.Seconds(proposal.Seconds)}");
    }

    private Command Build(Verb verb)
    {
        proposing.AddTo(verb.Command.With(by));
        return verb.Runs(RunAsync);
    }

    private Task<int> RunAsync(Invocation run)
    {
        var words = (run.Parsed.GetValue(by) ?? []).SelectMany(list => list.Split(',', StringSplitOptions.TrimEntries));
        return proposing.RunAsync<BalanceProposal>(
            run, "plans/rebalance", new RebalanceBody([.. words.Select(ResourceOf)], proposing.ReasonOf(run.Parsed)),
            (proposal, print) => Describe(proposal, print, run.Print));
    }
}
