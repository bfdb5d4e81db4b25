using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Bench;

/// <summary>The least that a seasonal forecast costs: damped Holt-Winters over each history and its next day, without any other model, weight or quantile.</summary>
internal static class HoltWintersAlone
{
    /// <summary>Forecasts all series; the sum of the forecasts, so that nothing is left out.</summary>
    public static double Run(float[][] history)
    {
        var cadence = Cadence.Of((int)ForecastInput.Bucket.TotalSeconds, ForecastSteps.BucketsPerDay);
        int[] ahead = [.. Enumerable.Range(1, ForecastSteps.BucketsPerDay)];
        double total = 0;
        var gate = new Lock();
        Parallel.For(
            0, history.Length, () => new Workspace(),
            (s, _, work) =>
            {
                var state = new SeriesState(cadence);
                Array.ForEach(history[s], value => SeriesIntake.Push(state, value));
                if (state.Largest <= 0)
                {
                    return work;
                }

                work.Unpack(state);
                Standardiser.Apply(work, state);
                work.Transform(state);
                var (model, into) = (new HoltWinters(), new double[ahead.Length]);
                var memory = new float[model.MemorySize(cadence)];
                for (var i = 0; i < state.Length; i++)
                {
                    var z = work.Scales[0].Z[i];
                    (state.Low[0], state.High[0]) = (Math.Min(state.Low[0], z), Math.Max(state.High[0], z));
                    model.Learn(work, state, memory, i);
                }

                model.Project(work, state, memory, state.Length - 1, ahead, into);
                lock (gate)
                {
                    total += into.Sum();
                }

                return work;
            },
            _ => { });
        return total;
    }
}
