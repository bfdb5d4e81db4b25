namespace ShardConsole.ControlPlane.Load.Prometheus.Core;

/// <summary>Derives each server's load from its series, and checks it against what the server can do.</summary>
internal sealed class ServerAudit
{
    private const float Core = 1000;

    /// <summary>Prometheus extrapolates rates, and a server can briefly exceed its limits.</summary>
    private const double Slack = 1.2;

    /// <summary>A process's background threads can explain some cores. More than this is an artefact of the counters.</summary>
    private const float MaxMillicores = 4 * Core;

    /// <summary>CPU time exceeds active time by this much only in a thread that busy-polls.</summary>
    private const float PollingMillicores = 250;

    /// <summary>A restart or a lost scrape can affect this many steps.</summary>
    private const int IgnoredSteps = 2;

    private readonly List<HistoryDoubt> doubts = [];

    /// <param name="signals">The values of each signal, by server.</param>
    public ServerAudit(IReadOnlyDictionary<Signal, Dictionary<string, float[]>> signals, WatchedCluster cluster)
    {
        var activeTimes = signals[Signal.ActiveTime];
        var hadIoThreads = cluster.HasIoThreads || signals[Signal.IoThreads].Values.Any(values => values.Any(value => value > 0));
        foreach (var (server, cpuTime) in signals[Signal.Cpu])
        {
            var active = activeTimes.GetValueOrDefault(server);
            var busyPolls = (cluster.IsValkey && hadIoThreads)
                || active?.Where((value, step) => cpuTime[step] - value > PollingMillicores).Count() > IgnoredSteps;
            var load = busyPolls ? ActiveTimeOf(server, cpuTime, active) : cpuTime;
            Note(DoubtKind.StoppedCounter, server, cpuTime.Where(value => value == 0));
            Note(DoubtKind.Impossible, server, load.Where(value => value > MaxMillicores), ignored: 0);

            Load[server] = load = Array.ConvertAll(load, value => value > MaxMillicores ? float.NaN : value);
            if (!Note(DoubtKind.AboveOneCore, server, load.Where(value => value > Slack * Core)))
            {
                Note(DoubtKind.AboveCapacity, server, load.Where(value => value > Slack * cluster.CapacityMillicores));
            }
        }

        var limit = cluster.MemoryLimitBytes;
        foreach (var (server, bytes) in signals[Signal.Memory].Where(_ => limit > 0))
        {
            Note(DoubtKind.AboveMemoryLimit, server, bytes.Where(value => value > Slack * limit), limit);
        }
    }

    /// <summary>The millicores of each server, as ShardConsole would have measured them. Steps that cannot be true are gaps.</summary>
    public Dictionary<string, float[]> Load { get; } = [];

    public IReadOnlyList<HistoryDoubt> Doubts => doubts;

    private float[] ActiveTimeOf(string server, float[] cpuTime, float[]? active)
    {
        Note(
            active is null ? DoubtKind.NoActiveTime : DoubtKind.PartlyActiveTime, server,
            cpuTime.Where((value, step) => value >= 0 && !(active?[step] >= 0)));
        return active ?? cpuTime;
    }

    private bool Note(DoubtKind kind, string server, IEnumerable<float> values, double reference = 0, int ignored = IgnoredSteps)
    {
        var found = values.ToList();
        doubts.AddRange(found.Count > ignored ? [new HistoryDoubt(kind, server, found.Count, found.Max(), reference)] : []);
        return found.Count > ignored;
    }
}
