using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>"migrations" with list, watch, pause, resume, cancel and rollback.</summary>
internal sealed class MigrationCommands
{
    private const int DefaultRows = 50;

    private readonly Argument<ulong> id = new("migration") { Description = "The migration's number" };
    private readonly Argument<ulong?> watched = new("migration")
    {
        Description = "The migration's number. Default: all migrations",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string> state = new("--state") { Description = "running, finished, cancelled or rolled-back. Default: all" };
    private readonly Option<string> plan = new("--plan") { Description = "Only the migrations of this plan" };
    private readonly Option<int> limit = Verb.Limit(DefaultRows);
    private readonly Option<string> reason = Verb.Reason(required: true);
    private readonly WaitOptions wait = new("the original shard serves the segment again");

    public static Command Create(Func<CommandHost> host) =>
        new MigrationCommands().Build(new Verb("migrations", "Lists, watches and controls migrations.", host));

    private Command Build(Verb verb)
    {
        verb.Add("list", "Lists migrations, the newest first.", ListAsync).With(state, plan, limit);
        wait.AddTo(verb.Add("watch", "Shows progress until the data has moved.", WatchAsync).With(watched), alwaysWaits: true);
        verb.Add("pause", "Pauses a migration before its cut-over.", run => ChangeAsync(run, "pause")).With(id, reason);
        verb.Add("resume", "Resumes a paused migration.", run => ChangeAsync(run, "resume")).With(id, reason);
        wait.AddTo(verb.Add("cancel", "Cancels a migration before it commits.", CancelAsync).With(id, reason));
        wait.AddTo(verb.Add("rollback", "Moves a committed segment back, with the writes made since.", RollBackAsync).With(id, reason));
        return verb.Runs(run => ListAsync(run, "migrations", DefaultRows));
    }

    private Task<int> ListAsync(Invocation run) => ListAsync(
        run,
        $"migrations?state={Uri.EscapeDataString(run.Parsed.GetValue(state) ?? "all")}"
            + $"&plan={Uri.EscapeDataString(run.Parsed.GetValue(plan)?.ToLowerInvariant() ?? "")}",
        run.Parsed.GetValue(limit));

    private static async Task<int> ListAsync(Invocation run, string path, int limit)
    {
        var migrations = await run.ListAsync(path, limit);
        run.Print.Result(migrations, () => MigrationViews.List(run.Print, migrations.Read<MigrationRow[]>()));
        return ExitCodes.Ok;
    }

    private async Task<int> WatchAsync(Invocation run)
    {
        // A wrong number or address fails here at once; the wait would retry it.
        var number = run.Parsed.GetValue(watched);
        await run.GetAsync(number is null ? "migrations?limit=1" : $"migrations/{number}");
        return await run.WaitAsync(wait, number is { } one ? MigrationPolls.UntilCommitted(run, one) : MigrationPolls.UntilIdle(run));
    }

    private async Task<int> ChangeAsync(Invocation run, string action) => run.Report(await PostAsync(run, action));

    private async Task<int> CancelAsync(Invocation run) =>
        await run.ReportOrWaitAsync(await PostAsync(run, "cancel"), wait, MigrationPolls.UntilCancelled(run, run.Parsed.GetValue(id)));

    // A rollback is a migration of its own, whose number is in the response.
    private async Task<int> RollBackAsync(Invocation run)
    {
        var outcome = await PostAsync(run, "rollback");
        return ulong.TryParse(outcome.Read<Outcome>().Id, CultureInfo.InvariantCulture, out var rollback)
            ? await run.ReportOrWaitAsync(outcome, wait, MigrationPolls.UntilCommitted(run, rollback))
            : throw ResponseJson.Unexpected("a rollback has no number");
    }

    private Task<JsonElement> PostAsync(Invocation run, string action) =>
        run.PostAsync($"migrations/{run.Parsed.GetValue(id)}/{action}", new ReasonBody(run.Parsed.GetValue(reason)));
}
