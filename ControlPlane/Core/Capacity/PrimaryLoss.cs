using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Capacity;

/// <summary>What the loss of a primary leads to, in ascending severity.</summary>
internal enum LossOutcome
{
    Survives,

    /// <summary>A node that takes over needs more CPU than it has.</summary>
    Saturates,

    /// <summary>No replica can take over, or too few remain to elect one.</summary>
    Unavailable,
}

/// <summary>The worst loss of one primary within the outlook, at today's size and placement.</summary>
/// <param name="Primary">The name of the primary whose loss is worst.</param>
/// <param name="Utilisation">The CPU peak of its busiest successor, as a ratio of its capacity; NaN if there is none.</param>
/// <param name="At">The time of that peak.</param>
internal sealed record PrimaryLoss(LossOutcome Outcome, string Primary, double Utilisation, DateTimeOffset At)
{
    /// <summary>Null if no primary owns a segment.</summary>
    /// <param name="traffic">A factor on the load of each step.</param>
    public static PrimaryLoss? Worst(ScoreBoard board, Func<int, double> traffic) =>
        DomainLoss.Worst(board, traffic, member => member.TakesLoad ? member.Member.Name : "") is { } loss
            ? new PrimaryLoss(loss.Outcome, loss.Name, loss.Utilisation, loss.At) : null;
}
