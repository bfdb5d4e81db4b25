using System.IO.Pipelines;

namespace ShardConsole.NodeAgent.Redis.Resp;

/// <summary>
/// Reads away what a client still sends of a command that was refused for its size. A connection that is closed over unread bytes takes the answer with it: the client would
/// hear of a broken connection only, and send the same again.
/// </summary>
internal static class RefusedInput
{
    /// <summary>No correct client sends a larger value: Redis takes none.</summary>
    private const long MostBytes = 512L << 20;

    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(1);

    /// <summary>Ends when all of it has come, when the client has ended, or when nothing has come for a second.</summary>
    /// <param name="reader">Of the connection.</param>
    /// <param name="bytes">That may still come.</param>
    /// <param name="clock">Measures the silence.</param>
    public static async Task DiscardAsync(PipeReader reader, long bytes, TimeProvider clock)
    {
        await using var silence = clock.CreateTimer(static waiting => ((PipeReader)waiting!).CancelPendingRead(), reader, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        var isOver = bytes > MostBytes;
        while (!isOver)
        {
            silence.Change(Silence, Timeout.InfiniteTimeSpan);
            var result = await reader.ReadAsync(CancellationToken.None);
            bytes -= result.Buffer.Length;
            isOver = bytes <= 0 || result.IsCompleted || result.IsCanceled;
            reader.AdvanceTo(result.Buffer.End);
        }
    }
}
