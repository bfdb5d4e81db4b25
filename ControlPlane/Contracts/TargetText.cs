using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Words what chose the target of a move.</summary>
internal static class TargetText
{
    /// <summary>A sentence with a leading space; empty without a choice.</summary>
    public static string Of(TargetChoice? choice) => choice switch
    {
        TargetChoice.Distance { RoundTripMicros: { } trips } near =>
            $" Chosen over {near.Rival} for its shorter network distance (round trip {trips.Target} µs against {trips.Rival} µs).",
        TargetChoice.Distance near => $" Chosen over {near.Rival} for its shorter network distance.",
        TargetChoice.DiskIo disk => $" Chosen over {disk.Rival} because it has more room for disk I/O.",
        _ => "",
    };
}
