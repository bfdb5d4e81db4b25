using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>Reads and changes one setting of a server. A failure is a <see cref="ServerException"/>.</summary>
internal interface IServerConfig
{
    /// <summary>Null if the server does not reveal the setting.</summary>
    Task<string?> GetAsync(ServerAddress server, string setting, CancellationToken cancellation);

    Task SetAsync(ServerAddress server, string setting, string value, CancellationToken cancellation);
}

/// <summary>Sends CONFIG GET and CONFIG SET, each on a connection of its own.</summary>
internal sealed class ServerConfig(RedisAccess access) : IServerConfig
{
    public async Task<string?> GetAsync(ServerAddress server, string setting, CancellationToken cancellation)
    {
        using var connection = await ServerConnection.OpenAsync(server, access, cancellation);
        var (reply, _) = await connection.AskAsync("CONFIG", "GET", setting).OrErrorAsync();
        return reply?.Texts().GetValueOrDefault(setting);
    }

    public async Task SetAsync(ServerAddress server, string setting, string value, CancellationToken cancellation)
    {
        using var connection = await ServerConnection.OpenAsync(server, access, cancellation);
        await connection.AskAsync("CONFIG", "SET", setting, value);
    }
}
