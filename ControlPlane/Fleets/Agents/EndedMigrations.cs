using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Agents;

/// <summary>A cluster remembers thousands of ended migrations, which change no more: each is fetched once and kept here. Pure.</summary>
internal static class EndedMigrations
{
    /// <summary>Ended ones that are kept: as many as a cluster remembers.</summary>
    public const int Most = 4096;

    /// <summary>Index of the meta group's log up to which all that have ended are known; 0: none.</summary>
    public static ulong KnownUpTo(IReadOnlyList<MigrationStatus> known) =>
        known.Where(m => m.Phase.IsEnded() && m.Log.Length > 0).Select(m => m.Log[^1].RaftIndex).DefaultIfEmpty().Max();

    /// <summary>What is known after an answer that leaves out ended ones which are known already; newest first.</summary>
    public static IReadOnlyList<MigrationStatus> With(IReadOnlyList<MigrationStatus> known, IReadOnlyList<MigrationStatus> answer)
    {
        var told = answer.Select(m => m.Id).ToHashSet();
        var kept = known.Where(m => m.Phase.IsEnded() && !told.Contains(m.Id)).Take(Most);
        var open = known.Where(m => m.Phase.TakesPlace()).DistinctBy(m => m.Id).ToDictionary(m => m.Id);
        return [.. answer.Select(m => WithProgress(m, open.GetValueOrDefault(m.Id))).Concat(kept).OrderByDescending(m => m.Id)];
    }

    // Only a leader knows a copy's progress. Without one, the last figures stay.
    private static MigrationStatus WithProgress(MigrationStatus now, MigrationStatus? before) =>
        before is null || now.TotalBytes > 0 || !now.Phase.CanPause() ? now : now with
        {
            CopiedKeys = before.CopiedKeys,
            CopiedBytes = before.CopiedBytes,
            TotalKeys = before.TotalKeys,
            TotalBytes = before.TotalBytes,
        };
}
