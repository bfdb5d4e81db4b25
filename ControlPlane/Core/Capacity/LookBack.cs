using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Core.Capacity;

/// <summary>
/// Keeps room for the long bursts of a day and of a week ago. The forecast leaves a burst out until it has returned, and a scale-out
/// is too slow to follow that first return.
/// </summary>
/// <param name="Bursts">The cluster's load in each five minutes of a burst.</param>
internal sealed record LookBack(IReadOnlyList<(DateTimeOffset At, double Millicores)> Bursts)
{
    public static readonly LookBack None = new([]);

    private static readonly TimeSpan Day = TimeSpan.FromDays(1), Week = TimeSpan.FromDays(7), Slack = TimeSpan.FromMinutes(15);

    public StepDemand Cover(StepDemand step)
    {
        bool IsNear(DateTimeOffset at) => at >= step.Start - Slack && at < step.End + Slack;
        var load = Bursts.Where(burst => IsNear(burst.At + Day) || IsNear(burst.At + Week)).Select(burst => burst.Millicores)
            .DefaultIfEmpty().Max();
        if (load <= step.Cpu.Total)
        {
            return step;
        }

        // A burst that may not come gets no safety margin, and may exceed the comfort zone.
        var demand = step.Cpu with
        {
            Resource = CapacityLimit.PastBurst,
            Total = load / (1 + PlanLimits.Far),
            OwnMargin = 0,
            SharedMargin = 0,
        };
        return step with { Resources = [.. step.Resources, demand] };
    }
}
