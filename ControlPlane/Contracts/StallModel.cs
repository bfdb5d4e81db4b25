namespace ShardConsole.ControlPlane.Contracts;

/// <summary>A time in which a server left a probe unanswered. The stall may have begun up to a probe's pause earlier.</summary>
/// <param name="HasWitness">Another server answered meanwhile, so neither the control plane nor its link was at fault.</param>
internal sealed record ProbeWait(DateTimeOffset To, double Ms, bool HasWitness)
{
    /// <summary>Longer than a CPU quota's period, and than one retransmission by TCP.</summary>
    public const double LeastMs = 250;

    public DateTimeOffset From => To.AddMilliseconds(-Ms);
}

internal enum BlockerKind
{
    Command,
    Fork,
    Fsync,
    Sync,
    Migration,
    Expiry,
}

/// <summary>Work that holds up all of a server's clients.</summary>
/// <param name="Ms">The time for which the server's counters account.</param>
internal sealed record Blocker(BlockerKind Kind, double Ms, string? Command = null);

/// <summary>What a server's counters show of one interval, for explaining a stall in it.</summary>
/// <param name="CpuMs">Null if it is unknown.</param>
/// <param name="Blockers">Every kind that the engine reports, even if it took no time.</param>
internal sealed record StallEvidence(double? CpuMs, IReadOnlyList<Blocker> Blockers)
{
    /// <summary>It was a replica without readers, so no client can have waited.</summary>
    public bool WasUnused { get; init; }

    /// <summary>A wait that the server reported. A long command on our nodes holds only its segment, which no probe touches.</summary>
    public ProbeWait? ReportedWait { get; init; }
}
