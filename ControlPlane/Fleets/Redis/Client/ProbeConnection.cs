using System.Net.Sockets;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>
/// A connection for probes alone, so that none waits behind a poll, and a stall is measured to its end. Safe for concurrent use.
/// </summary>
/// <param name="answered">Takes the start of each round trip, and its length without this process's own pauses.</param>
internal sealed class ProbeConnection(
    ServerAddress address, RedisAccess access, Punctuality punctuality, TimeProvider time, Action<DateTimeOffset, TimeSpan> answered)
    : IDisposable
{
    /// <summary>A connection that is silent for longer is replaced, and one that was refused is tried again after this long.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly Lock gate = new();
    private readonly CancellationTokenSource closing = new();
    private LineConnection? line;
    private Task<TimeSpan?> pending = Task.FromResult<TimeSpan?>(null);
    private DateTimeOffset retryAt;

    /// <summary>The round trip; null without a connection. A timeout counts with its length, and the next call waits on.</summary>
    public async Task<(TimeSpan? Took, bool IsAnswered)> PingAsync()
    {
        Task<TimeSpan?> reply;
        lock (gate)
        {
            reply = pending = pending.IsCompleted ? AskAsync() : pending;
        }

        try
        {
            var took = await reply.WaitAsync(access.Timeout, time);
            return (took, took is not null);
        }
        catch (TimeoutException)
        {
            return (access.Timeout, false);
        }
    }

    public void Dispose()
    {
        lock (gate)
        {
            if (!closing.IsCancellationRequested)
            {
                closing.Cancel();
                closing.Dispose();
                line?.Dispose();
            }
        }
    }

    private async Task<TimeSpan?> AskAsync()
    {
        if (closing.IsCancellationRequested || time.GetUtcNow() < retryAt)
        {
            return null;
        }

        try
        {
            line ??= await LineConnection.OpenAsync(address, access, closing.Token);
            var (from, sent) = (time.GetUtcNow(), punctuality.Running);
            await line.AskAsync(["PING"], closing.Token).WaitAsync(Patience, time);
            var took = punctuality.Running - sent;
            answered(from, took);
            return took;
        }
        catch (Exception e) when (e is ServerException or IOException or SocketException or TimeoutException or OperationCanceledException
            or ObjectDisposedException)
        {
            // The polls report the reason. Each refusal would count among the server's errors.
            retryAt = e is ServerException { PollError: PollError.MaxClients or PollError.SignIn } ? time.GetUtcNow() + Patience : default;
            line?.Dispose();
            line = null;
            return null;
        }
    }
}
