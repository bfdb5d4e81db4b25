namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>
/// CPU cost of a read and of a write, and of a write for each follower, microseconds, learnt from the reports: least squares over
/// cpu = a × reads + b × writes, drawn towards the defaults while little was seen. Not safe for concurrent use.
/// </summary>
internal sealed class OperationCost
{
    /// <summary>Assumed until measured, µs.</summary>
    public const double DefaultRead = 20;

    /// <summary>Assumed until measured, µs.</summary>
    public const double DefaultWrite = 60;

    /// <summary>Assumed until measured, µs.</summary>
    public const double DefaultFollow = 30;

    /// <summary>Weight of the defaults, in operations squared: overruled by about a hundred operations a second.</summary>
    private const double Prior = 2e5;

    /// <summary>
    /// How much of what was seen is kept with each report: half is forgotten after about 140. A node that has just started runs code that is not optimised yet, at several
    /// times the cost: that must not price a history for ever.
    /// </summary>
    private const double Keep = 0.995;

    private const double CostlyMicros = 200;
    private const double MaxWeight = 16;

    /// <summary>Costly commands that take more CPU than this in one report are a workload, and not an idle server's health checks.</summary>
    private const double BusyMicros = 10_000;

    private const double MaxBusyWeight = 4;

    private double readRead = Prior, readWrite, writeWrite = Prior, readCpu = Prior * DefaultRead, writeCpu = Prior * DefaultWrite;
    private double followWrites = 1000, followCpu = 1000 * DefaultFollow;

    /// <summary>Whether recent requests outweigh the defaults by far. On an idle cluster the costs drift back to the defaults.</summary>
    public bool IsMeasured => Math.Max(readRead, writeWrite) >= 50 * Prior;

    /// <summary>Adds the totals of one report.</summary>
    public void Add(double reads, double writes, double cpuMicros)
    {
        // A few costly commands can keep a server busy. They are as much evidence as many cheap ones, and must overrule the defaults.
        var weight = reads + writes > 0 ? Math.Clamp(cpuMicros / (reads + writes) / CostlyMicros, 1, MaxWeight) : 1;
        weight *= weight > 1 ? Math.Clamp(cpuMicros / BusyMicros, 1, MaxBusyWeight) : 1;
        (reads, writes, cpuMicros) = (weight * reads, weight * writes, weight * cpuMicros);
        readRead = Decay(readRead, Prior) + (reads * reads);
        readWrite = (readWrite * Keep) + (reads * writes);
        writeWrite = Decay(writeWrite, Prior) + (writes * writes);
        readCpu = Decay(readCpu, Prior * DefaultRead) + (reads * cpuMicros);
        writeCpu = Decay(writeCpu, Prior * DefaultWrite) + (writes * cpuMicros);
    }

    /// <summary>Adds commands that are not told apart, so reads and writes both get their mean cost.</summary>
    public void AddMixed(double commands, double cpuMicros)
    {
        Add(commands, 0, cpuMicros);
        Add(0, commands, cpuMicros);
    }

    /// <summary>Adds what the followers of one moment spent on a number of writes.</summary>
    public void AddFollower(double writes, double cpuMicros)
    {
        followWrites = Decay(followWrites, 1000) + writes;
        followCpu = Decay(followCpu, 1000 * DefaultFollow) + cpuMicros;
    }

    /// <summary>The costs as they stand, each at least 0.5 µs.</summary>
    public (double Read, double Write, double Follow) Current()
    {
        var determinant = (readRead * writeWrite) - (readWrite * readWrite);
        var read = ((readCpu * writeWrite) - (writeCpu * readWrite)) / determinant;
        var write = ((writeCpu * readRead) - (readCpu * readWrite)) / determinant;
        return (Math.Max(0.5, read), Math.Max(0.5, write), Math.Max(0.5, followCpu / followWrites));
    }

    // The prior decays like the rest but is never wholly forgotten, so that the equations stay solvable.
    private static double Decay(double value, double prior) => (value * Keep) + (prior * (1 - Keep));
}
