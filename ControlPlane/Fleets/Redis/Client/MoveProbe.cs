using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>Tries what a move needs, with arguments that no server accepts. It changes nothing.</summary>
internal static class MoveProbe
{
    private const string Key = "shardconsole-probe";

    /// <summary>A sample of what a migration's stream holds: its control messages, a snapshot of each type, and later writes.</summary>
    private static readonly string[][] Streamed =
    [
        ["CLUSTER", "SYNCSLOTS", "ACK"], ["SELECT", "0"], ["SET", Key, "1"], ["HMSET", Key, "f", "1"], ["RPUSH", Key, "1"],
        ["SADD", Key, "1"], ["ZADD", Key, "1", "1"], ["XADD", Key, "*", "f", "1"], ["PEXPIREAT", Key, "1"], ["DEL", Key],
        ["UNLINK", Key], ["PFCOUNT", Key],
    ];

    /// <summary>The refusals of the probe's own arguments, and of states that other checks report.</summary>
    private static readonly string[] Expected = ["out of range slot", "primary nodes", "master nodes", "replica", "manually"];

    public static async Task<MoveReadiness> RunAsync(ServerConnection server, NodeSetup setup, ServerInfo info, string user)
    {
        var isExport = setup.Dialect == MigrationDialect.Export;
        var needsHold = EngineDefects.WhyHold(info, setup) is not null;
        object[] start = isExport
            ? ["MIGRATESLOTS", "SLOTSRANGE", Slot.Count, 0, "NODE", "-"] : ["MIGRATION", "IMPORT", Slot.Count, Slot.Count];
        var (_, error) = await server.AskAsync("CLUSTER", start).OrErrorAsync();
        var isRefused = error is { IsRefusal: true, Fault: not ServerFault.Denied }
            && !Array.Exists(Expected, words => error.Message.Contains(words, StringComparison.OrdinalIgnoreCase));
        var readiness = new MoveReadiness
        {
            Refusal = isRefused ? error!.Message : null,
            DeniedRight = error?.Fault == ServerFault.Denied ? error.Right : null,
            HasTriedHold = needsHold,
            HoldRefusal = needsHold ? await TryHoldAsync(server, user) : null,
        };
        return isExport ? await WithLinkAsync(server, readiness, info) : readiness;
    }

    /// <summary>The write commands that a server lacks. Only a restart can change them.</summary>
    public static async Task<IReadOnlyList<string>> MissingCommandsAsync(
        ServerConnection server, ServerInfo info, ServerAddress address, RedisAccess access)
    {
        string[] names = [.. CommandCatalog.OfCopy(info).Union(CommandCatalog.ProvenOn(info))];
        if ((await server.AskAsync("COMMAND", ["INFO", .. names]).OrErrorAsync()).Reply is { } reply)
        {
            return [.. names.Zip(reply.Items()).Where(pair => pair.Second.IsNull).Select(pair => pair.First)];
        }

        // A server refuses a command without its arguments before it checks any right. Each refusal counts as an error there.
        using var connection = await LineConnection.OpenAsync(address, access, CancellationToken.None);
        var missing = new List<string>();
        foreach (var name in CommandCatalog.OfCopy(info))
        {
            if ((await connection.AskAsync([name], access.Timeout)).Contains("unknown command", StringComparison.Ordinal))
            {
                missing.Add(name);
            }
        }

        return missing;
    }

    // Trying UNPAUSE could end another client's pause.
    private static async Task<HoldRefusal?> TryHoldAsync(ServerConnection server, string user)
    {
        var (_, error) = await server.AskAsync("CLIENT", "PAUSE", "never", "WRITE").OrErrorAsync();
        if (error?.Fault == ServerFault.Denied || await SetupProbe.MayRunAsync(server, user, "CLIENT", "UNPAUSE") == false)
        {
            return new HoldRefusal($"User {user} may not run CLIENT PAUSE and CLIENT UNPAUSE.", IsDenied: true);
        }

        return error is { IsRefusal: true } && !error.Message.Contains("timeout", StringComparison.Ordinal)
            ? new HoldRefusal($"It refuses CLIENT PAUSE: {error.Message.TrimEnd('.')}.", IsDenied: false) : null;
    }

    private static async Task<MoveReadiness> WithLinkAsync(ServerConnection server, MoveReadiness readiness, ServerInfo info)
    {
        // Each refusal is an entry in the server's ACL log, so one call finds out whether DRYRUN is allowed.
        if (await SetupProbe.MayRunAsync(server, "default", Streamed[0]) is not { } defaultMaySync)
        {
            return readiness;
        }

        readiness = readiness with { NeedsDefaultUser = !defaultMaySync && info["valkey_version"] == "9.0.0" };
        var (config, _) = await server.AskAsync("CONFIG", "GET", "masteruser").OrErrorAsync();
        if (config?.Texts().GetValueOrDefault("masteruser") is not { } named)
        {
            return readiness;
        }

        var user = named.Length > 0 ? named : "default";
        var allowed = await Task.WhenAll(Streamed.Select(command => SetupProbe.MayRunAsync(server, user, command)));
        var lacking = Streamed.Where((_, i) => allowed[i] == false).Select(words => words[0] == "CLUSTER" ? "CLUSTER SYNCSLOTS" : words[0]);
        return readiness with { LinkUser = user, LinkLacks = [.. lacking] };
    }
}
