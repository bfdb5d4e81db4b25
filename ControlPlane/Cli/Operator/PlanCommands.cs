using System.CommandLine;
using System.Globalization;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>"plans": lists and shows plans, and decides on them.</summary>
internal sealed class PlanCommands
{
    private const int DefaultRows = 20;
    private static readonly string[] TimeFormats = ["yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK"];

    private readonly PlanArgument id = new();
    private readonly Option<string> optionalReason = Verb.Reason(required: false);
    private readonly Option<string> requiredReason = Verb.Reason(required: true);
    private readonly Option<int> limit = Verb.Limit(DefaultRows);
    private readonly Option<bool> csv = new("--csv") { Description = "Print CSV" };
    private readonly WaitOptions wait = new("the plan has ended");

    private readonly Option<string> state = new("--state")
    {
        Description = "waiting (proposed), going (approved to running), past (ended), or one state such as failed. Default: all",
    };

    private readonly Option<string> at = new("--at")
    {
        Description = "A time such as 2026-03-01T02:00Z; \"window\" for the next maintenance window; or \"lowest-load\"",
        Required = true,
    };

    public static Command Create(Func<CommandHost> host) =>
        new PlanCommands().Build(new Verb("plans", "Lists, proposes and decides on plans.", host));

    /// <param name="text">The value of --at.</param>
    public static ScheduleBody ScheduleOf(string text, string? reason) => text switch
    {
        "window" or "lowest-load" => new ScheduleBody(null, reason, text),
        _ when DateTimeOffset.TryParseExact(
            text.Replace(' ', 'T'), TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) =>
            new ScheduleBody(time, reason),
        _ => throw new StartupException($"--at {text} is not a time such as 2026-03-01T02:00Z, \"window\" or \"lowest-load\"."),
    };

    public static RemoteException NotExecuted(string why) =>
        new(ExitCodes.Unsupported, $"ShardConsole does not execute plans in this cluster. {why}");

    public static void NoteApproval(Invocation run, string plan) =>
        run.Print.Note($"Nothing moves until it is approved: shardconsole plans approve {PlanViews.ShortId(plan)}");

    private Command Build(Verb verb)
    {
        verb.Add("list", "Lists plans, the newest first.", ListAsync).With(state, limit);
        wait.AddTo(verb.Add("show", "Shows a plan with its actions and its history.", ShowAsync).With(id.Argument));
        verb.Add("slots", "Lists a plan's moves as slots with source and target, for other tools.", SlotsAsync).With(id.Argument, csv);
        new ProposalCommands().AddTo(verb);
        wait.AddTo(verb.Add("approve", "Starts a proposed or scheduled plan now.", ApproveAsync).With(id.Argument, optionalReason));
        wait.AddTo(verb.Add("schedule", "Approves a plan for a later start, or retimes it.", ScheduleAsync)
            .With(id.Argument, at, optionalReason));
        verb.Add("unschedule", "Withdraws a scheduled plan's approval.", run => PostAsync(run, "unschedule")).With(id.Argument);
        verb.Add("reject", "Rejects a plan.", RejectAsync).With(id.Argument, requiredReason);
        verb.Add("stop", "Stops a running plan. Completed moves stay, and moves in flight may still complete.", StopAsync)
            .With(id.Argument, requiredReason);
        verb.Add("pin", "Pins what a manual plan has moved.", run => PostAsync(run, "pin")).With(id.Argument);
        verb.Add("unpin", "Removes the pin of a manual plan.", run => PostAsync(run, "unpin")).With(id.Argument);
        verb.Add("accept-fewer-copies", "Lets a plan move slots to primaries with fewer replicas.", AcceptAsync)
            .With(id.Argument, requiredReason);
        verb.Add("acknowledge", "Acknowledges a missed promise or affected clients, so that policies act again.", AcknowledgeAsync)
            .With(id.Argument, requiredReason);
        return verb.Runs(run => ListAsync(run, null, DefaultRows));
    }

    private Task<int> ListAsync(Invocation run) => ListAsync(run, run.Parsed.GetValue(state), run.Parsed.GetValue(limit));

    private static async Task<int> ListAsync(Invocation run, string? state, int limit)
    {
        var plans = await run.ListAsync($"plans?state={Uri.EscapeDataString(state ?? "all")}", limit);
        run.Print.Result(plans, () => PlanViews.List(run.Print, plans.Read<PlanSummary[]>()));
        return ExitCodes.Ok;
    }

    private async Task<int> ShowAsync(Invocation run)
    {
        var plan = await run.GetAsync(id.PathOf(run));
        if (wait.IsRequested(run.Parsed))
        {
            return await run.WaitAsync(wait, () => PollAsync(run, id.PathOf(run)));
        }

        run.Print.Result(plan, () => PlanViews.Detail(run.Print, plan.Read<PlanDetail>()));
        return ExitCodes.Ok;
    }

    private async Task<int> SlotsAsync(Invocation run)
    {
        var path = $"{id.PathOf(run)}/slots";
        if (!run.Parsed.GetValue(csv))
        {
            var rows = await run.GetAsync(path);
            run.Print.Result(rows, () => PlanViews.Slots(run.Print, rows.Read<PlanSlotRow[]>()));
            return ExitCodes.Ok;
        }

        if (run.Print.IsJson)
        {
            throw new StartupException("--csv cannot be combined with --json.");
        }

        run.Host.Output.Write(await run.Api.GetCsvAsync(path, run.Cancellation));
        return ExitCodes.Ok;
    }

    private Task<int> ApproveAsync(Invocation run) =>
        StartAsync(run, "approve", new ApproveBody(null, run.Parsed.GetValue(optionalReason)));

    private Task<int> ScheduleAsync(Invocation run) =>
        StartAsync(run, "schedule", ScheduleOf(run.Parsed.GetRequiredValue(at), run.Parsed.GetValue(optionalReason)));

    private Task<int> RejectAsync(Invocation run) => PostWithReasonAsync(run, "reject");

    private Task<int> StopAsync(Invocation run) => PostWithReasonAsync(run, "stop");

    private Task<int> AcceptAsync(Invocation run) => PostWithReasonAsync(run, "accept-fewer-copies");

    private Task<int> AcknowledgeAsync(Invocation run) => PostWithReasonAsync(run, "acknowledge");

    private Task<int> PostWithReasonAsync(Invocation run, string action) =>
        PostAsync(run, action, new ReasonBody(run.Parsed.GetValue(requiredReason)));

    private async Task<int> PostAsync(Invocation run, string action, object? body = null) =>
        run.Report(await run.PostAsync($"{id.PathOf(run)}/{action}", body));

    private async Task<int> StartAsync(Invocation run, string action, object body)
    {
        var path = id.PathOf(run);
        if (await AdviceOnlyAsync(run) is { } why && (await run.GetAsync(path)).Read<PlanDetail>().Summary.Resize is null)
        {
            throw NotExecuted(why);
        }

        return await run.ReportOrWaitAsync(await run.PostAsync($"{path}/{action}", body), wait, () => PollAsync(run, path));
    }

    public static async Task<string?> AdviceOnlyAsync(Invocation run)
    {
        try
        {
            return (await run.GetAsync("cluster")).Read<ClusterSummary>().AdviceOnly;
        }
        catch (RemoteException e) when (e.Code == "scope")
        {
            // A key that is limited to plans may still approve them.
            return null;
        }
    }

    public static async Task<WaitState> PollAsync(Invocation run, string path)
    {
        var json = await run.GetAsync(path);
        var plan = json.Read<PlanDetail>();
        var item = PlanViews.Progress(plan.Summary);
        int? exitCode = plan.Summary.State switch
        {
            PlanState.Proposed or PlanState.Approved or PlanState.Scheduled or PlanState.Running => null,
            PlanState.Done or PlanState.NothingToDo when plan.Summary.MovesCancelled == 0 => ExitCodes.Ok,
            _ => ExitCodes.Failed,
        };
        return new WaitState([item], json, exitCode, $"{item.Name}: {Show.Word(plan.Summary.State)} ({plan.Log.LastOrDefault()?.Reason})");
    }
}
