namespace ShardConsole.ControlPlane.Core.Capacity;

/// <summary>A number of primaries, and what decides it.</summary>
internal readonly record struct Need(int Primaries, CapacityLimit LimitedBy);

/// <summary>The demand for every limited resource in one step of the outlook.</summary>
/// <param name="Resources">CPU first.</param>
internal sealed record StepDemand(DateTimeOffset Start, TimeSpan Span, IReadOnlyList<Demand> Resources)
{
    /// <summary>A size is kept until it exceeds its limits by this factor, so that noise resizes nothing.</summary>
    private const double Tolerance = 1.05;

    public DateTimeOffset End => Start + Span;

    public Demand Cpu => Resources[0];

    /// <summary>The same with other traffic and another amount of data.</summary>
    public StepDemand Times(double traffic, double data = 1) =>
        this with { Resources = [.. Resources.Select(demand => demand.Times(demand.Resource == CapacityLimit.Memory ? data : traffic))] };

    /// <summary>The same where slots are placed by load.</summary>
    public StepDemand Placed() => this with { Resources = [.. Resources.Select(demand => demand with { Split = null })] };

    public StepDemand WithCpu(Demand cpu) => this with { Resources = [cpu, .. Resources.Skip(1)] };

    /// <summary>The demand for the scarcest resource.</summary>
    public double InPrimaries() => Resources.Max(demand => demand.InPrimaries());

    public Need Need(int minimum)
    {
        var (primaries, resource) = Resources.Select(demand => (Count: demand.Primaries(), demand.Resource)).MaxBy(need => need.Count);
        return new Need(
            Math.Max(minimum, primaries),
            (Cpu.HasHotSegment || Cpu.HasHiddenHotSpot) && (resource == CapacityLimit.Cpu || primaries <= minimum) ? CapacityLimit.HotSlot
            : primaries < minimum ? CapacityLimit.Minimum : resource);
    }

    /// <summary>Whether a cluster that has this size can keep it.</summary>
    public bool Tolerates(int primaries) => Resources.All(demand => demand.Utilisation(primaries) <= Tolerance);
}
