using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

/// <summary>Decides whether a running job could lose data, and has to be cancelled before it hands over.</summary>
internal static class JobGuard
{
    /// <summary>What a source runs that would be lost without a hold, or even with one; null if it runs nothing of the kind.</summary>
    public static string? Exposure(ServerInfo source, NodeSetup setup)
    {
        if (source.HasRun("msetex") && EngineDefects.UnroutedMsetex.Affects(source))
        {
            return $"runs MSETEX, and {source.Version} {EngineDefects.UnroutedMsetex.Effect}";
        }

        return EngineDefects.WhyHold(source, setup);
    }

    /// <summary>The commands of the job that its target has rejected; 0 if that is unknown.</summary>
    public static long Rejections(SlotJob job, ServerInfo? target) =>
        target is null ? 0 : job.TargetBefore?.Until(KeyActivity.Of(target))?.Rejected ?? 0;

    /// <summary>Null if the job may go on. Each INFO is null if that server has not answered.</summary>
    public static JobStop? WhyStop(SlotJob job, ServerInfo? source, NodeSetup? sourceSetup, ServerInfo? target)
    {
        // Other versions fail the job by themselves, and say why.
        if (Rejections(job, target) is > 0 and var rejected && EngineDefects.RejectedWrites.Affects(target!))
        {
            return new JobStop($"The target rejected {rejected} of the job's commands. Its log says why.", IsFailure: true);
        }

        if (job.Hold is null && source is not null && sourceSetup is not null && Exposure(source, sourceSetup) is { } cause)
        {
            return new JobStop($"The source now {cause}.", IsFailure: true);
        }

        return null;
    }
}
