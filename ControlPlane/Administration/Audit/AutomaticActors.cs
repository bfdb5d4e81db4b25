namespace ShardConsole.ControlPlane.Administration.Audit;

/// <summary>Actors in the audit log that are not users. Their names are reserved, so that no user can hide behind one.</summary>
internal static class AutomaticActors
{
    /// <summary>Precedes the name of a policy.</summary>
    public const string PolicyPrefix = "policy ";

    /// <summary>"system" is not among them: it records what an administrator does on the command line.</summary>
    public static readonly IReadOnlyList<string> Names = ["planner", "rollout", "precondition check", "another tool"];
}
