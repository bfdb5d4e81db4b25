namespace ShardConsole.ControlPlane.Sharding.Scaling.Core;

/// <summary>
/// How far the CPU demand has lately exceeded its forecast. A forecast's interval is narrower than that after smooth imported history or
/// under rare bursts, and a scale-in that relied on it would soon be undone.
/// </summary>
/// <param name="Excess">The largest such excess as a ratio of the forecast, less what it has faded since.</param>
/// <param name="Expected">The highest demand of the next half hour, in primaries; null while the load is in doubt.</param>
internal sealed record Surprise(double Excess, double? Expected)
{
    /// <summary>A single spike must not hold twice the servers for hours.</summary>
    private const double MaxExcess = 0.5;

    private static readonly TimeSpan Ahead = TimeSpan.FromMinutes(30), HalfLife = TimeSpan.FromHours(6);

    public static Surprise Of(ResizeFacts facts)
    {
        // The oldest expectation also sees a rise that takes some minutes.
        var before = facts.Fits.FirstOrDefault(fit => fit.At >= facts.Now - Ahead).Surprise?.Expected;
        var seen = before is { } expected ? (facts.Steps[0].Cpu.InPrimaries() / Math.Max(1, expected)) - 1 : 0;
        var faded = facts.Fits is [.., { Surprise: { } last, At: var at }] ? last.Excess * Math.Pow(0.5, (facts.Now - at) / HalfLife) : 0;
        var next = facts.Steps.Where((step, k) => k == 0 || step.Start <= facts.Now + Ahead).Max(step => step.Cpu.InPrimaries());
        return new Surprise(Math.Clamp(Math.Max(seen, faded), 0, MaxExcess), facts.Evidence.IsInDoubt ? null : next);
    }
}
