namespace ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

/// <summary>Eight hours around a daily peak, with the mishaps that a seed draws. Times are minutes from the start.</summary>
/// <param name="Trough">With <paramref name="Peak"/>, the cluster's millicores.</param>
/// <param name="Noise">The largest relative deviation of five minutes.</param>
/// <param name="Outage">The clients are gone.</param>
/// <param name="Silence">One node's load reports get lost.</param>
/// <param name="Fault">The provisioner fails.</param>
/// <param name="Refusal">An operator rejects or stops every resize.</param>
internal sealed record UntidyDay(
    int Seed, double Trough, double Peak, double Noise, Range? Outage, Range? Silence, Range? Fault, Range? Refusal, double MinConfidence)
{
    public const int Minutes = 480;

    private const int Segments = 64, PeakFrom = 120, PeakLength = 180;

    private static readonly DateTimeOffset Start = new(2026, 3, 4, 8, 0, 0, TimeSpan.Zero);

    internal ScalingSetup Setup
    {
        get
        {
            var weights = new Random(Seed).GetItems([0.3, 0.6, 1, 1.4, 2.5], Segments);
            double[] Spread(double total) => Array.ConvertAll(weights, weight => total * weight / weights.Sum());
            return new(Start, 8, (int)Math.Ceiling(Trough / 600) + (Seed % 3), at => Spread(Total(at))) { Gigabytes = 3 };
        }
    }

    public static UntidyDay Draw(int seed)
    {
        var random = new Random(seed);
        Range? Maybe(int longest) => random.Next(2) == 0 ? null
            : random.Next(Minutes - 150) is var from ? from..(from + random.Next(5, longest)) : null;
        var trough = random.Next(1400, 3200);
        return new(
            seed, trough, trough * random.GetItems([1, 1.3, 2], 1)[0], random.GetItems([0.02, 0.05, 0.1], 1)[0], Maybe(120), Maybe(30),
            Maybe(60), Maybe(60), random.GetItems([0.5, 0.7, 0.85], 1)[0]);
    }

    public static bool Holds(Range? stretch, double minute) => minute >= stretch?.Start.Value && minute < stretch?.End.Value;

    /// <summary>The load without noise and outage.</summary>
    public double Usual(DateTimeOffset at)
    {
        var phase = ((at.TimeOfDay - Start.TimeOfDay).TotalMinutes - PeakFrom) / PeakLength;
        return Trough + (phase is > 0 and < 1 ? (Peak - Trough) * Math.Pow(Math.Sin(phase * Math.PI), 2) : 0);
    }

    private double Total(DateTimeOffset at)
    {
        // Neighbouring seeds of Random begin alike, so the step is scrambled.
        var step = at.ToUnixTimeSeconds() / 300;
        var draw = new Random((int)(step * (step + Seed) % 1_000_003)).NextDouble();
        return Holds(Outage, (at - Start).TotalMinutes) ? 10 : Usual(at) * (1 + (Noise * ((2 * draw) - 1)));
    }
}
