using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Makes one password of --password and ClientProtocol:Password, which the client port reads.</summary>
internal static class ClientPassword
{
    private const string Key = $"{ClientProtocolOptions.Section}:{nameof(ClientProtocolOptions.Password)}";

    /// <summary>Afterwards both hold the password, whichever was set.</summary>
    /// <exception cref="StartupException">They differ.</exception>
    public static void Unify(NodeOptions options, IConfiguration configuration)
    {
        if (configuration[Key] is not { Length: > 0 } configured)
        {
            configuration[Key] = options.Password;
            return;
        }

        if (options.Password.Length > 0 && options.Password != configured)
        {
            throw new StartupException($"--password (SHARDCONSOLE_PASSWORD) and {Key} differ. Remove one of them.");
        }

        options.Password = configured;
    }
}
