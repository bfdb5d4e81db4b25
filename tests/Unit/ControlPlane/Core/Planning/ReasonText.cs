namespace ShardConsole.Unit.ControlPlane.Core.Planning;

internal static class ReasonText
{
    /// <summary>Whether a reason contains all these names and figures, whatever its wording.</summary>
    public static bool Names(this string reason, params string[] values) =>
        values.All(value => reason.Contains(value, StringComparison.Ordinal));
}
