using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>The stages that correct the ensemble's forecast by the <see cref="SeasonalBaseline"/>. Reused from series to series.</summary>
internal sealed class BaselineCorrections
{
    private readonly Workspace work;
    private readonly StreamOptions options;
    private readonly LevelsAhead levels;
    private readonly PassingPeaks passing;
    private readonly UsualShape shape;
    private readonly PossiblePeaks possible;

    public BaselineCorrections(Workspace work, StreamOptions options)
    {
        (this.work, this.options) = (work, options);
        levels = new LevelsAhead(work.Days);
        passing = new PassingPeaks(work.Days);
        shape = new UsualShape(work.Days, work.Unusual, levels);
        possible = new PossiblePeaks(work.Days, work.Unusual, levels);
    }

    /// <param name="returnRate">See <see cref="PeakReturns"/>.</param>
    public void Apply(SeriesState state, ForecastPath path, double returnRate)
    {
        Array.Clear(path.Reserve);
        if (options.Forced is not null || !work.Days.HasLoad || state.Length < state.Cadence.Day)
        {
            return;
        }

        var hasPassingPeaks = options.Runs(ForecastStage.PassingPeaks) && returnRate < PossiblePeaks.PlannedFrom;
        if (hasPassingPeaks && !work.Cycles.IsActive)
        {
            passing.Flatten(state.Values.AsSpan(0, state.Length), path);
        }

        if (!work.Days.IsActive)
        {
            return;
        }

        levels.Find(path, hasPassingPeaks);
        if (options.Runs(ForecastStage.UsualShape))
        {
            shape.Correct(path, hasPassingPeaks);
        }

        if (options.Runs(ForecastStage.PossiblePeaks))
        {
            possible.Cover(path, ClockChange.Near(state, path.Horizon, options.Zone), returnRate);
        }
    }
}
