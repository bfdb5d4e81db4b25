using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Prediction.Backtesting;

/// <summary>Runs one backtest at a time and keeps its result.</summary>
internal sealed partial class BacktestDesk(BacktestStore store, IHistoryReader history, ForecastOptions options, ModelClock clock, ILogger<BacktestDesk> log) : IBacktestDesk, IDisposable
{
    /// <summary>Why a history gives no result.</summary>
    public const string TooShort = "Not enough history: a backtest needs at least 25 hours. Try again later, or import a query log.";

    private readonly Lock gate = new();
    private CancellationTokenSource? running;
    private BacktestRun? newest;

    /// <inheritdoc/>
    public event Action? Changed;

    /// <summary>Ends when the backtest that was started last has ended.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <inheritdoc/>
    public BacktestRun? Newest
    {
        get
        {
            lock (gate)
            {
                return newest;
            }
        }
    }

    /// <inheritdoc/>
    public async Task<BacktestView> ViewAsync(CancellationToken cancellation)
    {
        var kept = await store.LoadAsync(cancellation);
        lock (gate)
        {
            return new BacktestView(running is not null, newest?.Progress ?? 0, newest?.Failure, kept?.MadeAt, kept?.By, kept?.Result);
        }
    }

    /// <inheritdoc/>
    public Outcome Start(LoadMetric metric, int days, int everyMinutes, Actor by)
    {
        if (BacktestRunner.Problem(days, everyMinutes) is { } problem)
        {
            return new Outcome("invalid", problem);
        }

        lock (gate)
        {
            if (running is not null)
            {
                return new Outcome("conflict", "A backtest is already running. Wait for it or cancel it.");
            }

            (running, newest) = (new CancellationTokenSource(), new BacktestRun(by.Name, clock.GetUtcNow(), 0, null, IsRunning: true, IsCancelled: false));
            Ended = RunAsync(metric, days, everyMinutes, by.Name, running);
        }

        Changed?.Invoke();
        return new Outcome(null, "Backtest started.");
    }

    /// <inheritdoc/>
    public Outcome Cancel()
    {
        lock (gate)
        {
            if (running is null)
            {
                return new Outcome("conflict", "No backtest is running.");
            }

            running.Cancel();
            return new Outcome(null, "Cancelling the backtest.");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (gate)
        {
            running?.Cancel();
        }
    }

    private async Task RunAsync(LoadMetric metric, int days, int everyMinutes, string by, CancellationTokenSource cancel)
    {
        string? why = null;
        var isCancelled = false;
        try
        {
            var result = await ComputeThreads.RunAsync(
                () => BacktestRunner.RunAsync(history, metric, clock.GetUtcNow(), options.Zone, days, everyMinutes, Follow, cancel.Token), cancel.Token);
            why = result is null ? TooShort : null;
            if (result is not null)
            {
                await store.SaveAsync(new KeptBacktest(clock.GetUtcNow(), by, result), CancellationToken.None);
            }
        }
        catch (OperationCanceledException)
        {
            (why, isCancelled) = ("The backtest was cancelled.", true);
        }
#pragma warning disable CA1031 // Whoever asked sees why.
        catch (Exception e)
        {
            Failed(log, e);
            why = e.Message;
        }
#pragma warning restore CA1031

        lock (gate)
        {
            (running, newest) = (null, newest! with { IsRunning = false, IsCancelled = isCancelled, Failure = why });
        }

        cancel.Dispose();
        Changed?.Invoke();
    }

    private void Follow(double share)
    {
        lock (gate)
        {
            newest = newest! with { Progress = Math.Max(newest.Progress, share) };
        }

        Changed?.Invoke();
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "A backtest failed")]
    private static partial void Failed(ILogger logger, Exception e);
}
