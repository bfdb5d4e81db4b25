namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>Which loads a plan was made for. Whoever judges it later has to take the same.</summary>
/// <param name="Ahead">How far ahead it prevents harm: what comes later is for later plans.</param>
/// <param name="IsMeasured">It answers load that was measured, whatever the forecast says.</param>
internal readonly record struct PlanBasis(TimeSpan Ahead, bool IsMeasured)
{
    /// <summary>The forecast of the next hours.</summary>
    public static readonly PlanBasis Forecast = new(Planner.Near, false);

    /// <inheritdoc cref="PlanningInput.IsUrgent"/>
    public bool IsUrgent { get; init; }

    /// <summary>A person asked for it, so it takes measured load to last.</summary>
    public bool IsRequested { get; init; }

    /// <summary>It leaves overload after <see cref="Ahead"/> to a later plan.</summary>
    public bool IsNear { get; init; }

    /// <summary>It empties the primaries of a scale-in, whatever their load is.</summary>
    public bool IsDrain { get; init; }
}
