namespace ShardConsole.ControlPlane.Core.Capacity;

/// <summary>
/// How a demand falls on primaries that get equal numbers of slots, whatever their load. Tenants hash to slots, so each large one lands
/// on a primary at random.
/// </summary>
/// <param name="Ceiling">What the busiest primary may carry, as a multiple of a primary's room.</param>
/// <param name="Floor">The median segment's share of the demand. That much of every segment spreads evenly.</param>
internal sealed record EvenSplit(double Ceiling, double Floor)
{
    /// <summary>The most segments that are placed one by one.</summary>
    public const int MaxSegments = 512;

    private const int Trials = 200;

    /// <summary>The share of all splits in which the busiest primary has to fit.</summary>
    private const double Likely = 0.8;

    /// <summary>One fixed sample of places in the keyspace, so that the same demand always gets the same answer.</summary>
    private static readonly float[] Places = Sample(new Random(1));

    /// <summary>The present split, where it is one by count. It is known, so it overrules the trials.</summary>
    public (int Primaries, double BusiestShare)? Present { get; init; }

    /// <summary>The load that the busiest primary is likely not to exceed.</summary>
    /// <param name="large">What the large segments have above the floor, descending.</param>
    public static double Busiest(double[] large, double total, int primaries)
    {
        var (loads, busiest) = (new double[primaries], new double[large.Length == 0 ? 1 : Trials]);
        for (var trial = 0; trial < busiest.Length; trial++)
        {
            Array.Clear(loads);
            var places = Places.AsSpan(trial * MaxSegments, large.Length);
            var most = 0.0;
            for (var i = 0; i < places.Length; i++)
            {
                most = double.MaxNative(most, loads[double.ConvertToIntegerNative<int>(places[i] * (double)primaries)] += large[i]);
            }

            busiest[trial] = most;
        }

        Array.Sort(busiest);
        return busiest[(int)(Likely * busiest.Length)] + ((total - large.Sum()) / primaries);
    }

    private static float[] Sample(Random random) => [.. Enumerable.Range(0, Trials * MaxSegments).Select(_ => random.NextSingle())];
}
