using System.Globalization;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>
/// CLIENT PAUSE WRITE on one server. It has a connection of its own, because the poll's is closed when a server stalls, and the command
/// that ends the pause has to reach the server as soon as it goes on. One caller at a time.
/// </summary>
internal sealed class WritePause(ServerAddress address, RedisAccess access) : IDisposable
{
    private LineConnection? connection;

    /// <summary>The length of the last pause that the server has confirmed; null before the first.</summary>
    private TimeSpan? length;

    /// <exception cref="ServerException">The server cannot be reached.</exception>
    public async Task<LineConnection> ConnectAsync() =>
        connection ??= await LineConnection.OpenAsync(address, access, CancellationToken.None);

    /// <summary>Begins or extends the pause, which the server ends by itself after this long.</summary>
    /// <exception cref="ServerException">The server refused, or did not answer.</exception>
    public async Task HoldAsync(long limitMs)
    {
        var limit = TimeSpan.FromMilliseconds(limitMs);
        await SendAsync(["CLIENT", "PAUSE", limitMs.ToString(CultureInfo.InvariantCulture), "WRITE"], MoveReadiness.PauseRight, limit);
        length = limit;
    }

    /// <summary>False if a pause has to run out by itself.</summary>
    public async Task<bool> TryEndAsync()
    {
        try
        {
            await (length is { } limit ? SendAsync(["CLIENT", "UNPAUSE"], MoveReadiness.UnpauseRight, limit) : Task.CompletedTask);
            return true;
        }
        catch (ServerException)
        {
            return false;
        }
    }

    public void Dispose() => connection?.Dispose();

    private async Task SendAsync(string[] command, string right, TimeSpan timeout)
    {
        var reply = await (await ConnectAsync()).AskAsync(command, timeout);
        if (reply.StartsWith("-NOPERM", StringComparison.Ordinal))
        {
            throw ServerConnection.Denied(access.User, right);
        }

        if (reply != "+OK")
        {
            throw new ServerException(ServerFault.Refused, $"It refused CLIENT {command[1]}: {reply.TrimStart('-')}");
        }
    }
}
