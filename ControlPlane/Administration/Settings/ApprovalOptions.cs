using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Administration.Settings;

/// <summary>When plans are created, and how many are retained.</summary>
internal sealed class ApprovalOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Approval";

    /// <summary>Run the planner after each forecast.</summary>
    public bool PlanAfterForecast { get; set; } = true;

    /// <summary>Plans in a list, newest first.</summary>
    [Range(1, 10_000)]
    public int MaxListed { get; set; } = 200;

    /// <summary>Finished leader balancing plans that are retained. The audit log keeps every transfer.</summary>
    [Range(1, 100)]
    public int KeptSteering { get; set; } = 20;

    /// <summary>How far back the planner considers earlier moves, in model hours.</summary>
    [Range(0.0, 720)]
    public double PastHours { get; set; } = 12;

    /// <summary>Real seconds that a node is down before a plan to replace its replicas is proposed.</summary>
    [Range(1.0, 86_400)]
    public double ReplaceDeadAfterSeconds { get; set; } = 60;
}
