namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Values of a plan's kind. Persisted with the plan: never rename one.</summary>
internal static class PlanKinds
{
    /// <summary>The plan fills or empties a member.</summary>
    public const string Membership = "membership";
}
