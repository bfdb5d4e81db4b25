using ShardConsole.ControlPlane.Core.Planning.Explaining;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>How long a move is expected to keep its source from answering anyone: once for the fork, once to delete the keys.</summary>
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

    internal double LongestMs => Math.Max(ForkMs, DeleteMs);

    /// <summary>The deletion that one job may add up to. Below the fork's time, smaller jobs would only add forks.</summary>
    internal double JobBudgetMs => Math.Min(Math.Clamp(ForkMs, JobMs, MostUnattendedMs), NodeTimeoutMs / SlowHost);

    internal bool NeedsPerson => LongestMs > MostUnattendedMs;

    internal bool RisksFailover => SlowHost * LongestMs > NodeTimeoutMs;

    /// <summary>The stall and its cause, as a clause.</summary>
    public string Describe() => $"{Server} would stall for about {Words.Milliseconds(LongestMs)} "
        + (ForkMs > DeleteMs ? "to fork" : $"to delete {Words.Keys(Keys)}");

    /// <summary>The refusal and its remedy, without a final period. Null if the move risks no failover.</summary>
    public string? WhyRefused()
    {
        if (!RisksFailover)
        {
            return null;
        }

        var needed = (long)Math.Ceiling(SlowHost * LongestMs / 1000) * 1000;
        return $"{Describe()}, which risks a failover with a cluster-node-timeout of {Words.Milliseconds(NodeTimeoutMs)}. "
            + $"Raise it to at least {needed} ms on every server, or reduce the data first";
    }
}
