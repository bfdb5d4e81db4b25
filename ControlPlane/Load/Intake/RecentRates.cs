using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>
/// How moves and clients did in the last minutes. Kept here and not by a page, so that whoever is called to a running plan sees how it has gone until then.
/// Safe for concurrent use; only the cluster's watch adds to it.
/// </summary>
internal sealed class RecentRates
{
    /// <summary>Moments that are kept: ten minutes, one every two seconds.</summary>
    public const int Most = 300;

    private volatile IReadOnlyList<MoveRate> kept = [];

    /// <summary>The oldest first.</summary>
    public IReadOnlyList<MoveRate> All => kept;

    /// <summary>Adds the newest; one that is not newer than the last is left out.</summary>
    public void Add(MoveRate rate)
    {
        if (kept.Count == 0 || rate.At > kept[^1].At)
        {
            kept = [.. kept.Skip(Math.Max(0, kept.Count + 1 - Most)), rate];
        }
    }
}
