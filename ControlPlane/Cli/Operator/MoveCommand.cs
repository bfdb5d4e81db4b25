using System.CommandLine;
using System.Text.Json;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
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
    private readonly Option<bool> dryRun = new("--dry-run") { Description = "Show the predicted effect, and propose nothing" };
    private readonly StartOptions starts = new();
    private readonly Option<string> reason = Verb.Reason(required: false);
    private readonly WaitOptions wait = new("the plan has ended");

    public static Command Create(Func<CommandHost> host) =>
        new MoveCommand().Build(new Verb("move", "Proposes a plan that moves segments, slots, keys or hash tags to a target.", host));

    private Command Build(Verb verb)
    {
        wait.AddTo(starts.AddTo(verb.Command.With(segments, slots, keys, tags, to, pin, dryRun)).With(reason));
        return verb.Runs(RunAsync);
    }

    private async Task<int> RunAsync(Invocation run)
    {
        var (body, start) = (BodyOf(run.Parsed), starts.StartOf(run.Parsed, run.Parsed.GetValue(reason)));
        var (isDryRun, waits) = (run.Parsed.GetValue(dryRun), wait.IsRequested(run.Parsed));
        if (isDryRun && (start is not null || waits))
        {
            throw new StartupException("--dry-run cannot be combined with --approve, --at, --wait or --timeout.");
        }

        if (start is not null && await PlanCommands.AdviceOnlyAsync(run) is { } why)
        {
            throw PlanCommands.NotExecuted(why);
        }

        var json = await run.PostAsync(isDryRun ? "plans/move/preview" : "plans/move", body);
        var proposal = json.Read<MoveProposal>();
        var path = $"plans/{proposal.Id}";
        if (start is null && !waits)
        {
            run.Print.Result(json, () => Describe(proposal, run.Print.Line));
            NoteApproval(run, proposal);
            return ExitCodes.Ok;
        }

        Describe(proposal, run.Print.Note);
        if (start is null)
        {
            NoteApproval(run, proposal);
            return await run.WaitAsync(wait, () => PlanCommands.PollAsync(run, path));
        }

        // The flag was typed before anyone had read the warning.
        if (proposal.ExpectedStallMs > MoveStall.MostUnattendedMs)
        {
            NoteApproval(run, proposal);
            return ExitCodes.Failed;
        }

        return await run.ReportOrWaitAsync(await StartAsync(run, path, start), wait, () => PlanCommands.PollAsync(run, path));
    }

    // Only the control plane can judge a start, since it is model time. A mistyped one must leave no plan that reserves the segments.
    private static async Task<JsonElement> StartAsync(Invocation run, string path, ScheduleBody start)
    {
        try
        {
            return await run.PostAsync($"{path}/schedule", start);
        }
        catch (RemoteException e) when (e.Code is "invalid" or "no-window" or "no-trough")
        {
            await run.PostAsync($"{path}/reject", new ReasonBody("its start was refused"));
            run.Print.Note("The plan was withdrawn, because its start was refused.");
            throw;
        }
    }

    private MoveBody BodyOf(ParseResult parsed)
    {
        var body = new MoveBody(
            Numbers(parsed, segments), Numbers(parsed, slots), parsed.GetValue(keys) ?? [], parsed.GetValue(tags) ?? [],
            parsed.GetValue(to), parsed.GetValue(pin), parsed.GetValue(reason));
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
        if (proposal.ExpectedStallMs is { } stall)
        {
            print($"Expected stall: {Words.Milliseconds(stall)}");
        }

        foreach (var warning in proposal.Warnings)
        {
            print($"Warning: {warning}");
        }
    }

    private static void NoteApproval(Invocation run, MoveProposal proposal)
    {
        if (proposal.Id is { } id)
        {
            PlanCommands.NoteApproval(run, id);
        }
    }
}
