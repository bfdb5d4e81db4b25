using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Episodes;

/// <summary>A plan that ran during an episode, and its measured effect. Amounts are <see cref="SlowSeconds"/>.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Nodes">Those whose load it changes.</param>
/// <param name="Undo">The placement without it.</param>
/// <param name="Before">The highest CPU utilisation of its nodes when it started.</param>
/// <param name="MovedMillicores">What its segments were served then.</param>
internal sealed record Remedy(
    string Plan, DateTimeOffset StartedAt, double Price, IReadOnlyList<string> Nodes, Shift Undo, double Before, double MovedMillicores)
{
    /// <summary>A remedy has lasted once it has saved this multiple of its price, or has worked for <see cref="LastedSeconds"/>.</summary>
    private const double Return = 15;

    private const double LastedSeconds = 300;

    /// <summary>One large mistake must not leave a saturated node alone for more than about a minute.</summary>
    private const double MaxSurcharge = 300;

    public double Saved { get; init; }

    public double WorkedSeconds { get; init; }

    /// <summary>At the latest measurement, its nodes were better off with it.</summary>
    public bool IsWorking { get; init; } = true;

    internal bool HasLasted => Saved >= Return * Price || WorkedSeconds >= LastedSeconds;

    internal double Surcharge => IsWorking || HasLasted ? 0 : Math.Min(MaxSurcharge, (Return * Price) - Saved);

    public Remedy After(ClusterLoad load, double seconds)
    {
        var highest = load.Members.Zip(load.Latest()).Where(node => Nodes.Contains(node.First.Member.Name))
            .Select(node =>
                Math.Max(node.Second, ClusterLoad.Ratio(node.First.Use?.CpuMillicores ?? 0, node.First.Member.Capacity.CpuMillicores)))
            .Aggregate(0.0, Math.Max);
        if (double.IsNaN(highest))
        {
            return this;
        }

        // A saturated node may stay so. The remedy then shows in the demand that its segments could not get served before.
        var hasEffect = highest < Before - PlanLimits.Margin
            || load.Newest.Sum(LoadRole.Lead, Undo.Owners.Keys) > (1 + PlanLimits.Far) * MovedMillicores;
        var gain = load.Under(Undo, load.Newest).Sum(load.HarmAt) - load.Under(Shift.None, load.Newest).Sum(load.HarmAt);
        return hasEffect && gain > 0
            ? this with { IsWorking = true, Saved = Saved + (gain * seconds), WorkedSeconds = WorkedSeconds + seconds }
            : this with { IsWorking = false };
    }
}
