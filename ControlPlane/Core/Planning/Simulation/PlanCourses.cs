namespace ShardConsole.ControlPlane.Core.Planning.Simulation;

/// <summary>A load projection.</summary>
/// <param name="Busiest">Mean CPU utilisation of the busiest node per forecast step, as a ratio; NaN if no node has a CPU limit.</param>
/// <param name="MinutesOver">The minutes in which any shard or node exceeds its limit.</param>
internal sealed record Course(IReadOnlyList<double> Busiest, double MinutesOver);

/// <summary>Load projections for the coming hours, one per strategy.</summary>
/// <param name="ForecastAt">When the forecast was made, model time.</param>
/// <param name="Starts">Start of each step of the forecast.</param>
/// <param name="Reacting">The projection with reactive planning, which moves data only after an overload is measured.</param>
internal sealed record PlanCourses(DateTimeOffset ForecastAt, IReadOnlyList<DateTimeOffset> Starts, Course NoMove, Course Reacting, Course WithPlan);
