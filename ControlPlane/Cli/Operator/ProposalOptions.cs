using System.CommandLine;
using System.Text.Json;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>The options and steps of a command that previews or proposes a plan, and optionally approves it and waits for it.</summary>
internal sealed class ProposalOptions
{
    private readonly Option<bool> dryRun = new("--dry-run") { Description = "Show the predicted effect, and propose nothing" };
    private readonly StartOptions starts = new();
    private readonly Option<string> reason = Verb.Reason(required: false);
    private readonly WaitOptions wait = new("the plan has ended");

    public void AddTo(Command command) => wait.AddTo(starts.AddTo(command.With(dryRun)).With(reason));

    public string? ReasonOf(ParseResult parsed) => parsed.GetValue(reason);

    /// <param name="route">Its preview is at the same route plus /preview.</param>
    /// <param name="describe">Prints the proposal by the given function.</param>
    public async Task<int> RunAsync<T>(Invocation run, string route, object body, Action<T, Action<string>> describe)
        where T : IProposal
    {
        var start = starts.StartOf(run.Parsed, ReasonOf(run.Parsed));
        var isDryRun = run.Parsed.GetValue(dryRun);
        var goesOn = start is not null || wait.IsRequested(run.Parsed);
        if (isDryRun && goesOn)
        {
            throw new StartupException("--dry-run cannot be combined with --approve, --at, --wait or --timeout.");
        }

        if (start is not null && await PlanCommands.AdviceOnlyAsync(run) is { } why)
        {
            throw PlanCommands.NotExecuted(why);
        }

        var json = await run.PostAsync(isDryRun ? $"{route}/preview" : route, body);
        var proposal = json.Read<T>();
        void Describe(Action<string> print)
        {
            describe(proposal, print);
            PrintCosts(proposal, print);
        }

        if (goesOn && proposal.Id is not null)
        {
            Describe(run.Print.Note);
            return await GoOnAsync(run, proposal, proposal.Id, start);
        }

        run.Print.Result(json, () => Describe(run.Print.Line));
        if (proposal.Id is { } id)
        {
            PlanCommands.NoteApproval(run, id);
        }

        return ExitCodes.Ok;
    }

    private static void PrintCosts(IProposal proposal, Action<string> print)
    {
        if (proposal.ExpectedStallMs is { } stall)
        {
            print($"Expected stall: {Words.Milliseconds(stall)}");
        }

        foreach (var warning in proposal.Warnings)
        {
            print($"Warning: {warning}");
        }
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

    private async Task<int> GoOnAsync(Invocation run, IProposal proposal, string id, ScheduleBody? start)
    {
        var path = $"plans/{id}";
        if (start is null)
        {
            PlanCommands.NoteApproval(run, id);
            return await run.WaitAsync(wait, () => PlanCommands.PollAsync(run, path));
        }

        // The flag was typed before anyone had read the warning.
        if (proposal.ExpectedStallMs > MoveStall.MostUnattendedMs)
        {
            PlanCommands.NoteApproval(run, id);
            return ExitCodes.Failed;
        }

        return await run.ReportOrWaitAsync(await StartAsync(run, path, start), wait, () => PlanCommands.PollAsync(run, path));
    }
}
