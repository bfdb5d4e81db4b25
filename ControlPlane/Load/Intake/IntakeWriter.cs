using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>Writes what the intake took to the history, every <see cref="HistoryOptions.FlushSeconds"/>.</summary>
internal sealed partial class IntakeWriter(LoadIntake intake, HistoryOptions options, TimeProvider realTime, ILogger<IntakeWriter> log) : BackgroundService
{
    private volatile string? failure;

    /// <summary>Why the latest write failed; null if it succeeded.</summary>
    public string? Failure => failure;

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        try
        {
            await KeepWritingAsync(stopping);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            await intake.FlushAsync(CancellationToken.None);
        }
    }

    private async Task KeepWritingAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(options.FlushSeconds), realTime);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            try
            {
                await intake.FlushAsync(stopping);
                failure = null;
            }
            catch (Exception e) when (e is DbException or DbUpdateException)
            {
                // Nothing is lost yet: all of it is written with the next turn.
                failure = e.GetBaseException().Message;
                NotWritten(log, failure);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Writing the load history failed ({Reason}); retrying")]
    private static partial void NotWritten(ILogger logger, string reason);
}
