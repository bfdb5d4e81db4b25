namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Why a stretch of history is listed.</summary>
internal enum UnusualReason
{
    /// <summary>Far more load than on comparable days.</summary>
    Burst,

    /// <summary>Far less load than on comparable days.</summary>
    Dip,

    /// <summary>No measurement for an hour or more.</summary>
    Missing,

    /// <summary>A calendar entry sets it aside.</summary>
    Marked,

    /// <summary>A calendar entry declares it part of the pattern.</summary>
    Kept,
}

/// <summary>A stretch of history that is set aside, or that an operator has kept.</summary>
/// <param name="Ratio">For a burst or a dip, its load over that of comparable days; null if unknown.</param>
/// <param name="EventId">The calendar entry that marks or keeps it.</param>
/// <param name="EventName">The name of that entry.</param>
internal sealed record UnusualView(
    DateTimeOffset From, DateTimeOffset To, UnusualReason Reason, double? Ratio = null, long? EventId = null, string? EventName = null);

internal interface IUnusualQueries
{
    /// <summary>The stretches in the CPU load of some segments together, the newest first.</summary>
    /// <param name="segments">Null: all.</param>
    Task<IReadOnlyList<UnusualView>> ListAsync(IReadOnlyList<int>? segments, CancellationToken cancellation);
}
