using ShardConsole.ControlPlane.Core.Planning.Explaining;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Writes what became of a plan's promise.</summary>
internal static class PromiseText
{
    public static string Title(string plan) => $"Plan {plan[..4]} missed its promise";

    public static string Of(PlanPromise promise) => promise.Verdict switch
    {
        PromiseVerdict.Kept => "The plan kept its promise.",
        PromiseVerdict.Missed => $"{Misses(promise)} {Consequence(promise)}",
        PromiseVerdict.Unknown when promise.Nodes.FirstOrDefault(node => node.IsOverloaded) is { } hot =>
            $"{hot.Name} was overloaded after the plan, at {Words.Percent(hot.Measured)} of its CPU. "
            + "Its demand was higher than the plan allowed for, or other load has come since.",
        PromiseVerdict.Unknown when promise.Nodes.Count > 0 =>
            "A node ended above its promise, and the estimate of its demand is too implausible to say why.",
        PromiseVerdict.Unknown =>
            "The promise could not be checked: nothing moved, the load did not come, another plan followed, or a node was not measured.",
        _ => "The promise is checked once the plan has ended and the load that it was made for is measured.",
    };

    public static string Expected(NodePromise node) => node.IsImplausible ? "unknown" : Show.Percent(node.Expected);

    public static string Result(NodePromise node) => node is { Miss: null, IsOverloaded: true } ? "overloaded" : Of(node.Miss);

    public static string Of(PromiseMiss? miss) => miss switch
    {
        PromiseMiss.NotRelieved => "not relieved",
        PromiseMiss.AbovePromise => "far above its promise",
        _ => "",
    };

    /// <summary>One sentence for each of the first three nodes that missed the promise.</summary>
    public static string Misses(PlanPromise promise) => string.Join(' ', promise.Nodes.Where(n => n.Miss is not null).Take(3).Select(n =>
        $"{n.Name} was {Of(n.Miss)}: "
        + $"measured {Words.Percent(n.Measured)} of its CPU, promised {Words.Percent(n.Promised)} "
        + $"({Words.Percent(n.Expected)} at the measured demand)."));

    private static string Consequence(PlanPromise promise) =>
        promise.HoldsPolicies
            ? "Look for load that belongs to no key, or for requests that cost more than measured. "
                + "No policy approves another plan for such a node until the cause changes or you acknowledge the miss."
        : promise.ClearedBy is { } by ? $"Reviewed by {by}."
        : "The cause has changed since.";
}
