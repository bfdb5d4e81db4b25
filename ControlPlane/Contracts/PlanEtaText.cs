namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The sentences about a plan's timing that replies, alerts and pages share.</summary>
internal static class PlanEtaText
{
    /// <summary>Null unless the plan is late.</summary>
    /// <param name="when">Writes a time.</param>
    public static string? Late(PlanEta eta, DateTimeOffset now, Func<DateTimeOffset, string> when)
    {
        if (eta.LateFor is not { } overload)
        {
            return null;
        }

        var due = overload > now ? $"The overload is predicted for {when(overload)}" : "The overload has begun";
        return eta switch
        {
            { End: { } end } => $"{due}, but the plan will not have run until {when(end)}.",
            { Start: { } start } => $"{due}, but the plan does not start until {when(start)}.",
            _ => $"{due}, and the plan is on hold.",
        };
    }

    /// <summary>Null unless something delays the start.</summary>
    public static string? Delay(PlanEta eta) => eta.Obstacle is { } obstacle ? $"It has to wait: {obstacle.TrimEnd('.')}." : null;
}
