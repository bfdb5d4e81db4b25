using System.CommandLine;
using ShardConsole.ControlPlane.Api.Requests;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>--approve and --at, for the commands that propose a plan.</summary>
internal sealed class StartOptions
{
    private readonly Option<bool> approve = new("--approve") { Description = "Also approve the plan, which starts now" };
    private readonly Option<string> at = new("--at") { Description = "Also approve the plan for a time, \"window\" or \"lowest-load\"" };

    public Command AddTo(Command command) => command.With(approve, at);

    /// <summary>The requested start; null if the plan is only proposed.</summary>
    public ScheduleBody? StartOf(ParseResult parsed, string? reason)
    {
        if (parsed.GetValue(at) is { } time)
        {
            return PlanCommands.ScheduleOf(time, reason);
        }

        return parsed.GetValue(approve) ? new ScheduleBody(null, reason, "now") : null;
    }
}
