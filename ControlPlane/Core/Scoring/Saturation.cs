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

    private const double EnterUtilisation = 0.95;
    private const double StayUtilisation = 0.92;

    /// <summary>One report below this is more than jitter, and ends saturation without waiting for the window's mean.</summary>
    private const double ExitUtilisation = 0.8;

    /// <summary>A node that sustains more than this is not limited to its capacity.</summary>
    private const double NominalUtilisation = 1.15;

    /// <summary>Two polls: a single late response also inflates the CPU of its interval.</summary>
    private const int NominalAfterMs = 2 * WindowMs;

    /// <summary>With less of its CPU spent on segments, a node is busy with work that no move reduces, such as loading data.</summary>
    private const double MinAttributedShare = 0.5;

    /// <summary>With less of its rise on segments, a node was filled by work without a key, such as a SCAN.</summary>
    private const double MinAttributedRise = 1 / 3.0;

    /// <summary>The time constant of the load that a rise is measured from.</summary>
    private const double CalmMs = 60_000;

    private const int MaxGapMs = 500;

    private readonly Queue<CpuReading> window = [];
    private long endMs;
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

        var spanMs = Slide(reading);
        var used = window.Sum(r => r.Millicores * r.DurationMs);
        var attributed = window.Sum(r => r.AttributedMillicores * r.DurationMs);
        var utilisation = used / spanMs / capacity;
        overCapacityMs = utilisation > NominalUtilisation ? overCapacityMs + reading.DurationMs : 0;
        isNominal = overCapacityMs >= NominalAfterMs;

        var isAtLimit = IsSaturated
            ? utilisation >= StayUtilisation
            : spanMs >= WindowMs && utilisation is >= EnterUtilisation and <= NominalUtilisation;
        if (reading.Millicores < ExitUtilisation * capacity)
        {
            TrackCalm(reading);
            return IsSaturated = false;
        }

        var before = calm.GetValueOrDefault();
        var isRiseKeyed = (attributed / spanMs) - before.Attributed >= MinAttributedRise * ((used / spanMs) - before.Used);
        return IsSaturated = isAtLimit && !isNominal && isRiseKeyed && attributed >= MinAttributedShare * used;
    }

    private void TrackCalm(CpuReading reading)
    {
        var (used, attributed) = calm ?? (reading.Millicores, reading.AttributedMillicores);
        var weight = 1 - Math.Exp(-reading.DurationMs / CalmMs);
        calm = (double.Lerp(used, reading.Millicores, weight), double.Lerp(attributed, reading.AttributedMillicores, weight));
    }

    /// <summary>Keeps the fewest consecutive reports that fill the window, and returns their duration.</summary>
    private int Slide(CpuReading reading)
    {
        if (Math.Abs(reading.StartMs - endMs) > MaxGapMs)
        {
            window.Clear();
            overCapacityMs = 0;
        }

        endMs = reading.StartMs + reading.DurationMs;
        window.Enqueue(reading);
        var spanMs = window.Sum(r => r.DurationMs);
        while (spanMs - window.Peek().DurationMs >= WindowMs)
        {
            spanMs -= window.Dequeue().DurationMs;
        }

        return spanMs;
    }
}

/// <summary>A node's CPU use over one reporting interval, in real time.</summary>
/// <param name="AttributedMillicores">The part that was spent on segments, as leader or follower.</param>
internal readonly record struct CpuReading(long StartMs, int DurationMs, double Millicores, double AttributedMillicores);
