using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.Prometheus.Core;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Load.Prometheus;

/// <summary>Runs one import from Prometheus at a time, for the console and REST.</summary>
internal sealed class HistoryLoader(PrometheusImport import, EstimateWorker keeper, ModelClock clock, AuditTrail audit) : IHistoryLoader
{
    private int isBusy;

    public async Task<(Outcome Outcome, PrometheusPreview? Preview)> ImportAsync(
        PrometheusSource source, bool isDryRun, string by, CancellationToken cancellation)
    {
        if (Interlocked.Exchange(ref isBusy, 1) == 1)
        {
            return (new Outcome("conflict", "Another import from Prometheus is running. Retry when it has ended."), null);
        }

        try
        {
            var prepared = await Task.Run(() => import.PrepareAsync(source, clock.GetUtcNow(), clock.Factor, cancellation), cancellation);
            if (isDryRun)
            {
                return (new Outcome(null, prepared.Preview.Summary), prepared.Preview);
            }

            var kept = await import.KeepAsync(prepared, by, clock.GetUtcNow(), cancellation);
            await audit.AddAsync(by, "history-imported", $"import {kept.Id}", $"{prepared.Name}: {kept.Summary}", CancellationToken.None);
            await keeper.TurnAsync(CancellationToken.None);
            return (new Outcome(null, $"Imported {kept.Summary}", $"{kept.Id}"), kept);
        }
        catch (PrometheusException e)
        {
            return (new Outcome("invalid", e.Message), null);
        }
        finally
        {
            Volatile.Write(ref isBusy, 0);
        }
    }
}
