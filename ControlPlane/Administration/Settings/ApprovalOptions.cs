namespace ShardConsole.ControlPlane.Administration.Settings;

/// <summary>When plans are created, and how many are retained.</summary>
internal sealed class ApprovalOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Approval";

    /// <summary>Run the planner after each forecast.</summary>
    public bool PlanAfterForecast { get; set; } = true;

    /// <summary>Plans in a list, newest first, 1..10000.</summary>
    public int MaxListed { get; set; } = 200;

    /// <summary>Has no effect. It is accepted for existing configurations, 1..10000.</summary>
    public int KeptNothingToDo { get; set; } = 50;

    /// <summary>Finished leader balancing plans that are retained, 1..100. The audit log keeps every transfer.</summary>
    public int KeptSteering { get; set; } = 20;

    /// <summary>How far back the planner considers earlier moves, in model hours.</summary>
    public double PastHours { get; set; } = 12;

    /// <summary>Real seconds that a node is down before a plan to replace its replicas is proposed, 1..86400.</summary>
    public double ReplaceDeadAfterSeconds { get; set; } = 60;

    /// <summary>All that is wrong with these options, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        if (MaxListed is < 1 or > 10_000)
        {
            yield return $"Approval:MaxListed {MaxListed} is outside 1..10000.";
        }

        if (KeptNothingToDo is < 1 or > 10_000)
        {
            yield return $"Approval:KeptNothingToDo {KeptNothingToDo} is outside 1..10000.";
        }

        if (KeptSteering is < 1 or > 100)
        {
            yield return $"Approval:KeptSteering {KeptSteering} is outside 1..100.";
        }

        if (ReplaceDeadAfterSeconds is not (>= 1 and <= 86_400))
        {
            yield return $"Approval:ReplaceDeadAfterSeconds {ReplaceDeadAfterSeconds} is outside 1..86400.";
        }

        if (PastHours is not (>= 0 and <= 720))
        {
            yield return $"Approval:PastHours {PastHours} is outside 0..720.";
        }
    }
}
