using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;

/// <summary>A plan as it was last listed, and the operator's own record of it.</summary>
internal sealed class KnownPlan(PlanSummary summary)
{
    public PlanSummary Summary { get; set; } = summary;

    public string Id => Summary.Id;

    public string Name => $"plan {Id[..4]} ({Summary.Purpose})";

    public string Status => $"{Name} is {Summary.State}, and its wait is {(Summary.Wait is { } w ? $"{w.Kind}: {w.Detail}" : "null")}";

    public bool IsOpen => Summary.State is PlanState.Proposed || IsGoing;

    public bool IsGoing => Summary.State is PlanState.Approved or PlanState.Scheduled or PlanState.Running;

    public bool IsScaleIn => Summary.Resize?.Change < 0;

    /// <summary>The segments whose migration the operator has paused.</summary>
    public HashSet<int> PausedSegments { get; } = [];

    /// <summary>The segments whose migration the operator has cancelled.</summary>
    public HashSet<int> CancelledSegments { get; } = [];

    /// <summary>It was going at some time since the end of the previous poll.</summary>
    public bool WasGoing { get; set; }

    /// <summary>Null if it has none, or has been stopped, rejected or unscheduled.</summary>
    public Approval? Approval { get; set; }

    /// <summary>The rules at the time of a person's approval.</summary>
    public Rules? ApprovedUnder { get; set; }

    /// <summary>The operator has stopped or rejected it.</summary>
    public bool IsWithdrawn { get; set; }

    /// <summary>Those who have created, requested or approved it.</summary>
    public HashSet<string> People { get; } = [];

    /// <summary>It was made and approved in one go on a calm cluster, and nothing else has happened since.</summary>
    public bool IsUndisturbed { get; set; }

    /// <summary>The polls in a row in which nothing held it, nothing moved, and it gave no reason.</summary>
    public int SilentPolls { get; set; }
}
