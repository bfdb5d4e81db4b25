using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>
/// Decides which of the cycles that were found a series uses. A real but weak cycle can make the forecast worse, or be covered by the
/// daily models already, so the ensemble is trained with and without it and its own errors decide. One instance per thread.
/// </summary>
/// <param name="train">Trains the models. Returns the ensemble's summed errors per grid horizon, from a step number on.</param>
internal sealed class CycleSelector(Func<SeriesState, long, double[]> train)
{
    /// <summary>Strength from which a cycle is used without a trial.</summary>
    private const double Obvious = 0.8;

    /// <summary>Share of the ensemble's error that a trial must save.</summary>
    private const double MinSaving = 0.03;

    private readonly CycleFinder finder = new();

    /// <summary>Chooses the cycles anew and trains the models.</summary>
    public void Fit(SeriesState state) => Adopt(state, finder.Find(state), []);

    /// <summary>Updates the cycles if a search is due. Returns whether the models were retrained, which a new cycle requires.</summary>
    public bool MaybeUpdate(SeriesState state)
    {
        if (!finder.IsSearchDue(state))
        {
            return false;
        }

        var (held, mayTry) = (state.Cycles, state.First + state.Length >= state.NextCycleTrial);
        Cycle[] found = [.. finder.Find(state).Where(cycle => mayTry || IsTrusted(cycle, held))];
        if (found.All(cycle => Contains(held, cycle)))
        {
            state.Cycles = found;
            return false;
        }

        Adopt(state, found, held);
        return true;
    }

    private static bool Contains(IReadOnlyList<Cycle> cycles, Cycle cycle) => cycles.Any(c => Cycle.IsSame(c.Period, cycle.Period));

    private static bool IsTrusted(Cycle cycle, IReadOnlyList<Cycle> held) => cycle.Strength >= Obvious || Contains(held, cycle);

    private void Adopt(SeriesState state, IReadOnlyList<Cycle> found, IReadOnlyList<Cycle> held)
    {
        Cycle[] trusted = [.. found.Where(cycle => IsTrusted(cycle, held))];
        Cycle[] doubtful = [.. found.Except(trusted)];
        var end = state.First + state.Length;
        state.NextCycleTrial = 0;
        if (doubtful.Length == 0)
        {
            Train(found, end);
            return;
        }

        // Errors beyond one period would flatter a cycle: in training, its profile is always that of one period before the target.
        var (since, reach) = (Math.Max(state.First, doubtful.Min(c => c.Since)), doubtful.Max(c => c.Period));
        var (without, with) = (Train(trusted, since), Train(found, since));
        var logRatios = Enumerable.Range(0, with.Length)
            .Where(g => state.Cadence.Grid[g] <= reach && without[g] > 0).Select(g => Math.Log(with[g] / without[g]));
        if (logRatios.DefaultIfEmpty().Average() > Math.Log(1 - MinSaving))
        {
            Train(trusted, end);

            // Not before there is twice the evidence.
            state.NextCycleTrial = end + (end - since);
        }

        double[] Train(IReadOnlyList<Cycle> cycles, long from)
        {
            state.Cycles = cycles;
            return train(state, from);
        }
    }
}
