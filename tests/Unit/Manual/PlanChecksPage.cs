using ShardConsole.ControlPlane.Sharding.Approval.Core;
using static ShardConsole.Unit.Manual.Markdown;

namespace ShardConsole.Unit.Manual;

/// <summary>Generates docs/reference/plan-checks.md.</summary>
internal static class PlanChecksPage
{
    private const string Policies = """
        ## When a policy approves
        No policy approves while the setting `autoApply` is off, in a freeze window, or if a plan for the whole overload would
        need two approvers. Otherwise all
        of these checks have to pass, and the plan's page shows the first that fails.
        """;

    public static string Generate() => new Markdown("Checks of a plan")
        .Add(Policies).Table(["id", "check"], PolicyChecks.All.Select(c => new[] { Code(c.Id), c.Requirement })).ToString();
}
