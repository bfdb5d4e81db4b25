namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>A per-segment load metric.</summary>
/// <remarks>Persisted, append-only, never renumber. The history uses 9 for unserved CPU.</remarks>
internal enum LoadMetric : byte
{
    /// <summary>mcore: CPU of the leader.</summary>
    Cpu = 1,
    Reads = 2,
    Writes = 3,
    BytesIn = 4,
    BytesOut = 5,

    /// <summary>mcore: CPU of one follower.</summary>
    FollowerCpu = 6,
    Keys = 7,
    DataBytes = 8,
}
