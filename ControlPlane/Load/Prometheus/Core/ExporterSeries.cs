namespace ShardConsole.ControlPlane.Load.Prometheus.Core;

/// <summary>What is read from redis_exporter.</summary>
internal enum Signal
{
    /// <summary>1 while a server runs, with its role and run id as labels.</summary>
    Info,
    ClusterSize,

    /// <summary>Millicores.</summary>
    Cpu,
    BytesIn,
    BytesOut,
    Memory,
    Keys,

    /// <summary>The millicores for which Valkey's main thread had work.</summary>
    ActiveTime,

    /// <summary>1 while I/O threads are in use.</summary>
    IoThreads,
}

/// <summary>One series, with a value for each step; NaN is a gap.</summary>
internal sealed record ExporterSeries(IReadOnlyDictionary<string, string> Labels, float[] Values)
{
    public string this[string label] => Labels.GetValueOrDefault(label, "");
}

/// <summary>The answers of a Prometheus.</summary>
/// <param name="From">The start of the first step, in Unix seconds.</param>
/// <param name="Current">The series of <see cref="Signal.Info"/> at this moment.</param>
internal sealed record ExporterHistory(
    long From, int Steps, IReadOnlyList<ExporterSeries> Current, IReadOnlyDictionary<Signal, IReadOnlyList<ExporterSeries>> Series)
{
    public const int StepSeconds = 300;
}

/// <summary>The cluster that a control plane watches, as far as an import needs it. Persisted as JSON.</summary>
/// <param name="Owners">For each segment, its shard as an index of <paramref name="Primaries"/>.</param>
internal sealed record WatchedCluster(IReadOnlyList<string> Primaries, IReadOnlyList<WatchedServer> Servers, IReadOnlyList<int> Owners)
{
    /// <summary>The CPU capacity of a server (--node-cpu).</summary>
    public double CapacityMillicores { get; init; } = 1000;

    /// <summary>The highest memory limit of a server; 0 if unknown.</summary>
    public long MemoryLimitBytes { get; init; }

    public bool IsValkey { get; init; }

    /// <summary>Some server is configured with I/O threads.</summary>
    public bool HasIoThreads { get; init; }
}

/// <param name="Shard">-1 for a server whose shard has no slots.</param>
internal sealed record WatchedServer(string Address, string RunId, int Shard);

/// <summary>Why nothing is imported, as one line with the cause and the remedy.</summary>
internal sealed class PrometheusException(string message) : Exception(message);
