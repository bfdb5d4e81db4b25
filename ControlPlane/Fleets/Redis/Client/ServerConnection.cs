using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.Shared.Cluster;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>The connection to one server. Commands sent without awaiting each other are pipelined and run in order.</summary>
internal sealed class ServerConnection : IDisposable
{
    /// <summary>
    /// The library would use these to discover the cluster, and connect to every announced address, which fails behind NAT and
    /// grows with the square of the nodes. So they are disabled under their own names and sent under the names of unused commands.
    /// </summary>
    private static readonly Dictionary<string, string> Aliases =
        new() { ["CLUSTER"] = "DBSIZE", ["INFO"] = "RANDOMKEY", ["CONFIG"] = "LASTSAVE", ["CLIENT"] = "PUBSUB" };

    /// <summary>The handshake would need rights for these, and SET would write a key.</summary>
    private static readonly string[] Disabled =
        ["SET", "GET", "SENTINEL", "HELLO", "ECHO", "TIME", "SUBSCRIBE", "PUBLISH", "SELECT"];

    private static readonly CommandMap Commands = CommandMap.Create(
        Disabled.Concat(Aliases.Keys).Select(name =>
            (name, (string?)null)).Concat(Aliases.Select(a => (a.Value, (string?)a.Key))).ToDictionary());

    private readonly ConnectionMultiplexer multiplexer;
    private readonly IServer server;
    private readonly string user;
    private readonly Lock gate = new();
    private Dictionary<int, Footprint> footprints = [];
    private volatile bool isBroken;

    private ServerConnection(ConnectionMultiplexer multiplexer, string user)
    {
        (this.multiplexer, this.user, server) = (multiplexer, user, multiplexer.GetServers()[0]);
        multiplexer.ConnectionFailed += (_, _) => isBroken = true;
    }

    /// <inheritdoc cref="LineConnection.RequiresAuth"/>
    public bool RequiresAuth { get; private init; }

    /// <summary>The connection failed or timed out, and has to be replaced.</summary>
    public bool IsBroken => isBroken;

    /// <inheritdoc cref="NodeSetup.IsManaged"/>
    public bool IsManaged { get; set; }

    private bool NoKeyNames { get; init; }

    /// <exception cref="ServerException">The server cannot be reached, or refuses the sign-in.</exception>
    public static async Task<ServerConnection> OpenAsync(ServerAddress address, RedisAccess access, CancellationToken cancellation)
    {
        using var probe = await LineConnection.OpenAsync(address, access, cancellation);
        var timeout = (int)access.Timeout.TotalMilliseconds;
        var options = new ConfigurationOptions
        {
            EndPoints = { { address.Host, address.Port } },
            User = access.SignsIn ? access.User : null,
            Password = access.Password,
            Ssl = access.UsesTls,
            SslClientAuthenticationOptions = _ => access.TlsOptions(address.Host),
            CommandMap = Commands,
            Protocol = RedisProtocol.Resp2,
            AllowAdmin = true,
            ConfigurationChannel = "",
            TieBreaker = "",
            ConnectRetry = 1,
            ConnectTimeout = 2 * timeout,
            AsyncTimeout = timeout,
            SyncTimeout = timeout,

            // A command that is queued while disconnected would be sent late, when its checks no longer hold.
            BacklogPolicy = BacklogPolicy.FailFast,
        };
        try
        {
            var multiplexer = await ConnectionMultiplexer.ConnectAsync(options);
            return new ServerConnection(multiplexer, access.User) { RequiresAuth = probe.RequiresAuth, NoKeyNames = access.NoKeyNames };
        }
        catch (RedisConnectionException)
        {
            throw Silent();
        }
    }

    public static ServerException Denied(string user, string right, bool isManaged = false) => new(
        ServerFault.Denied, isManaged ? Diagnosis.NotOffered(right)
            : $"User {user} lacks the permission {Diagnosis.Rule(right)}. Fix: ACL SETUSER {user} '{Diagnosis.Rule(right)}'")
    {
        Right = right,
        PollError = PollError.SignIn,
    };

    /// <exception cref="ServerException">An error reply, or none.</exception>
    public async Task<RedisResult> AskAsync(string command, params object[] arguments)
    {
        if (NoKeyNames && (command is "HOTKEYS" or "SLOWLOG" or "COMMANDLOG" or "SCAN" || arguments is ["GETKEYSINSLOT", ..]))
        {
            throw new ServerException(ServerFault.UnknownCommand, IntakeOptions.KeyNamesOff);
        }

        var reply = await SendAsync(command, arguments, name => server.ExecuteAsync(name, arguments, CommandFlags.NoRedirect));
        if (command is "MEMORY" or "OBJECT" && arguments is [_, RedisValue key, ..])
        {
            AddFootprint((byte[]?)key ?? [], [command, .. arguments]);
        }

        return reply;
    }

    /// <summary>The same for a large reply that names no key. The caller parses it, and disposes of it.</summary>
    public Task<RespResult> AskRawAsync(string command, params RedisValue[] arguments) => SendAsync(command, [.. arguments], name =>
        multiplexer.GetDatabase().ExecuteRespAsync(name, Array.ConvertAll(arguments, a => (RedisKeyOrValue)a), CommandFlags.NoRedirect));

    /// <summary>The commands about keys since the last call, by slot. The server counts them as load of those slots.</summary>
    public Dictionary<int, Footprint> TakeFootprints()
    {
        lock (gate)
        {
            var taken = footprints;
            footprints = [];
            return taken;
        }
    }

    public void Dispose()
    {
        multiplexer.Close(allowCommandsToComplete: false);
        multiplexer.Dispose();
    }

    private async Task<T> SendAsync<T>(string command, object[] arguments, Func<string, Task<T>> send)
    {
        try
        {
            return await send(Aliases.GetValueOrDefault(command, command));
        }
        catch (RedisServerException e) when (e.Message.StartsWith("NOPERM", StringComparison.Ordinal))
        {
            throw Denied(user, RightOf(command, arguments, e.Message), IsManaged);
        }
        catch (RedisServerException e)
        {
            var isUnknown = e.Message.Contains("unknown command", StringComparison.OrdinalIgnoreCase)
                || e.Message.Contains("unknown subcommand", StringComparison.OrdinalIgnoreCase);
            throw ServerException.OfState(e.Message, ServerFault.Refused)
                ?? new ServerException(isUnknown ? ServerFault.UnknownCommand : ServerFault.Refused, e.Message);
        }
        catch (Exception e) when (e is RedisException or TimeoutException or ObjectDisposedException or TaskCanceledException)
        {
            isBroken = true;
            throw Silent();
        }
    }

    private void AddFootprint(byte[] key, object[] words)
    {
        static int Framed(int length) => $"${length}\r\n\r\n".Length + length;

        var (slot, bytes) = (Slot.Of(key), "*3\r\n".Length + words.Sum(word => Framed(word is RedisValue ? key.Length : $"{word}".Length)));
        lock (gate)
        {
            var known = footprints.GetValueOrDefault(slot);
            footprints[slot] = new Footprint(known.Calls + 1, known.BytesIn + bytes);
        }
    }

    public static ServerException Silent() =>
        new(ServerFault.Unreachable, "The server stopped replying. Check that it runs and is not stalled.") { IsSilence = true };

#pragma warning disable CA1308 // ACL rules are spelled in lower case.
    private static string RightOf(string command, object[] arguments, string error) =>
        error.Contains("to access", StringComparison.Ordinal)
            ? error.Contains("database", StringComparison.Ordinal) ? Diagnosis.AllDatabases : Diagnosis.KeyAccess
        : command is "CLUSTER" or "CONFIG" or "MEMORY" or "OBJECT" or "FUNCTION" or "SLOWLOG" or "COMMANDLOG" or "CLIENT" or "ACL"
            or "XINFO" ? $"{command}|{arguments[0]}".ToLowerInvariant()
        : command.ToLowerInvariant();
#pragma warning restore CA1308
}
