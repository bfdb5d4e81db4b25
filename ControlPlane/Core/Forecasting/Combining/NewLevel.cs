using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Combining;

/// <summary>
/// A level that a series has held of late and that its days and weeks do not explain. What has lasted for a while is taken to last about as long again: forecasts so far ahead lie on it,
/// farther ones go back to what the experts say, and the band between holds both. So half an hour is no reason to expect another tomorrow, and half a day is one. How long such levels of
/// the same series lasted before counts for more than that.
/// </summary>
/// <param name="Ratio">Load over what was usual at its time; 1: there is no new level.</param>
/// <param name="Steps">How long it has lasted.</param>
/// <param name="Past">Earlier ones; null where there is no new level.</param>
internal readonly record struct NewLevel(double Ratio, int Steps, PastLevels? Past)
{
    /// <summary>One in so many steps of a level may lie where it was usual.</summary>
    public const int Missed = 8;

    /// <summary>Times its <see cref="UsualLoad.OrdinaryError"/> that a load lies off what is usual: such a thing the experts have hardly seen, and take for a peak.</summary>
    private const double Unusual = 5.6;

    /// <summary>The same of what has lasted for half as long again as a level must.</summary>
    private const double UnusualForLonger = 4.2;

    /// <summary>How many times as long as it has lasted a level lasts yet, in the median, where the series has had none before.</summary>
    private const double LastsAgain = 2;

    /// <summary>Quantiles over which a forecast passes from the one level to the other.</summary>
    private const double Passage = 0.2;

    /// <summary>How much wider the band about a new level is than about the old one, in proportion to the load.</summary>
    private const double Wider = 1.3;

    /// <summary>Largest ratio by which the usual load is scaled beyond the series' record. An idle series has any ratio.</summary>
    private const double MaxRatio = 10;

    /// <summary>Days of history from which on one can tell.</summary>
    private const int FewDays = 3;

    /// <summary>Part of the offset of the logarithm that a load is taken to have beside its own when levels are compared: enough that nothing is divided by 0.</summary>
    private const double Beside = 0.1;

    /// <summary>Parts of the last hour that must all tell of it; the least of them counts, so that what is rising or falling yet is not taken for a level.</summary>
    private const int Parts = 3;

    /// <summary>That of a series, seen from its newest value.</summary>
    public static NewLevel Of(Workspace work, SeriesState state)
    {
        var (none, d, newest) = (new NewLevel(1, 0, null), state.Cadence.Day, state.Length - 1);
        if (state.Length < FewDays * d)
        {
            return none;
        }

        var (error, few, side) = (UsualLoad.OrdinaryError(work, state), LeastSteps(state.Cadence), Math.Sign(UsualLoad.Off(work, state, newest, newest - 1)));
        if (!(error > 0))
        {
            return none;
        }

        foreach (var (least, needed) in (ReadOnlySpan<(double, int)>)[(Unusual * error, few), (UnusualForLonger * error, few + (few / 2))])
        {
            if (Lasted(work, state, side, least) is var steps && steps >= needed)
            {
                return new NewLevel(RatioOf(work, state, side, Math.Min(steps, Math.Max(2 * Parts, d / 24))), steps, new PastLevels(work, state, FewDays * d, newest + 1 - steps, side, least));
            }
        }

        return none;
    }

    /// <summary>Steps from which on it is a level: half an hour.</summary>
    public static int LeastSteps(Cadence cadence) => Math.Max(2 * Parts, cadence.Day / 48);

    /// <summary>Moves a forecast from the newest value on to the level, as far as it can be expected to last.</summary>
    public void Bend(Workspace work, SeriesState state, ForecastPath path)
    {
        for (var h = 1; Steps > 0 && h <= path.Horizon; h++)
        {
            var (low, high) = UsualLoad.At(work, state, state.Length - 1 + h, state.Length - 1 - Steps);
            var level = Math.Max(0, (Ratio * ((Ratio > 1 ? high : low) + (Beside * state.Offset))) - (Beside * state.Offset));
            level = Math.Min(level, Math.Max(state.Largest, MaxRatio * high));
            var old = path.Quantile(h, ForecastPath.Median);

            // The regressions learn a new level by themselves, the near horizons first.
            var (hour, d) = (state.Cadence.Day / 24.0, state.Cadence.Day);
            var unlearnt = Math.Clamp((h - ((Steps - (d / 8.0)) / 2)) / hour, 0, 1);
            if (unlearnt > 0 && (level - old) * (Ratio - 1) > 0)
            {
                Bend(state, path, h, level, old, unlearnt);
            }
        }
    }

    private void Bend(SeriesState state, ForecastPath path, int h, double level, double old, double unlearnt)
    {
        var guess = 1 / (1 + (h / (LastsAgain * Steps)));
        var stays = Past?.Stays(Steps, h, guess) ?? guess;
        var wider = Wider * Math.Sqrt((level + state.Offset) / (old + state.Offset) * Math.Max(1, Ratio));
        var rises = Ratio > 1;

        // After idleness that factor is in the hundreds: widen the deviation to the level itself at most.
        wider = path.Sd[h - 1] > 0 ? Math.Min(wider, Math.Max(Wider, level / path.Sd[h - 1])) : wider;

        // The farther a quantile lies towards the new level, the longer it stays there; none does where the level has always gone by then.
        var passage = Math.Min(Passage, 2 * stays);
        double Move(double quantile, double value)
        {
            var share = unlearnt * Math.Clamp((((rises ? quantile : 1 - quantile) - (1 - stays)) / passage) + 0.5, 0, 1);
            return Math.Max(0, ((1 - share) * value) + (share * (level + (wider * (value - old)))));
        }

        var (apart, sd) = (level - path.Mean[h - 1], path.Sd[h - 1]);
        path.Point[h - 1] = Move(0.5, path.Point[h - 1]);
        path.Mean[h - 1] += unlearnt * stays * apart;
        path.Sd[h - 1] = Math.Sqrt((sd * sd * (1 + (unlearnt * stays * ((wider * wider) - 1)))) + (unlearnt * stays * (1 - stays) * apart * apart));
        double previous = 0;
        for (var q = 0; q < ForecastPath.Levels.Length; q++)
        {
            previous = Math.Max(previous, Move(ForecastPath.Levels[q], path.Quantile(h, q)));
            path.Set(h, q, previous);
        }
    }

    // How many of the newest steps lay so far off to one side.
    private static int Lasted(Workspace work, SeriesState state, int side, double least)
    {
        var (steps, missed, newest) = (0, 0, state.Length - 1);
        for (; steps < state.Cadence.Day / 2; steps++)
        {
            if (side * UsualLoad.Off(work, state, newest - steps, newest - steps - 1) < least && (steps == 0 || ++missed > steps / Missed))
            {
                break;
            }
        }

        return steps;
    }

    private static double RatioOf(Workspace work, SeriesState state, int side, int steps)
    {
        var ratio = side > 0 ? double.MaxValue : 0;
        for (var part = 0; part < Parts; part++)
        {
            double actual = 0, usual = 0;
            for (var k = part * steps / Parts; k < (part + 1) * steps / Parts; k++)
            {
                var i = state.Length - 1 - k;
                var (low, high) = UsualLoad.At(work, state, i, i - 1);
                actual += work.Values[i] + (Beside * state.Offset);
                usual += (side > 0 ? high : low) + (Beside * state.Offset);
            }

            ratio = side > 0 ? Math.Min(ratio, actual / usual) : Math.Max(ratio, actual / usual);
        }

        return side > 0 ? Math.Max(1, ratio) : Math.Min(1, ratio);
    }
}
