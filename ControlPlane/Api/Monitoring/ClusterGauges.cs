using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Api.Monitoring;

/// <summary>The read models as gauges. Durations are real seconds, also under --clock, because alerts are evaluated in real time.</summary>
internal sealed class ClusterGauges(Gauges gauges, ClusterSummary cluster)
{
    public void AddHealth(IReadOnlyList<NodeRow> nodes)
    {
        gauges.Add(
            "shardconsole_cluster_status", "1 for the cluster's current status, 0 for the others.", "status",
            Enum.GetValues<ClusterStatus>().Select(status => (Show.Word(status), status == cluster.Status ? 1.0 : 0)));
        gauges.Add(
            "shardconsole_cluster_node_up", "1 if the node responds to the control plane.", "node",
            nodes.Select(node => (node.Name, node.State == NodeHealth.Alive ? 1.0 : 0)));
        gauges.Add("shardconsole_cluster_nodes_down", "Nodes that do not respond.", cluster.NodesDown);
        gauges.Add("shardconsole_cluster_shards_unavailable", "Shards whose keys cannot be written.", cluster.ShardsUnavailable);
        gauges.Add("shardconsole_cluster_shards_under_replicated", "Shards that serve but lack a replica.", cluster.ShardsUnderReplicated);
        gauges.Add("shardconsole_cluster_alerts", "Alerts that the console shows.", cluster.Alerts.Count);
        gauges.Add(
            "shardconsole_cluster_skew_ratio", "The largest distance of a server's utilisation from the mean, as a ratio of the mean.",
            "resource", Enum.GetValues<BalancedResource>().Select(one => (Show.Word(one), cluster.Skew.Of(one) ?? double.NaN)));
        gauges.Add(
            "shardconsole_cluster_time_to_memory_full_seconds", "Time until a node's memory is predicted to be full.", "node",
            nodes.Select(node => (node.Name, RealSeconds(node.Dimensions.Min(use => use.FullAt) - cluster.Now))));
    }

    /// <param name="open">Null while they are unknown.</param>
    public void AddIncidents(IReadOnlyList<Incident>? open, IReadOnlyList<LastingCondition> lasting)
    {
        gauges.Add(
            "shardconsole_incidents", "Open incidents that are not silenced.", ["cluster", "severity"],
            Enum.GetValues<IncidentSeverity>().Select(severity => (
                new[] { cluster.Name, Show.Word(severity) }, open?.Count(i => !i.Silenced && i.Severity == severity) ?? double.NaN)));
        gauges.Add(
            "shardconsole_condition", "1 for each condition that has lasted, unless it is silenced.",
            ["cluster", "kind", "server", "detail", "impact", "severity"], lasting.Select(condition => (LabelsOf(condition), 1.0)));
    }

    /// <param name="interval">Model time between two forecasts.</param>
    public void AddForecast(ForecastSkill? skill, TimeSpan interval)
    {
        gauges.Add("shardconsole_forecast_age_seconds", "Time since the newest forecast.", RealSeconds(cluster.Now - cluster.ForecastAt));
        gauges.Add("shardconsole_forecast_interval_seconds", "Scheduled time between two forecasts.", RealSeconds(interval));
        gauges.Add(
            "shardconsole_forecast_skill_ratio", "1 minus the ratio of the forecast's error to that of the previous-day baseline.",
            "horizon", skill is null ? [] : [("1h", skill.HourAhead), ("24h", skill.DayAhead)]);
        gauges.Add("shardconsole_planning_reactive", "1 while planning uses current load only.", cluster.PlanningReactive is not null);
    }

    public void AddShards(IReadOnlyList<ShardRow> shards)
    {
        void PerShard(string name, string help, Func<ShardRow, double> value) =>
            gauges.Add(name, help, "shard", shards.Select(shard => (shard.Id.ToString(), value(shard))));

        PerShard("shardconsole_shard_load_cores", "Measured load of a shard.", s => s.Now / 1000);
        PerShard("shardconsole_shard_predicted_load_cores", "Predicted peak load of a shard within the horizon.", s => s.Peak / 1000);
        PerShard("shardconsole_shard_threshold_cores", "The sharding threshold.", s => s.Threshold / 1000);
        PerShard(
            "shardconsole_shard_time_to_threshold_seconds", "Time until a shard is predicted to exceed its threshold.",
            s => RealSeconds(s.CrossesAt - cluster.Now));
        PerShard("shardconsole_shard_keys", "Keys of a shard.", s => s.Keys);
        PerShard("shardconsole_shard_data_bytes", "Size of a shard's keys and values.", s => s.DataBytes);
    }

    public void AddCapacity(CapacityReport? report)
    {
        gauges.Add("shardconsole_capacity_primaries", "Primaries that the cluster has.", report?.Present ?? double.NaN);
        gauges.Add(
            "shardconsole_capacity_needed_primaries", "Primaries needed in this hour, and at the peak of the next day.", "horizon",
            report is null ? [] : [("1h", report.Needed[0].Primaries), ("24h", report.Needed.Max(hour => hour.Primaries))]);
        gauges.Add(
            "shardconsole_capacity_needed_primaries_even_split", "Primaries needed if each gets the same number of slots.", "horizon",
            report is null ? [] : [("1h", report.Needed[0].PrimariesEvenSplit), ("24h", report.Needed.Max(h => h.PrimariesEvenSplit))]);
        gauges.Add(
            "shardconsole_capacity_advised_primaries", "Primaries to run in this hour, with the lead time of a scale-out.",
            report?.Needed[0].Advised ?? double.NaN);
        gauges.Add(
            "shardconsole_capacity_time_to_shortage_seconds", "Time until today's primaries are predicted to be too few.", "resource",
            (report?.RunsOut ?? []).Select(end => (Show.Word(end.Resource), RealSeconds(end.At - cluster.Now))));
    }

    /// <param name="plans">Stored plans by state; null if the database cannot be read.</param>
    public void AddPlans(IReadOnlyDictionary<PlanState, int>? plans) => gauges.Add(
        "shardconsole_plans", "Stored plans, by state.", "state",
        Enum.GetValues<PlanState>().Where(state => state != PlanState.NothingToDo)
            .Select(state => (Show.Word(state), plans?.GetValueOrDefault(state) ?? double.NaN)));

    public void AddMigrations(IReadOnlyList<MigrationRow> migrations)
    {
        var phases = migrations.ToLookup(migration => migration.Status.Phase);
        gauges.Add(
            "shardconsole_cluster_migrations", "Migrations that the cluster still lists, by phase.", "phase",
            Enum.GetValues<MigrationPhase>().Select(phase => (Show.Word(phase), (double)phases[phase].Count())));
        gauges.Add("shardconsole_cluster_copy_bytes_per_second", "Copy rate of all migrations.", cluster.CopyBytesPerSecond);
        gauges.Add("shardconsole_cluster_halted", "1 while rebalancing is paused.", cluster.Halted);
    }

    private string[] LabelsOf(LastingCondition c) =>
        [cluster.Name, c.Kind, c.Subject, c.Instance, Show.Word(c.Impact), c.Severity is { } severity ? Show.Word(severity) : "info"];

    private double RealSeconds(TimeSpan? model) => model is { } span ? Math.Max(0, span.TotalSeconds / cluster.ClockFactor) : double.NaN;
}
