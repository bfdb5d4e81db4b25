using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Quality;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The state of the running backtest, and the latest result.</summary>
/// <param name="Running">Whether a backtest is running.</param>
/// <param name="Progress">Progress of the running backtest, 0..1.</param>
/// <param name="Failure">Why the last backtest failed; otherwise null.</param>
/// <param name="MadeAt">Model time of the result; null without one.</param>
internal sealed record BacktestView(bool Running, double Progress, string? Failure, DateTimeOffset? MadeAt, string? By, BacktestResult? Result);

/// <summary>The backtest that was asked for last since the control plane began.</summary>
/// <param name="AskedAt">Model time.</param>
/// <param name="Failure">Why it gave no result; null where it did, or still runs.</param>
internal sealed record BacktestRun(string By, DateTimeOffset AskedAt, double Progress, string? Failure, bool IsRunning, bool IsCancelled);

/// <summary>Backtests of the cluster's own history. Safe for concurrent use.</summary>
internal interface IBacktestDesk
{
    /// <summary>Raised when the view changed.</summary>
    event Action? Changed;

    /// <summary>The one that was asked for last; null where none was.</summary>
    BacktestRun? Newest { get; }

    /// <summary>How it stands. What another process stored is seen.</summary>
    Task<BacktestView> ViewAsync(CancellationToken cancellation);

    /// <summary>Starts one; refused while one runs.</summary>
    /// <param name="days">Days over which origins roll, 1..14.</param>
    /// <param name="everyMinutes">Minutes between two origins, 5..1440, a multiple of 5.</param>
    Outcome Start(LoadMetric metric, int days, int everyMinutes, Actor by);

    /// <summary>Cancels the one that runs.</summary>
    Outcome Cancel();
}
