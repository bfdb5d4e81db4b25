using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>
/// What a policy approves of a plan, which nobody looks at before it is carried out. What it begins later rests on a forecast that is replaced many times until then, so that is left to newer
/// plans: a need that was seen early costs nothing before it has come near.
/// </summary>
/// <param name="Moves">Moves that begin while the newest forecast is in use, in the order of the plan; all of a plan on measured load.</param>
/// <param name="Transfers">Transfers of leadership of which the same holds.</param>
internal sealed record DuePart(IReadOnlyList<Move> Moves, IReadOnlyList<LeaderTransfer> Transfers)
{
    /// <summary>Moves and transfers.</summary>
    public int Count => Moves.Count + Transfers.Count;

    /// <summary>The part of a plan.</summary>
    /// <param name="forecastLasts">How long a forecast is used.</param>
    public static DuePart Of(Plan plan, DateTimeOffset now, TimeSpan forecastLasts) =>
        new([.. plan.Moves.Where(m => m.StartAt is null || m.StartAt <= now + forecastLasts)], [.. plan.Transfers.Where(t => t.StartAt is null || t.StartAt <= now + forecastLasts)]);
}
