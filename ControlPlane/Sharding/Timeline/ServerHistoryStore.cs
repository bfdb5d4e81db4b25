using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Timeline.Core;

namespace ShardConsole.ControlPlane.Sharding.Timeline;

/// <summary>Stores the servers' history by the minute, by five minutes and by the hour. One writer at a time.</summary>
internal sealed partial class ServerHistoryStore(
    IDbContextFactory<ControlPlaneDb> databases, HistoryOptions options, IntakeOptions intake, ILogger<ServerHistoryStore> log)
{
    /// <summary>The lengths of the steps in minutes, the finest first.</summary>
    public static readonly IReadOnlyList<int> Steps = [1, 5, 60];

    private const string MarksName = "process-marks";

    public TimeSpan Retention(int minutes) => options.Retention(minutes == 1 ? HistoryTier.Minute : HistoryTier.FiveMinutes);

    /// <summary>Merges frames into their steps. It can be repeated after a commit with an unknown outcome.</summary>
    /// <param name="frames">Ascending, each within one minute.</param>
    public async Task AppendAsync(IReadOnlyList<ServerFrame> frames, Dictionary<string, ProcessMark> marks, CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        foreach (var minutes in Steps)
        {
            foreach (var step in frames.GroupBy(frame => ServerFrame.Floor(frame.From, minutes)))
            {
                var row = await db.ServerHistory.FindAsync([minutes, step.Key], cancellation);
                var stored = row is null ? null : Read(row.Start, row.Figures, row.Causes);
                var merged = step.Where(frame => !(frame.To <= stored?.To)).Prepend(stored).OfType<ServerFrame>()
                    .Aggregate((earlier, later) => earlier.Then(later));
                row ??= db.Add(new ServerHistoryRow { Minutes = minutes, Start = step.Key }).Entity;
                row.Figures = FrameCodec.Pack(merged, isFinal: merged.To >= step.Key.AddMinutes(minutes));
                (row.Causes, row.MayNameKeys) = (FrameCodec.Pack(merged.Causes), !intake.NoKeyNames);
            }
        }

        await db.PutSettingAsync(MarksName, marks, cancellation);
        await db.SaveChangesAsync(cancellation);
    }

    /// <summary>The frames that begin in a range, ascending, without their causes.</summary>
    public async Task<List<ServerFrame>> ReadAsync(int minutes, DateTimeOffset from, DateTimeOffset to, CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        var rows = await db.ServerHistory.Where(row => row.Minutes == minutes && row.Start >= from && row.Start < to)
            .OrderBy(row => row.Start).Select(row => new { row.Start, row.Figures }).ToListAsync(cancellation);
        return [.. rows.Select(row => Read(row.Start, row.Figures, [])).OfType<ServerFrame>()];
    }

    /// <summary>The frame of the step that contains a time, with its causes.</summary>
    public async Task<ServerFrame?> FindAsync(int minutes, DateTimeOffset at, CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        var row = await db.ServerHistory.FindAsync([minutes, ServerFrame.Floor(at, minutes)], cancellation);
        return row is null ? null : Read(row.Start, row.Figures, row.Causes);
    }

    public async Task<Dictionary<string, ProcessMark>> MarksAsync(CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        return await db.ReadSettingAsync<Dictionary<string, ProcessMark>>(MarksName, cancellation) ?? [];
    }

    /// <summary>Under --no-key-names, erases the causes that were stored without it.</summary>
    public async Task MaybeEraseKeyNamesAsync(CancellationToken cancellation)
    {
        if (intake.NoKeyNames)
        {
            await using var db = await databases.CreateDbContextAsync(cancellation);
            await db.ServerHistory.Where(row => row.MayNameKeys).ExecuteUpdateAsync(
                set => set.SetProperty(row => row.Causes, Array.Empty<byte>()).SetProperty(row => row.MayNameKeys, false), cancellation);
        }
    }

    public async Task TrimAsync(DateTimeOffset now, CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        foreach (var minutes in Steps)
        {
            var before = ServerFrame.Floor(now - Retention(minutes), minutes);
            await db.ServerHistory.Where(row => row.Minutes == minutes && row.Start < before).ExecuteDeleteAsync(cancellation);
        }
    }

    private ServerFrame? Read(DateTimeOffset start, byte[] figures, byte[] causes)
    {
        var (frame, explanations) = (FrameCodec.Unpack<ServerFrame>(figures), FrameCodec.Unpack<List<ServerExplanation>>(causes));
        if (frame is null || (explanations is null && causes.Length > 0))
        {
            Damaged(log, start);
            return null;
        }

        return frame with { Causes = explanations ?? [] };
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The server history of {Start:u} is damaged, and is shown as a gap")]
    private static partial void Damaged(ILogger logger, DateTimeOffset start);
}
