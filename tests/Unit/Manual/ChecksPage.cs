using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using static ShardConsole.Unit.Manual.Markdown;

namespace ShardConsole.Unit.Manual;

/// <summary>Generates docs/reference/checks.md.</summary>
internal static class ChecksPage
{
    private const string Moves = """
        Every job passes these checks. One that lacks a right or a command fails, unless its row says otherwise. The doctor, the
        Migrations page and `GET /api/v1/migrations/checks` show how those before a job would end now.
        [What no check can prevent](../operations/redis-and-valkey.md#what-a-move-does-not-carry-along) is listed separately.
        """;

    private const string Conditions = """
        Each condition raises an alert with the server, the cause and the remedy, and sets the
        [cluster status](../operations/monitoring.md#cluster-status). "Just" means within the last 20 s.
        """;

    public static string Generate() => new Markdown("Checks of Valkey and Redis servers")
        .Add("## Moves").Add(Moves).Table(["id", "when", "check", "otherwise"], MoveChecks.All.Select(Row))
        .Add("## Server conditions").Add(Conditions)
        .Table(["alert", "raised for a server if", "status"], ServerConditions.All.Select(c => new[] { c.Title, c.When, StatusOf(c.Harm) }))
        .ToString();

    private static string[] Row(MoveCheck check) =>
        [Code(check.Id), CheckWords.Of(check.Otherwise).When, check.Requirement, CheckWords.Of(check.Otherwise).Otherwise];

    private static string StatusOf(Harm harm) => harm switch
    {
        Harm.Fault => "`down` if it owns slots, else `degraded`",
        Harm.Outage => "`down`",
        Harm.Risk => "`degraded`",
        _ => "unchanged",
    };
}
