using System.CommandLine;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>The subcommands of "plans" that propose a plan, and optionally approve it: create, edit, recompute and revert.</summary>
internal sealed class ProposalCommands
{
    /// <summary>The planner runs within the request, and may first wait for its scheduled run.</summary>
    private static readonly TimeSpan PlanningTimeout = TimeSpan.FromMinutes(5);

    private readonly PlanArgument id = new();
    private readonly Option<string[]> segments = new("--segment") { Description = "Plan only for these segments, such as 7 or 7,16-31" };
    private readonly Option<bool> together = new("--together") { Description = "Gather those segments in one shard" };
    private readonly Option<string[]> drop = new("--drop") { Description = "Numbers of the actions to remove, such as 2 or 2,5-7" };
    private readonly Option<string[]> keep = new("--keep") { Description = "Numbers of the only actions to keep" };
    private readonly Option<string> reason = Verb.Reason(required: false);
    private readonly Option<string> approvalReason = new("--reason") { Description = "Reason for the audit log, with --approve or --at" };
    private readonly StartOptions start = new();
    private readonly WaitOptions wait = new("the new plan has ended");

    public void AddTo(Verb verb)
    {
        Command[] commands =
        [
            verb.Add("create", "Runs the planner now.", CreateAsync).With(segments, together, approvalReason),
            verb.Add("edit", "Replaces a proposed plan with one that has only some of its actions.", EditAsync)
                .With(id.Argument, drop, keep, reason),
            verb.Add("recompute", "Replaces a plan with one for the same segments, from current data.", run => DeriveAsync(run, "refresh"))
                .With(id.Argument, approvalReason),
            verb.Add("revert", "Proposes a plan that moves back what a plan has moved.", run => DeriveAsync(run, "undo"))
                .With(id.Argument, approvalReason),
        ];
        foreach (var command in commands)
        {
            wait.AddTo(start.AddTo(command));
        }
    }

    private Task<int> CreateAsync(Invocation run)
    {
        var (only, gathers) = (MoveCommand.Numbers(run.Parsed, segments), run.Parsed.GetValue(together));
        if (gathers && only.Count < 2)
        {
            throw new StartupException("--together needs at least two segments, such as --segment 7,16.");
        }

        return ProposeAsync(run, "plans", new MakePlanBody(only.Count > 0 ? only : null, gathers), run.Parsed.GetValue(approvalReason));
    }

    private Task<int> EditAsync(Invocation run)
    {
        var body = new EditPlanBody(Actions(run.Parsed, drop), Actions(run.Parsed, keep), run.Parsed.GetValue(reason));
        if (body is { Drop: [], Keep: [] } or { Drop: [_, ..], Keep: [_, ..] })
        {
            throw new StartupException("Give either --drop or --keep. \"shardconsole plans show\" lists the actions with their numbers.");
        }

        return ProposeAsync(run, $"{id.PathOf(run)}/edit", body, body.Reason);
    }

    private Task<int> DeriveAsync(Invocation run, string action) =>
        ProposeAsync(run, $"{id.PathOf(run)}/{action}", null, run.Parsed.GetValue(approvalReason));

    private async Task<int> ProposeAsync(Invocation run, string route, object? body, string? why)
    {
        var schedule = start.StartOf(run.Parsed, why);
        if (schedule is not null && await PlanCommands.AdviceOnlyAsync(run) is { } advice)
        {
            throw PlanCommands.NotExecuted(advice);
        }

        var outcome = (await run.Api.SendAsync(HttpMethod.Post, route, body, run.Cancellation, PlanningTimeout)).Read<Outcome>();
        var path = $"plans/{outcome.Id}";
        var plan = outcome.Id is null ? null : (await run.GetAsync(path)).Read<PlanDetail>().Summary;
        if (plan is null or { State: PlanState.NothingToDo })
        {
            // The id of such a run is no plan that a script could approve.
            run.Print.Result(outcome with { Id = null }, () => run.Print.Line($"No plan was proposed. {outcome.Detail}"));
            return ExitCodes.Ok;
        }

        if (schedule is null && !wait.IsRequested(run.Parsed))
        {
            run.Print.Result(outcome, () => Describe(plan, outcome, run.Print.Line));
            NoteApproval(run, plan);
            return ExitCodes.Ok;
        }

        Describe(plan, outcome, run.Print.Note);
        if (schedule is null)
        {
            NoteApproval(run, plan);
            return await run.WaitAsync(wait, () => PlanCommands.PollAsync(run, path));
        }

        // The flag was typed before anyone had read the warning.
        if (plan.ExpectedStallMs > MoveStall.MostUnattendedMs)
        {
            NoteApproval(run, plan);
            return ExitCodes.Failed;
        }

        var started = await run.PostAsync($"{path}/schedule", schedule);
        return await run.ReportOrWaitAsync(started, wait, () => PlanCommands.PollAsync(run, path));
    }

    private static List<int> Actions(ParseResult parsed, Option<string[]> option) =>
    [
        .. (parsed.GetValue(option) ?? []).SelectMany(text => MoveRequest.ParseNumbers(text) is { } numbers && !numbers.Contains(0)
            ? numbers
            : throw new StartupException($"{option.Name} {text} is not a list of action numbers from 1. Write it as 2 or 2,5-7.")),
    ];

    private static void Describe(PlanSummary plan, Outcome outcome, Action<string> print)
    {
        // The control plane returns an open plan instead of a second one with the same moves.
        var name = PlanViews.ShortId(plan.Id);
        var state = plan.State == PlanState.Proposed ? $"Proposed plan {name}" : $"Plan {name} is {Show.Word(plan.State)}";
        print($"{state}: {Show.Actions(plan)}, {Show.Bytes(plan.Bytes)}. {outcome.Detail}");
        if (plan.ExpectedStallMs is { } stall)
        {
            print($"Expected stall: {Words.Milliseconds(stall)}");
        }

        foreach (var warning in plan.Warnings ?? [])
        {
            print($"Warning: {warning}");
        }
    }

    private static void NoteApproval(Invocation run, PlanSummary plan)
    {
        if (plan.State == PlanState.Proposed)
        {
            PlanCommands.NoteApproval(run, plan.Id);
        }
    }
}
