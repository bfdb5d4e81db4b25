namespace ShardConsole.Bench;

/// <summary>Generated load in 5-minute steps, with and without a cycle. NaN is a gap.</summary>
internal static class CycleSeries
{
    public const int Day = 288;

    public static readonly double[] PeriodMinutes = [15, 47, 60, 100, 222, 300, 360, 1020, 1860, 2880, 3600];

    /// <summary>A job of five minutes, a batch run of a fifth of the period, and a sine wave.</summary>
    public static readonly string[] Shapes = ["job", "batch", "wave"];

    /// <summary>What comes on top of the cycle and 5 % noise.</summary>
    public static readonly string[] Conditions = ["plain", "noisy", "daily", "scaled", "drift", "wander", "varying", "gaps", "new"];

    public static readonly string[] Acyclic = ["noise", "walk", "red", "daily", "office", "weekly", "thin", "bursts", "shifts"];

    /// <summary>Load with a cycle.</summary>
    /// <param name="period">In steps.</param>
    /// <param name="begin">The step at which the cycle begins.</param>
    public static float[] WithCycle(Random random, int length, double period, string shape, string condition, int begin)
    {
        const int Parts = 10;
        var (values, phase, morning) = (new float[length], random.Next((int)period) / period, random.NextDouble());
        var (width, level, size, pace) = (shape == "job" ? 1 / period : Math.Max(0.2, 1 / period), 1.0, 1.0, 1.0);
        for (var t = 0; t < length; t++)
        {
            var cycle = 0.0;
            for (var part = 0; part < Parts; part++)
            {
                var within = (phase + (0.5 / Parts / period)) % 1;
                cycle += (shape == "wave" ? 75 * (1 - Math.Cos(2 * Math.PI * within)) : within < width ? 400 : 0) * size / Parts;
                phase += pace / period / Parts;
                if ((phase + (0.5 / Parts / period)) % 1 < within)
                {
                    size = condition == "varying" ? Math.Exp(0.2 * Normal(random)) : 1;
                    pace = condition == "wander" ? 1 + (0.005 * Normal(random)) : 1;
                }
            }

            level *= condition == "drift" ? Math.Exp(0.0002 + (0.004 * Normal(random))) : 1;
            var season = condition is "daily" or "scaled" or "new" ? 1 + (0.6 * Math.Sin(2 * Math.PI * (morning + ((double)t / Day)))) : 1;
            var load = (100 * level * season) + (t < begin ? 0 : cycle * (condition == "scaled" ? season : 1));
            var isGap = condition == "gaps" && t > 0 && (random.Next(20) == 0 || t % 1000 >= 950);
            values[t] = isGap ? float.NaN : (float)Math.Max(0, load * (1 + ((condition == "noisy" ? 0.2 : 0.05) * Normal(random))));
        }

        return values;
    }

    /// <summary>Load without any cycle but the day and the week.</summary>
    public static float[] WithoutCycle(Random random, int length, string kind)
    {
        var (values, first, state, left) = (new float[length], random.Next(7 * Day), 0.0, 0);
        var (second, third, rarity) = (random.NextDouble(), random.NextDouble(), 8 << random.Next(5));
        for (var t = 0; t < length; t++)
        {
            var (time, isWeekend) = ((double)(first + t) / Day % 1, (first + t) / Day % 7 >= 5);
            var season = 1 + (0.5 * Wave(time)) + (0.2 * Wave((2 * time) + second)) + (0.1 * Wave((3 * time) + third));
            left = left > 0 ? left - 1 : random.Next(4 * rarity) == 0 ? 1 + random.Next(12) : 0;
            state = kind switch
            {
                "walk" => state + (0.03 * Normal(random)),
                "red" => (0.9 * state) + (0.1 * Normal(random)),
                _ => random.Next(4 * rarity) == 0 ? 0.5 * Normal(random) : state,
            };
            var load = kind switch
            {
                "noise" => 1,
                "daily" => season,
                "office" => time is > 0.35 and < 0.75 && !isWeekend ? 3 : time is > 0.1 and < 0.11 ? 5 : 1,
                "weekly" => season * (isWeekend ? 0.4 : 1),
                "thin" => random.Next(rarity) == 0 ? 1 : 0,
                "bursts" => left > 0 ? 4 : 1,
                _ => Math.Exp(state),
            };
            values[t] = (float)Math.Max(0, 100 * load * (1 + (0.05 * Normal(random))));
        }

        return values;
    }

    private static double Wave(double turns) => Math.Sin(2 * Math.PI * turns);

    private static double Normal(Random random) => Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Wave(random.NextDouble());
}
