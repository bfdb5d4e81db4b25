namespace ShardConsole.ControlPlane.Core.Planning.Simulation;

/// <summary>A course that the coming hours may take.</summary>
/// <param name="Busiest">CPU of the busiest node in each step of the forecast, ratio of its capacity; NaN where no capacity is limited.</param>
/// <param name="MinutesOver">Minutes in which shards are over the sharding threshold and nodes outside of the comfort zone, added up.</param>
internal sealed record Course(IReadOnlyList<double> Busiest, double MinutesOver);

/// <summary>The coming hours as they are forecast, by what is done about them.</summary>
/// <param name="ForecastAt">When the forecast was made, model time.</param>
/// <param name="Starts">Start of each step of the forecast.</param>
/// <param name="Reacting">Load is answered when it is measured, as without forecasts.</param>
internal sealed record PlanCourses(DateTimeOffset ForecastAt, IReadOnlyList<DateTimeOffset> Starts, Course NoMove, Course Reacting, Course WithPlan);
