using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Episodes;

/// <remarks>Persisted by name, append-only.</remarks>
[JsonConverter(typeof(JsonStringEnumConverter<RemedyState>))]
internal enum RemedyState
{
    Running,

    /// <summary>It shows no effect yet, or it moved only bystanders, which pays only if the rise stays on its node.</summary>
    Unproven,

    /// <summary>It moved the rise, and that is saving harm.</summary>
    Paying,
    Lasted,

    /// <summary>The load that it answered went away too soon.</summary>
    Lapsed,
}

/// <summary>A plan that ran during an episode, and its measured effect. Amounts are <see cref="SlowSeconds"/>.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Nodes">Those whose load it changes.</param>
/// <param name="Undo">The placement without it.</param>
/// <param name="Before">The highest CPU utilisation of its nodes when it started.</param>
/// <param name="MovedMillicores">What its segments were served then.</param>
internal sealed record Remedy(
    string Plan, DateTimeOffset StartedAt, double Price, IReadOnlyList<string> Nodes, Shift Undo, double Before, double MovedMillicores)
{
    /// <summary>A remedy has lasted once it has saved its price, or has worked for this long.</summary>
    private const double LastedSeconds = 300;

    /// <summary>One mistake must not leave a saturated node alone for more than about a minute.</summary>
    private const double MaxSurcharge = 300;

    /// <summary>After this much calm the passing load is over, and the next overload is a new one.</summary>
    private const double ForgivenSeconds = 180;

    /// <summary>The part of their load that is no rise over the last minutes.</summary>
    public double UsualMillicores { get; init; }

    /// <summary>The harm at its start, as a multiple of what the CPU alone explains. It saves that too while no node is full.</summary>
    public double Queueing { get; init; } = 1;

    /// <summary>What it saved by moving the rise.</summary>
    public double Saved { get; init; }

    public double WorkedSeconds { get; init; }

    /// <summary>How long the load that it answered was present, before the plan and since.</summary>
    public double LoadSeconds { get; init; }

    public RemedyState State { get; init; }

    /// <summary>The time without an overload in the cluster since it lapsed.</summary>
    public double CalmSeconds { get; init; }

    internal double Surcharge => State is RemedyState.Paying or RemedyState.Lasted
        ? 0 : MaxSurcharge * Weight * Shortfall * Math.Max(0, 1 - (CalmSeconds / ForgivenSeconds));

    // A cheap plan for a mild overload was a small mistake, and must not delay the relief of a saturated node.
    private double Weight => Episode.IsSevere(Before) ? 1 : Math.Min(1, Price / (4 * SlowSeconds.PerPlan));

    // One that has saved most of its price was no mistake.
    private double Shortfall =>
        Math.Min(Math.Pow(Math.Max(0, 1 - (Saved / (SlowSeconds.PerPlan + Price))), 2), 1 - (WorkedSeconds / LastedSeconds));

    /// <summary>One that runs holds back only its own nodes. Severe load that outlasts a lapsed one's is not the same load.</summary>
    public bool CountsAgainst(Episode episode) => Surcharge > 0 && State switch
    {
        RemedyState.Running => Nodes.Contains(episode.Subject),
        RemedyState.Lapsed => episode.SevereSeconds <= Math.Max(LoadWindow.DefaultLasting.TotalSeconds, (1 + PlanLimits.Far) * LoadSeconds),
        _ => true,
    };

    public Remedy After(ClusterLoad load, double seconds, bool isCalm)
    {
        if (State == RemedyState.Lapsed && isCalm)
        {
            return this with { CalmSeconds = Math.Min(ForgivenSeconds, CalmSeconds + seconds) };
        }

        static double Mean(MemberLoad node) => ClusterLoad.Ratio(node.Use?.CpuMillicores ?? 0, node.Member.Capacity.CpuMillicores);
        var highest = load.Members.Zip(load.Latest()).Where(node => Nodes.Contains(node.First.Member.Name))
            .Select(node => Math.Max(node.Second, Mean(node.First))).Aggregate(0.0, Math.Max);
        if (double.IsNaN(highest) || State is RemedyState.Lasted or RemedyState.Lapsed)
        {
            return this;
        }

        // A saturated node may stay so. The remedy then shows in the demand that its segments could not get served before.
        var moved = load.Newest.Sum(LoadRole.Lead, Undo.SegmentsIn(load.Map));
        var hasEffect = highest < Before - PlanLimits.Margin || moved > (1 + PlanLimits.Far) * MovedMillicores;
        var (without, with) = (load.Under(Undo, load.Newest), load.Under(Shift.None, load.Newest));

        // A later load that happens to profit from it proves nothing.
        if (!without.Zip(with).Any(node => node.First > Math.Max(node.Second, Math.Min(PlanLimits.Full, Before) - PlanLimits.Far)))
        {
            return this with { State = RemedyState.Lapsed };
        }

        var gain = (highest < PlanLimits.Full ? Queueing : 1) * (without.Sum(load.HarmAt) - with.Sum(load.HarmAt));
        if (!hasEffect || gain < 0)
        {
            return this with { State = RemedyState.Unproven };
        }

        var next = moved > OverdueLoad.Sharp * UsualMillicores && MovedMillicores > (1 + PlanLimits.Far) * UsualMillicores
            ? this with { State = RemedyState.Paying, WorkedSeconds = WorkedSeconds + seconds, Saved = Saved + (gain * seconds) }
            : this with { State = RemedyState.Unproven, WorkedSeconds = WorkedSeconds + seconds };
        return next.Shortfall <= 0 ? next with { State = RemedyState.Lasted } : next;
    }
}
