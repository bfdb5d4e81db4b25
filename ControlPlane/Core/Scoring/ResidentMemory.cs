namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>
/// The memory that a server's process occupies, and the limit of its container or machine, at which it is killed. After deletions it can
/// be several times the used memory. New keys fill those gaps only if they have the same sizes, so the gaps never count as room.
/// </summary>
internal sealed record ResidentMemory(long Bytes, long Limit)
{
    /// <summary>A move may fill a server to this ratio of a memory limit.</summary>
    public const double MostFull = 0.9;

    /// <summary>MEMORY USAGE accounts for 83 to 88 % of what keys add to a server's memory.</summary>
    public const double KeyOverhead = 1.25;

    /// <summary>What it may still grow by; negative if it is too full already.</summary>
    public long FreeBytes => (long)(MostFull * Limit) - Bytes;

    /// <summary>The size of the keys for which that suffices.</summary>
    public double RoomForKeys => FreeBytes / KeyOverhead;
}
