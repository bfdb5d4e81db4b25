using System.CommandLine;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Cli.Remote;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>"halt" and "resume".</summary>
internal static class HaltCommands
{
    public static Command Halt(Func<CommandHost> host)
    {
        var verb = new Verb("halt", "Pauses all rebalancing. The cluster keeps serving clients.", host);
        var reason = Verb.Reason(required: true);
        verb.Command.With(reason);
        return verb.Runs(async run =>
        {
            var state = await run.PostAsync("halt", new ReasonBody(run.Parsed.GetValue(reason)));
            run.Print.Result(state, () => run.Print.Line("Rebalancing is paused. Continue with: shardconsole resume"));
            return ExitCodes.Ok;
        });
    }

    public static Command Resume(Func<CommandHost> host)
    {
        var verb = new Verb("resume", "Resumes rebalancing after a halt.", host);
        var reason = Verb.Reason(required: false);
        verb.Command.With(reason);
        return verb.Runs(async run =>
        {
            var state = await run.DeleteAsync("halt", run.Parsed.GetValue(reason));
            run.Print.Result(state, () => run.Print.Line("Rebalancing is resumed."));
            return ExitCodes.Ok;
        });
    }
}
