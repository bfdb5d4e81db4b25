namespace ShardConsole.ControlPlane.Contracts;

internal enum SimulationState
{
    Done,
    Running,

    /// <summary>There is less than a day.</summary>
    TooLittleHistory,

    /// <summary>The load of slots is a guess, so plans cannot be simulated.</summary>
    NoSlotStatistics,
}

/// <summary>What plans and capacity advice would have brought on the load of up to seven days. It is a simulation.</summary>
/// <param name="Hours">The hours that were replayed.</param>
/// <param name="OverloadMinutes">The minutes above the comfort zone without moves, summed over the servers; null unless it is done.</param>
/// <param name="PreventedMinutes">How many fewer there are if every plan runs. It is negative if there are more.</param>
/// <param name="Savings">As in the capacity report; null if unknown.</param>
internal sealed record SimulatedWeek(
    SimulationState State, int Hours, double? OverloadMinutes, double? PreventedMinutes, CapacitySavings? Savings)
{
    internal string Plans => (State, Math.Round(OverloadMinutes ?? 0), Math.Round(PreventedMinutes ?? 0)) switch
    {
        (SimulationState.TooLittleHistory, _, _) => "This needs a day of history.",
        (SimulationState.NoSlotStatistics, _, _) => "Plans cannot be simulated without slot statistics.",
        (SimulationState.Running, _, _) => "The last week is being replayed.",
        (_, 0, _) => $"No server was overloaded in the last {Days}, so plans would have prevented nothing.",
        (_, var all, <= 0) => $"Plans would have prevented none of {Show.Of((long)all, "minute")} of overload in the last {Days}.",
        var (_, all, prevented) =>
            $"Plans would have prevented {Show.Count((long)prevented)} of {Show.Of((long)all, "minute")} of overload in the last {Days}.",
    };

    internal string? Advice => Savings is not { } saved ? null
        : saved.ServerHours < 0.5 ? "The capacity advice would have saved nothing."
        : $"The capacity advice would have saved {Show.Of((long)Math.Round(saved.ServerHours), "server-hour")}, "
            + $"against {saved.FixedPrimaries} fixed primaries.";

    private string Days => Show.Of((Hours + 12) / 24, "day");
}
