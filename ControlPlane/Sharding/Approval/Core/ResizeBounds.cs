using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>The preconditions of a resize.</summary>
internal static class ResizeBounds
{
    /// <summary>Why a resize that has not started no longer holds; null if it does.</summary>
    public static string? WhyStale(PlanResize resize, int present, SettingsValues settings) => present != resize.From
        ? $"the cluster's size is {present}, and the plan was made for {resize.From}" : WhyOutside(resize, settings);

    /// <summary>Why the settings forbid a resize; null if they allow it.</summary>
    public static string? WhyOutside(PlanResize resize, SettingsValues settings) =>
        resize.Change > 0 ? (resize.To > settings.MaxPrimaries ? $"the maximum size is {settings.MaxPrimaries}" : null)
        : !settings.ScaleIn ? "scale-in is off"
        : resize.To < settings.MinPrimaries ? $"the minimum size is {settings.MinPrimaries}" : null;
}
