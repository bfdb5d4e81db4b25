using ShardConsole.ControlPlane.Sharding.Approval.Core;
using static ShardConsole.Unit.Manual.Markdown;

namespace ShardConsole.Unit.Manual;

/// <summary>Generates docs/reference/plan-checks.md.</summary>
internal static class PlanChecksPage
{
    private const string HotSpots = """
        ## When the planner acts
        The first row that applies gives a hot spot its state. The times scale with `Intake:LiveSeconds`. A plan that you request skips
        this table.
        """;

    private const string Policies = """
        ## When a policy approves
        No policy approves while automatic approval is off, in a freeze window, or if a plan for the whole overload would
        need two approvers. Otherwise all
        of these checks have to pass, and the plan's page shows the first that fails.
        """;

    public static string Generate() => new Markdown("Checks of a plan").Add(HotSpots)
        .Table(["state", "if", "the planner"], HotSpotChecks.All.Select(c => new[] { $"{c.State}", c.Condition, TextOf(c.Action) }))
        .Add(Policies).Table(["id", "check"], PolicyChecks.All.Select(c => new[] { Code(c.Id), c.Requirement })).ToString();

    private static string TextOf(HotSpotAction action) => action switch
    {
        HotSpotAction.Wait => "waits",
        HotSpotAction.NoMove => "moves nothing",
        HotSpotAction.AskPerson => "proposes a plan that only a person can approve",
        _ => "proposes a plan",
    };
}
