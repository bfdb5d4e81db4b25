using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>What can make the planner due. The forecast and the settings are compared by identity.</summary>
internal sealed record PlanSignals(
    object? Forecast, SettingsSnapshot Settings, ScoreBoard Scores, IReadOnlyList<Restraint> Restraints, EpisodeLog Episodes);

/// <summary>Decides when the <see cref="ControlStep"/> runs.</summary>
internal static class ControlTrigger
{
    /// <param name="before">The signals at the previous call; null at the first.</param>
    /// <param name="sinceLastRun">Model time; null before the first run.</param>
    public static bool IsDue(PlanSignals? before, PlanSignals now, TimeSpan? sinceLastRun)
    {
        var (scores, values) = (now.Scores, now.Settings.Values);
        var hasNewInput = !ReferenceEquals(now.Forecast, before?.Forecast)
            || (sinceLastRun is not null && !ReferenceEquals(now.Settings, before?.Settings));
        var isCorrected = scores.Outlook.Lowered.Except(before?.Scores.Outlook.Lowered ?? []).Any()
            || now.Episodes.HasNewsSince(before?.Episodes ?? EpisodeLog.Empty);
        var isReleased = before?.Restraints.Except(now.Restraints).Any() == true
            || (before is not null && Keeping(before.Scores).Except(Keeping(scores)).Any());

        // A stated limit reaches the scores only with the next poll, which is after the run for the new settings.
        var hasNewCapacity = before is not null && CapacityChange.Between(before.Scores, scores);

        // People could not follow a plan a minute, so only a policy gets one for an overload that lasts.
        var lasts = scores.IsOverNow && values.AutoApply && values.Policies.Any(policy => policy.Enabled)
            && !(sinceLastRun?.TotalSeconds < now.Settings.Planning.LookSeconds);
        var hasEnded = before is { Scores.IsOverNow: true } && !scores.IsOverNow;
        return hasNewInput || isCorrected || isReleased || hasNewCapacity || lasts || hasEnded;
    }

    private static IEnumerable<NodeId> Keeping(ScoreBoard scores) => scores.Members.Where(m => m.KeepsSlots).Select(m => m.Member.Id);
}
