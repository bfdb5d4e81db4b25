using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>
/// Detects from one node's reports that it runs at its CPU limit, where measured load is only a lower bound of demand.
/// Not safe for concurrent use.
/// </summary>
internal sealed class Saturation
{
    /// <summary>The assumed demand of a saturated node, as a multiple of its measured load.</summary>
    public const double DemandFactor = 1.5;

    /// <summary>Five seconds, less the jitter of a poll. Single reports vary too much under a cgroup quota to be judged alone.</summary>
    public const int WindowMs = 4500;

    /// <summary>A saturated node stays so down to this utilisation.</summary>
    public const double StayUtilisation = 0.92;

    private const double EnterUtilisation = 0.95;

    /// <summary>A node that exceeds this for two polls is not limited to its capacity. One late response can inflate one poll.</summary>
    private const double NominalUtilisation = 1.15;

    /// <summary>With less of its CPU spent on segments, a node is busy with work that no move reduces, such as loading data.</summary>
    private const double MinAttributedShare = 0.5;

    /// <summary>With less of its rise on segments, a node was filled by work without a key, such as a SCAN.</summary>
    private const double MinAttributedRise = 1 / 3.0;

    /// <summary>The time constant of the load that a rise is measured from.</summary>
    private const double CalmMs = 60_000;

    private long overCapacityMs;
    private double knownCapacity;
    private bool isNominal;
    private (double Used, double Attributed)? calm;

    /// <summary>The result of the latest report. A gap in the reports does not change it.</summary>
    public bool IsSaturated { get; private set; }

    /// <summary>Adds the node's next report, and returns <see cref="IsSaturated"/>.</summary>
    /// <param name="capacity">Millicores; 0 if unknown.</param>
    public bool Add(CpuReading reading, double capacity)
    {
        if (capacity != knownCapacity)
        {
            (knownCapacity, isNominal, overCapacityMs) = (capacity, false, 0);
        }

        if (capacity <= 0 || isNominal)
        {
            return IsSaturated = false;
        }

        var (used, attributed, utilisation) = (reading.Millicores, reading.AttributedMillicores, reading.Millicores / capacity);
        overCapacityMs = utilisation > NominalUtilisation ? overCapacityMs + reading.DurationMs : 0;
        isNominal = overCapacityMs >= 2 * WindowMs;
        if (utilisation < EnterUtilisation - PlanLimits.Far)
        {
            TrackCalm(reading);
        }

        var isAtLimit = IsSaturated ? utilisation >= StayUtilisation : utilisation is >= EnterUtilisation and <= NominalUtilisation;
        var before = calm.GetValueOrDefault();
        var isRiseKeyed = attributed - before.Attributed >= MinAttributedRise * (used - before.Used);
        return IsSaturated = isAtLimit && !isNominal && isRiseKeyed && attributed >= MinAttributedShare * used;
    }

    private void TrackCalm(CpuReading reading)
    {
        var (used, attributed) = calm ?? (reading.Millicores, reading.AttributedMillicores);
        var weight = 1 - Math.Exp(-reading.DurationMs / CalmMs);
        calm = (double.Lerp(used, reading.Millicores, weight), double.Lerp(attributed, reading.AttributedMillicores, weight));
    }
}

/// <summary>A node's CPU use, smoothed to about one poll.</summary>
/// <param name="AttributedMillicores">The part that was spent on segments, as leader or follower.</param>
internal readonly record struct CpuReading(int DurationMs, double Millicores, double AttributedMillicores);
