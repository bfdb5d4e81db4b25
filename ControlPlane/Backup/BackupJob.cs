using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Backup;

namespace ShardConsole.ControlPlane.Backup;

/// <summary>Streams a backup: the control plane's state, then the keys of our own nodes. One runs at a time.</summary>
/// <param name="snapshots">Null for a fleet whose keys are not ours to save.</param>
internal sealed partial class BackupJob(
    IFleet fleet, DataFolder folder, AuditTrail audit, TimeProvider time, ILogger<BackupJob> log, IShardSnapshots? snapshots = null)
{
    /// <summary>The backup was begun, and its stream ends with the reason.</summary>
    public const string Failed = "backup-failed";

    private int running;

    /// <summary>With any code but <see cref="Failed"/>, a refusal means that <paramref name="open"/> was not called.</summary>
    public async Task<Outcome> RunAsync(string by, Func<Stream> open, CancellationToken cancellation)
    {
        if (snapshots is not null && fleet.State.Map.SegmentCount == 0)
        {
            return new Outcome("no-cluster", "No node has responded since the control plane started, so there are no keys to read.");
        }

        if (Interlocked.Exchange(ref running, 1) == 1)
        {
            return new Outcome("backup-running", "Another backup is running. Try again when it has ended.");
        }

        try
        {
            await audit.AddAsync(by, "backup-started", "backup", "", cancellation);
            var outcome = await WriteAsync(new FrameWriter(open()), cancellation);
            await audit.AddAsync(by, outcome.Code ?? "backup-sent", "backup", outcome.Detail, CancellationToken.None);
            return outcome;
        }
        finally
        {
            Volatile.Write(ref running, 0);
        }
    }

    private async Task<Outcome> WriteAsync(FrameWriter output, CancellationToken cancellation)
    {
        string? failure = null;
        try
        {
            try
            {
                return new Outcome(null, await WriteFramesAsync(output, cancellation));
            }
            catch (BackupException e)
            {
                failure = e.Message;
                await output.WriteFailureAsync($"The control plane could not complete the backup. {failure}", cancellation);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            failure ??= "The client disconnected or stopped reading.";
        }

        BackupFailed(log, failure);
        return new Outcome(Failed, failure);
    }

    private async Task<string> WriteFramesAsync(FrameWriter output, CancellationToken cancellation)
    {
        var header = new BackupHeader(time.GetUtcNow(), folder.ClusterId, folder.SegmentCount, HasKeys: snapshots is not null);
        await output.WriteJsonAsync(FrameKind.Header, header, cancellation);
        await StateArchive.WriteAsync(folder, output, cancellation);
        var keys = snapshots is null ? 0 : await new KeyCollector(() => fleet.State.Map, snapshots, output, time).RunAsync(cancellation);
        await output.WriteAsync(FrameKind.End, default, cancellation);
        return header.HasKeys ? $"{keys} keys and the control plane's state" : "the control plane's state";
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Backup failed: {Reason}")]
    private static partial void BackupFailed(ILogger logger, string reason);
}
