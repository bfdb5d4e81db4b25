using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using static ShardConsole.Unit.Manual.Markdown;

namespace ShardConsole.Unit.Manual;

/// <summary>Generates docs/reference/resize-checks.md.</summary>
internal static class ResizeChecksPage
{
    private const string Introduction = """
        These checks decide whether a [resize](../operations/capacity-and-scaling.md#a-resize-is-a-plan) that the load calls for is
        proposed. The first that fails is shown on the Capacity page, and as `noResize`. Like any plan, a proposed resize then needs
        approval, and obeys windows and *Pause rebalancing*.
        """;

    public static string Generate() => new Markdown("Checks of a resize").Add(Introduction)
        .Table(["id", "check", "otherwise"], ResizeChecks.All.Select(c => new[] { Code(c.Id), c.Requirement, TextOf(c.Otherwise) }))
        .ToString();

    private static string TextOf(ResizeEffect effect) => effect switch
    {
        ResizeEffect.NoResize => "no resize",
        ResizeEffect.NoScaleOut => "no scale-out",
        ResizeEffect.NeedsPerson => "only a person can approve the scale-out",
        ResizeEffect.SmallerScaleOut => "the scale-out stops at the maximum",
        ResizeEffect.ScaleInNeedsPerson => "only a person can approve the scale-in",
        ResizeEffect.NoScaleIn => "no scale-in",
        _ => "no scale-in, except to a lowered `maxPrimaries`",
    };
}
