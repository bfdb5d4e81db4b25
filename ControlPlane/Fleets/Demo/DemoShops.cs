namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>
/// The demo's ordinary tenants, one on each segment. A few are large, each has its own busy hours, no two days are alike, and some
/// burst at random. Pure.
/// </summary>
internal sealed class DemoShops
{
    private const double BurstHours = 1.5;
    private const double BurstShare = 0.07;

    private readonly SeededNoise noise;
    private readonly Shop[] shops;

    public DemoShops(int segments, SeededNoise noise)
    {
        this.noise = noise;

        // A power law, whose largest shop has about 3 % of the load.
        var sizes = Enumerable.Range(0, segments).Select(i => 1 / (0.02 + noise.Unit(i, -2))).ToList();
        var sum = sizes.Sum();
        shops = [.. sizes.Select((size, i) => new Shop(size / sum, 24 * noise.Unit(i, -3), Bursts: noise.Unit(i, -4) < 0.06))];
    }

    /// <summary>Each segment's load. They add up to about 1.</summary>
    public double[] Shares(double hours)
    {
        var (day, period) = ((long)Math.Floor(hours / 24), (long)Math.Floor(hours / BurstHours));
        var shares = new double[shops.Length];
        foreach (var (i, shop) in shops.Index())
        {
            var level = 0.4 + (1.2 * double.Lerp(noise.Unit(i + 20_000, day), noise.Unit(i + 20_000, day + 1), (hours / 24) - day));
            var season = 1 + (0.9 * Math.Cos((hours - shop.BusiestHour) / 24 * Math.Tau));
            var isBursting = shop.Bursts && noise.Unit(i + 40_000, period) < 0.06;
            shares[i] = (shop.Size * level * season) + (isBursting ? BurstShare * (0.5 + noise.Unit(i + 60_000, period)) : 0);
        }

        return shares;
    }

    private sealed record Shop(double Size, double BusiestHour, bool Bursts);
}
