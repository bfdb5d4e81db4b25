using ShardConsole.ControlPlane.Core.Planning.Explaining;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>
/// How long a move is expected to keep its source's clients waiting: all of them for the fork and again to delete the keys, and those
/// that write for the whole job if its writes are held.
/// </summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Server">The source's name.</param>
/// <param name="NodeTimeoutMs">After this much silence the cluster fails the source over.</param>
internal sealed record MoveStall(string Server, long Keys, double ForkMs, double DeleteMs, double NodeTimeoutMs)
{
    /// <summary>A longer stall needs a person's approval.</summary>
    public const double MostUnattendedMs = 1000;

    /// <summary>Jobs are spaced so that a source stalls for at most this share of the time.</summary>
    public const double MostShareOfTime = 0.1;

    /// <summary>A busy host can be this much slower than expected.</summary>
    public const double SlowHost = 4;

    private const double JobMs = 120;

    /// <summary>No approval covers a longer hold.</summary>
    private const double MostHoldMs = 10_000;

    /// <summary>Valkey begins a job's copy at its next tick, of which it has ten a second.</summary>
    private const double HoldSetupMs = 80;

    /// <summary>The time of the copy if the source's writes are held during it; otherwise null.</summary>
    public double? CopyMs { get; init; }

    /// <summary>The part that grows with a job.</summary>
    internal double SizeMs => DeleteMs + (CopyMs ?? 0);

    /// <summary>0 if the writes are not held.</summary>
    internal double HoldMs => CopyMs is null ? 0 : TotalMs;

    /// <summary>All the waiting that one job causes.</summary>
    internal double TotalMs => ForkMs + SizeMs + (CopyMs is null ? 0 : HoldSetupMs);

    internal double LongestMs => Math.Max(SilenceMs, HoldMs);

    /// <summary>The <see cref="SizeMs"/> that one job may add up to. Below the fork's time, smaller jobs only add forks.</summary>
    internal double JobBudgetMs => Math.Min(Math.Clamp(ForkMs, JobMs, MostUnattendedMs), NodeTimeoutMs / SlowHost);

    internal bool NeedsPerson => LongestMs > MostUnattendedMs;

    internal bool RisksFailover => SlowHost * SilenceMs > NodeTimeoutMs;

    internal bool IsRefused => RisksFailover || HoldMs > MostHoldMs;

    /// <summary>A server whose writes are held still answers the other servers.</summary>
    private double SilenceMs => Math.Max(ForkMs, DeleteMs);

    /// <summary>The stall of a job that also has another move of the same source.</summary>
    public MoveStall With(MoveStall other) =>
        this with { Keys = Keys + other.Keys, DeleteMs = DeleteMs + other.DeleteMs, CopyMs = CopyMs + other.CopyMs };

    /// <summary>The stall and its cause, as a clause.</summary>
    public string Describe() => CopyMs is null
        ? DescribeSilence() : $"{Server} would hold its writes for about {Words.Milliseconds(HoldMs)} to move {Words.Keys(Keys)}";

    /// <summary>The refusal and its remedy, without a final period. Null if the stall is allowed.</summary>
    public string? WhyRefused()
    {
        if (!IsRefused)
        {
            return null;
        }

        if (!RisksFailover)
        {
            return $"{Describe()}, and the limit is {Words.Milliseconds(MostHoldMs)}. Reduce the data first, or remove the reason for the "
                + "hold, which the doctor names";
        }

        var needed = (long)Math.Ceiling(SlowHost * SilenceMs / 1000) * 1000;
        return $"{DescribeSilence()}, which risks a failover with a cluster-node-timeout of {Words.Milliseconds(NodeTimeoutMs)}. "
            + $"Raise it to at least {needed} ms on every server, or reduce the data first";
    }

    private string DescribeSilence() => $"{Server} would stall for about {Words.Milliseconds(SilenceMs)} "
        + (ForkMs > DeleteMs ? "to fork" : $"to delete {Words.Keys(Keys)}");
}
