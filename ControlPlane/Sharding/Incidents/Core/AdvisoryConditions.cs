using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Finds the conditions of forecasts, jobs, migrations, constraints and rates. Most have only a Prometheus rule.</summary>
internal static class AdvisoryConditions
{
    public const double DefaultSkillMargin = 0.05;

    private const double MinErrorsPerSecond = 1, MinErrorShare = 0.01, MaxLagBytes = 32e6;
    private const int MaxForecastIntervals = 3, MaxLossesShown = 3;

    /// <param name="figures">Null if they are unknown.</param>
    public static IEnumerable<Condition> OfClients(string server, ClientFigures? figures)
    {
        if (figures is { ErrorsPerSecond: > MinErrorsPerSecond } && figures.ErrorsPerSecond > MinErrorShare * figures.CommandsPerSecond)
        {
            yield return Of(ConditionTable.ErrorRate, server);
        }

        if (figures?.ReplicationLagBytes > MaxLagBytes)
        {
            yield return Of(ConditionTable.ReplicaLag, server);
        }
    }

    /// <param name="age">Null before the first forecast.</param>
    public static IEnumerable<Condition> OfForecast(TimeSpan? age, TimeSpan interval, double? skill)
    {
        if (age > MaxForecastIntervals * interval)
        {
            yield return Of(ConditionTable.ForecastStale);
        }

        if (IsSkillLost(skill, DefaultSkillMargin))
        {
            yield return Of(ConditionTable.SkillLost);
        }
    }

    public static bool IsSkillLost(double? skill, double margin) => skill < -margin;

    public static IEnumerable<Condition> OfMigrations(IEnumerable<MigrationStatus> migrations, bool isHalted)
    {
        var active = migrations.Where(migration => migration.Phase is MigrationPhase.Shadowing or MigrationPhase.Verifying
            or MigrationPhase.CuttingOver or MigrationPhase.Aborting or MigrationPhase.RollingBack).ToList();
        if (!isHalted && active.Count > 0 && active.TrueForAll(migration => migration.BytesPerSecond == 0))
        {
            var rule = ConditionTable.MigrationStalled;
            yield return rule.On("", "Migrations make no progress", $"The running migrations copy nothing. {rule.Remedy}") with
            {
                Page = new PageLink(Urls.Migrations, "View migrations"),
            };
        }
    }

    public static IEnumerable<Condition> OfConstraints(IEnumerable<ConstraintRule> constraints, FleetState cluster)
    {
        foreach (var constraint in constraints.Where(constraint => constraint.Enabled))
        {
            if (ConstraintTargets.Losses(constraint, cluster).Take(MaxLossesShown).ToList() is [_, ..] losses)
            {
                var title = $"Constraint “{constraint.Name}” does not match the cluster";
                yield return ConditionTable.ConstraintUnresolved.On("", title, string.Join(' ', losses)) with
                {
                    Instance = constraint.Name,
                    Page = new PageLink(Urls.Constraints, "View constraints"),
                };
            }
        }
    }

    public static Condition OfFailedJob(string name) => Of(ConditionTable.JobFailed) with { Instance = name };

    public static Condition OfFailedPlan() => Of(ConditionTable.PlanFailed);

    private static Condition Of(ConditionRule rule, string server = "") => rule.On(server, rule.Kind, rule.Evidence);
}
