using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Load.Prometheus.Core;

/// <summary>The ways in which a series can be implausible.</summary>
internal enum DoubtKind
{
    NoActiveTime,
    PartlyActiveTime,
    Impossible,
    AboveOneCore,
    AboveCapacity,
    StoppedCounter,
    AboveMemoryLimit,

    /// <summary>Prometheus and ShardConsole disagree about the same minutes.</summary>
    OtherReading,

    /// <summary>They agree, but earlier days had another load at this time.</summary>
    OtherLevel,
}

/// <summary>A reason to distrust the history of one server or shard.</summary>
/// <param name="Steps">The number of steps that are affected.</param>
/// <param name="Value">What the history has, in millicores or bytes.</param>
/// <param name="Reference">The limit or the measurement that it contradicts.</param>
internal sealed record HistoryDoubt(DoubtKind Kind, string Server, int Steps, double Value = 0, double Reference = 0)
{
    private const string ActiveTime = "redis_active_time_main_thread_seconds_total";

    /// <summary>One warning of each kind, with the likely cause. It names the server that is affected longest.</summary>
    /// <param name="capacity">The millicores that count as 100 %.</param>
    public static IEnumerable<string> Warnings(IEnumerable<HistoryDoubt> doubts, double capacity) =>
        from doubt in doubts
        group doubt by doubt.Kind into same
        orderby same.Key
        let others = same.Count() > 1 ? $" The same applies to {Show.Of(same.Count() - 1, "other server")}." : ""
        select same.MaxBy(doubt => doubt.Steps)!.Describe(capacity) + others;

    private string Describe(double capacity)
    {
        var (time, cores) = (Show.Duration(TimeSpan.FromSeconds(Steps * ExporterHistory.StepSeconds)), Show.Number(Value / 1000));
        var (value, reference) = (Show.Percent(Value / capacity), Show.Percent(Reference / capacity));
        return Kind switch
        {
            DoubtKind.NoActiveTime =>
                $"With I/O threads, Valkey's main thread busy-polls, so the CPU time of {Server} can overstate its load several times. "
                + $"Its real load is in {ActiveTime}, which is missing. That series needs Valkey 9.1 and redis_exporter 1.87 or later.",
            DoubtKind.PartlyActiveTime =>
                $"{time} of {Server} are skipped: they lack {ActiveTime}, and with I/O threads the CPU time overstates the load.",
            DoubtKind.Impossible =>
                $"{time} of {Server} are skipped: they show up to {cores} cores, and a server runs commands on one. "
                + "This happens when one series mixes several servers' counters. Scrape each server by its own address.",
            DoubtKind.AboveOneCore =>
                $"{Server} shows up to {cores} cores for {time}, but a server runs commands on one. The series probably includes other "
                + "threads or other servers, so the capacity advice will be too high.",
            DoubtKind.AboveCapacity =>
                $"{Server} shows up to {value} of --node-cpu {capacity:0} for {time}. Either its CPU limit was higher then, or --node-cpu "
                + "is too low.",
            DoubtKind.StoppedCounter =>
                $"{Server} shows no CPU time at all for {time}, but even an idle server uses some. It was probably suspended, or a "
                + "gateway repeated stale values.",
            DoubtKind.AboveMemoryLimit =>
                $"{Server} shows up to {Show.Bytes(Value)} of memory for {time}, above today's limit of {Show.Bytes(Reference)}. "
                + "The servers were larger then, or the series belongs to another server.",
            DoubtKind.OtherReading =>
                $"Prometheus has {value} CPU for {Server} in the same minutes in which ShardConsole measured {reference}. Likely causes "
                + "are I/O threads, a recording or relabelling rule that changes the series, or a wrong clock.",
            _ => $"{Server} is at {reference} CPU now, but the nearest that earlier days had at this time is {value}. The traffic has "
                + "changed, or the cluster is in an outage or not yet in production. The forecast will follow the imported days.",
        };
    }
}
