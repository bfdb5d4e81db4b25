using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using static ShardConsole.Unit.Manual.Markdown;

namespace ShardConsole.Unit.Manual;

/// <summary>Generates docs/reference/checks.md.</summary>
internal static class ChecksPage
{
    private const string Moves = """
        On Valkey and Redis, every job passes these checks.
        One that lacks a right or a command fails, unless its row says otherwise. The doctor, the
        Migrations page and `GET /api/v1/migrations/checks` show how those before a job would end now.
        [What no check can prevent](../operations/redis-and-valkey.md#what-a-move-does-not-carry-along) is listed separately.
        """;

    private const string Defects = """
        ShardConsole [holds the source's writes](../operations/redis-and-valkey.md#holding-writes) or refuses the move where one of these
        applies. A later series than the last one listed has the fix. A release candidate or a development build counts as having
        every defect.
        """;

    private const string Conditions = """
        This table decides the [cluster status](../operations/monitoring.md#cluster-status), "Action required" and
        [incidents](../operations/monitoring.md#incidents). "Nodes" are our own. Times are real time. Whatever sets the status to
        `down` is critical, and opens after at most 10 s in that state. A notice is listed, but sends no message.
        "Just" means within the last 20 s.
        """;

    public static string Generate() => new Markdown("Checks and conditions")
        .Add("## Moves").Add(Moves).Table(["id", "when", "check", "otherwise"], MoveChecks.All.Select(Row))
        .Add("## Engine defects").Add(Defects).Table(["engine", "defect", "fixed in", "consequence"], EngineDefects.All.Select(Row))
        .Add("## Server conditions").Add(Conditions)
        .Table(
            ["kind", "holds if", "status", "result", "after", "ends after", "group", "remedy", "engines"], ConditionTable.All.Select(Row))
        .ToString();

    private static string[] Row(MoveCheck check) =>
        [Code(check.Id), CheckWords.Of(check.Otherwise).When, check.Requirement, CheckWords.Of(check.Otherwise).Otherwise];

    private static string[] Row(EngineDefect defect) =>
    [
        $"{defect.Engine}", defect.Effect, defect.FixedIn.Count > 0 ? string.Join(", ", defect.FixedIn) : "no release",
        defect is HeldDefect held ? $"a hold if the source {held.Trigger}" : $"refused; {((RefusedDefect)defect).Remedy}",
    ];

    private static string[] Row(ConditionRule rule) =>
    [
        Code(rule.Kind), rule.Evidence, StatusOf(rule.Harm), ResultOf(rule), Length(rule.Hold),
        rule.Consequence == Consequence.Acknowledgement ? "acknowledgement" : Length(rule.Clear), Show.Word(rule.Group), rule.Remedy,
        rule.Scope == ConditionScope.All ? "All" : $"{rule.Scope.Engines}. {rule.Scope.WhyNot}.",
    ];

    private static string Length(TimeSpan time) => time is { Seconds: 0, Minutes: > 0 } ? $"{time.Minutes} min" : $"{time.TotalSeconds} s";

    private static string ResultOf(ConditionRule rule) => rule.Consequence switch
    {
        Consequence.Notice => "notice",
        Consequence.None => "no incident",
        _ => Show.Word(rule.Severity),
    };

    private static string StatusOf(ClientHarm harm) => harm switch
    {
        ClientHarm.Fault => "`down` if it owns slots, else `degraded`",
        ClientHarm.Outage => "`down`",
        ClientHarm.Risk => "`degraded`",
        _ => "unchanged",
    };
}
