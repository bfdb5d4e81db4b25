namespace ShardConsole.Shared.Contracts;

/// <summary>The limits that a node has measured while serving. A figure is 0 until there is enough load to tell.</summary>
/// <param name="CpuMillicores">The process's CPU use at which its busiest thread would fill a core.</param>
/// <param name="DiskBytesPerSecond">The disk I/O at which the node would wait for its disk all the time.</param>
/// <param name="IsDiskEstimated">The disk has had no heavy load yet, so its figure is an upper estimate from small commits.</param>
public sealed record MeasuredCapacity(int CpuMillicores, long DiskBytesPerSecond, bool IsDiskEstimated);
