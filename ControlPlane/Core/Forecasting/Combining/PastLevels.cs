using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Combining;

/// <summary>How long the levels lasted that a series has had before and that its days and weeks did not explain either: what has come back after an hour each time is expected to do so again, what has stayed is not.</summary>
internal sealed class PastLevels
{
    /// <summary>Days after which a level has come to stay.</summary>
    private const int StaysDays = 2;

    /// <summary>Days after which the profiles hold a level that has come to stay.</summary>
    private const int LearntDays = 7;

    /// <summary>Part of what a value must lie off to begin a level that it must lie off to go on with it.</summary>
    private const double GoesOn = 0.5;

    /// <summary>How many past levels the guess is worth that is made without any.</summary>
    private const double GuessWeight = 0.5;

    // Steps; int.MaxValue: it stayed.
    private readonly List<int> lasted = [];

    /// <summary>Those of the same kind as a new level, that began between two indices.</summary>
    /// <param name="from">First index, from which on one can tell what is usual.</param>
    /// <param name="end">Where the new level begins, exclusive.</param>
    /// <param name="side">1: levels above what is usual; -1: below.</param>
    /// <param name="least">How far the load must lie off, above 0.</param>
    public PastLevels(Workspace work, SeriesState state, int from, int end, int side, double least)
    {
        var d = state.Cadence.Day;
        for (var i = from; i < end; i++)
        {
            if (side * UsualLoad.Off(work, state, i, i - 1) < least)
            {
                continue;
            }

            // Seen from its beginning: later on the profiles hold a part of it.
            int steps = 0, missed = 0, last = 0;
            for (; steps < StaysDays * d && i + steps < end && missed <= steps / NewLevel.Missed; steps++)
            {
                var isOn = side * UsualLoad.Off(work, state, i + steps, i - 1) >= GoesOn * least;
                (missed, last) = isOn ? (missed, steps + 1) : (missed + 1, last);
            }

            if (steps == StaysDays * d)
            {
                lasted.Add(int.MaxValue);
                i += LearntDays * d;
            }
            else if (i + steps >= end)
            {
                // It goes over into the new one.
                return;
            }
            else if (last >= NewLevel.LeastSteps(state.Cadence))
            {
                lasted.Add(last);
                i += last;
            }
        }
    }

    /// <summary>The probability, 0..1, that a level which has lasted for some steps lasts for some more.</summary>
    /// <param name="guess">What it would be for a series without any past level.</param>
    public double Stays(int steps, int ahead, double guess)
    {
        int able = 0, stayed = 0;
        foreach (var past in lasted)
        {
            able += past >= steps ? 1 : 0;
            stayed += past - steps >= ahead ? 1 : 0;
        }

        return ((GuessWeight * guess) + stayed) / (GuessWeight + able);
    }
}
