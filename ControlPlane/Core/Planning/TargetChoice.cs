namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>Why a move does not go to another shard that is at least as good by load.</summary>
internal abstract record TargetChoice
{
    /// <summary>The other shard is farther from the source. Round trips are null unless both were measured.</summary>
    /// <param name="Rival">The other shard's leader.</param>
    internal sealed record Distance(string Rival, (int Target, int Rival)? RoundTripMicros) : TargetChoice;

    /// <summary>The other shard has less room for disk I/O.</summary>
    /// <param name="Rival">Its leader.</param>
    internal sealed record DiskIo(string Rival) : TargetChoice;
}
