using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Finds the limits that servers come near. Not thread-safe.</summary>
internal sealed class LimitConditions
{
    /// <summary>Below the first share of a limit, a rise is the course of a day. Above the second, no rise is needed.</summary>
    private const double WatchedShare = 0.5, NearShare = 0.9;

    private Dictionary<string, VitalsHistory> historyByRun = [];

    public List<Condition> Observe(FleetState state, ClusterTerms terms)
    {
        var (found, next) = (new List<Condition?>(), new Dictionary<string, VitalsHistory>());
        foreach (var node in state.Nodes)
        {
            var history = next[node.RunId] = historyByRun.GetValueOrDefault(node.RunId) ?? new VitalsHistory();
            if (node.Vitals is not { } vitals)
            {
                continue;
            }

            history.Add(new VitalsSample(vitals, node.Use.MemoryBytes));
            found.Add(OfConnections(node.Member.Name, vitals, history));
            found.Add(OfDisk(node.Member.Name, vitals.DiskBytes, history));
            if (vitals.EvictsOnlyExpiring && !state.IsResharding && node.Replicas.Any(FleetNode.Leads))
            {
                found.Add(CacheDisplacement.Of(node, history, terms));
            }
        }

        historyByRun = next;
        return [.. found.OfType<Condition>()];
    }

    private static Condition? OfConnections(string name, ServerVitals now, VitalsHistory history)
    {
        var (use, setting) = (now.Connections, now.IsDurable ? "ClientProtocol:MaxClients" : "maxclients");
        var left = TimeLeft(use, history, vitals => vitals.Connections);
        if (use is null || !(left < TimeSpan.FromHours(1) || use.Used >= NearShare * use.Limit))
        {
            return null;
        }

        var evidence = IncidentText.Join(
            $"It has {Show.Count(use.Used)} of at most {Show.Count(use.Limit)}.", Outlook(left),
            $"Find their source with CLIENT LIST, or raise {setting}.");
        return ConditionTable.LimitNear.On(name, $"{name} is running out of connections", evidence) with { Instance = "connections" };
    }

    // A disk that is nearly full without growing is the node's own warning.
    private static Condition? OfDisk(string name, LimitUse? use, VitalsHistory history)
    {
        if (use is null || TimeLeft(use, history, vitals => vitals.DiskBytes) is not { } left)
        {
            return null;
        }

        var evidence = $"{Show.Bytes(use.Limit - use.Used)} of {Show.Bytes(use.Limit)} are free. {Outlook(left)} Free some space.";
        return ConditionTable.LimitNear.On(name, $"{name} is running out of disk space", evidence) with { Instance = "disk" };
    }

    private static TimeSpan? TimeLeft(LimitUse? use, VitalsHistory history, Func<ServerVitals, LimitUse?> of) =>
        use?.Used >= WatchedShare * use?.Limit
            ? history.Windows().Min(window => window.TrendOf(s => of(s.Vitals)?.Used ?? double.NaN)?.Until(use!.Limit - use.Used)) : null;

    private static string Outlook(TimeSpan? left) =>
        left > TimeSpan.Zero ? $"At the present growth, none are left in about {Show.Duration(left.Value)}." : "";
}
