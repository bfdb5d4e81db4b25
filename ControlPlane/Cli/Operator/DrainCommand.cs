using System.CommandLine;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>"drain": empties a node, or cancels that.</summary>
internal static class DrainCommand
{
    /// <summary>The control plane may report an accepted drain some polls late.</summary>
    private const int MaxPollsBeforeStart = 60;

    public static Command Create(Func<CommandHost> host)
    {
        var verb = new Verb("drain", "Moves all data off a node. Segments move by a plan, which needs approval.", host);
        var node = new Argument<string>("node") { Description = "Name or id, as in \"shardconsole nodes\"" };
        var reason = Verb.Reason(required: true);
        var leave = new Option<bool>("--then-leave") { Description = "Remove the node from the cluster once it is empty" };
        var cancel = new Option<bool>("--cancel") { Description = "Cancel the node's drain instead" };
        var wait = new WaitOptions("the node is empty or, with --then-leave, has left");
        wait.AddTo(verb.Command.With(node, reason, leave, cancel));
        return verb.Runs(async run =>
        {
            var (name, thenLeave) = (run.Parsed.GetRequiredValue(node), run.Parsed.GetValue(leave));
            var path = name.Trim('.').Length > 0 ? $"members/{Uri.EscapeDataString(name)}"
                : throw new StartupException($"\"{name}\" is not a node's name. See \"shardconsole nodes\".");
            if (run.Parsed.GetValue(cancel))
            {
                return thenLeave || wait.IsRequested(run.Parsed)
                    ? throw new StartupException("--cancel cannot be combined with --then-leave, --wait or --timeout.")
                    : run.Report(await run.DeleteAsync($"{path}/drain", run.Parsed.GetValue(reason)));
            }

            var outcome = await run.PostAsync($"{path}/drain", new DrainBody(run.Parsed.GetValue(reason), thenLeave));
            return await run.ReportOrWaitAsync(outcome, wait, Poll(run, path, name, thenLeave));
        });
    }

    private static Func<Task<WaitState>> Poll(Invocation run, string path, string name, bool thenLeave)
    {
        var graceLeft = MaxPollsBeforeStart;
        return async () =>
        {
            try
            {
                var json = await run.GetAsync(path);
                var member = json.Read<MemberRow>();
                var isDraining = member.Stage is MemberStage.Draining or MemberStage.Drained;
                graceLeft = isDraining ? 0 : graceLeft - 1;
                var (exitCode, message) = member.Stage switch
                {
                    MemberStage.Left => (ExitCodes.Ok, $"{name} has left the cluster."),
                    MemberStage.Drained or MemberStage.Empty when !thenLeave => (ExitCodes.Ok, $"{name} is empty."),
                    MemberStage.Serving when member.Leads == 0 && await IsReplicaAsync(run, member) =>
                        (ExitCodes.Ok, $"{name} owns no slots, and has become a replica."),
                    _ when !isDraining && graceLeft < 0 => (ExitCodes.Failed, $"The drain of {name} was cancelled."),
                    _ => ((int?)null, ""),
                };
                var progress = isDraining ? member.Progress : null;
                var item = progress is null ? new WaitItem(name, Show.Word(member.Stage), exitCode == ExitCodes.Ok ? 1 : 0)
                    : new WaitItem(name, $"{progress.Done} of {progress.Groups} groups moved. {progress.Waiting}".Trim(), progress.Ratio);
                return new WaitState([item], json, exitCode, message);
            }
            catch (RemoteException e) when (thenLeave && e.Code == "not-found")
            {
                return new WaitState(
                    [new WaitItem(name, "left", 1)], new { Name = name, Stage = "Left" }, ExitCodes.Ok, $"{name} has left the cluster.");
            }
        };
    }

    // Where replica migration could not be turned off, a primary that loses its last slot becomes a replica, which ends the drain.
    private static async Task<bool> IsReplicaAsync(Invocation run, MemberRow member) =>
        (await run.GetAsync("nodes")).Read<NodeRow[]>().Any(node => node.Id == member.Id && node.Role == "replica");
}
