using System.CommandLine;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>"move": proposes a manual plan, and optionally approves it.</summary>
internal sealed class MoveCommand
{
    private readonly Option<string[]> segments = new("--segment") { Description = "Segments to move, such as 7 or 7,16-31" };
    private readonly Option<string[]> slots = new("--slot") { Description = "Slots to move, such as 4128 or 100-199,4128" };
    private readonly Option<string[]> keys = new("--key") { Description = "A key whose slot is to move. Repeatable" };
    private readonly Option<string[]> tags = new("--tag") { Description = "A hash tag whose slot is to move. Repeatable" };
    private readonly Option<string> to = new("--to") { Description = "A shard, a node, a primary's address, or \"best\". Default: best" };
    private readonly Option<bool> pin = new("--pin") { Description = "Pin what has moved, so that no plan moves it again" };
    private readonly ProposalOptions proposing = new();

    public static Command Create(Func<CommandHost> host) =>
        new MoveCommand().Build(new Verb("move", "Proposes a plan that moves segments, slots, keys or hash tags to a target.", host));

    private Command Build(Verb verb)
    {
        proposing.AddTo(verb.Command.With(segments, slots, keys, tags, to, pin));
        return verb.Runs(run => proposing.RunAsync<MoveProposal>(run, "plans/move", BodyOf(run.Parsed), Describe));
    }

    private MoveBody BodyOf(ParseResult parsed)
    {
        var body = new MoveBody(
            Numbers(parsed, segments), Numbers(parsed, slots), parsed.GetValue(keys) ?? [], parsed.GetValue(tags) ?? [],
            parsed.GetValue(to), parsed.GetValue(pin), proposing.ReasonOf(parsed));
        return body is { Segments: [], Slots: [], Keys: [], Tags: [] }
            ? throw new StartupException("Nothing is selected. Give --segment, --slot, --key or --tag.")
            : body;
    }

    public static List<int> Numbers(ParseResult parsed, Option<string[]> option) =>
    [
        .. (parsed.GetValue(option) ?? []).SelectMany(text => MoveRequest.ParseNumbers(text) ?? throw new StartupException(
            $"{option.Name} {text} is not a list of numbers from 0 to {Slot.Count - 1}. Write it as 7 or 7,16-31.")),
    ];

    private static void Describe(MoveProposal proposal, Action<string> print)
    {
        print(proposal.Id is { } id ? $"Proposed plan {PlanViews.ShortId(id)}. {proposal.Detail}" : $"Dry run. {proposal.Detail}");
        var peaks = proposal.Nodes.Select(node => $"{node.Name} {Show.Percent(node.Before)} -> {Show.Percent(node.After)}");
        print($"Predicted CPU peak: {string.Join(", ", peaks)}");
    }
}
