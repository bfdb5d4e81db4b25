namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Makes a forecast outside its turn.</summary>
internal interface IForecastTrigger
{
    /// <summary>Model time between two forecasts; a forecast older than twice this is stale.</summary>
    TimeSpan Interval { get; }

    /// <summary>Turns that came due while a forecast was being made and were merged into it.</summary>
    long MergedTurns { get; }

    /// <summary>How much of the history is learnt, 0..1, while a whole one is learnt or about to be added; 1 otherwise.</summary>
    double LearntShare { get; }

    /// <summary>Makes a forecast now, or waits for the one that is being made. True when a forecast was stored; false where there is no history yet.</summary>
    /// <param name="cancellation">Gives it up; the forecast itself ends where nobody else waits for it.</param>
    Task<bool> RunNowAsync(CancellationToken cancellation);
}
