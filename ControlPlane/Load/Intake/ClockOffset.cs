namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>
/// How wrong a node's clock is. Its buckets are told by that clock; were they taken at its word, the load of a node that is ten minutes behind would always come when its time has been learnt
/// as a gap already, and that of a node ahead would be refused.
/// </summary>
internal static class ClockOffset
{
    /// <summary>What a report may take to arrive, milliseconds: less is no matter for buckets of minutes.</summary>
    private const long Tolerance = 30_000;

    /// <summary>Milliseconds to be added to the node's times: as before while that is about right, in whole seconds so that buckets go on where they ended.</summary>
    /// <param name="before">What was found by the last report; 0: none.</param>
    /// <param name="sent">What the node's clock said when it sent the report; 0: not told.</param>
    /// <param name="now">What it is.</param>
    public static long Of(long before, long sent, long now)
    {
        if (sent <= 0)
        {
            return 0;
        }

        var lacks = now - sent;
        return Math.Abs(lacks) < Tolerance ? 0 : Math.Abs(lacks - before) < Tolerance ? before : (long)Math.Round(lacks / 1000.0) * 1000;
    }
}
