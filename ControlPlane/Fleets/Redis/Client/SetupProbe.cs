using System.Collections.Immutable;
using System.Security.Cryptography;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>Finds out what a server supports by trying commands, since versions mislead. It changes nothing.</summary>
internal static class SetupProbe
{
    public static async Task<SlotStats> StatsAsync(ServerConnection server) =>
        (await server.AskAsync("CLUSTER", "SLOT-STATS", "ORDERBY", "cpu-usec", "LIMIT", 1).OrErrorAsync()).Error?.Fault switch
        {
            null => SlotStats.Enabled,
            ServerFault.Denied => SlotStats.Denied,
            ServerFault.Refused when await server.AskAsync("CLUSTER", "SLOT-STATS", "SLOTSRANGE", 0, 0).OrErrorAsync() is (_, null) =>
                SlotStats.Disabled,
            _ => SlotStats.Unsupported,
        };

    /// <summary>The server's migrations, and a setup with their dialect.</summary>
    /// <param name="earlier">What an earlier probe on this connection found; null before the first.</param>
    public static async Task<(NodeSetup Setup, ImmutableArray<EngineJob> Jobs)> ReadAsync(ServerConnection server, NodeSetup? earlier)
    {
        var (found, jobs, denied) = await JobsAsync(server, earlier?.Dialect);
        var setup = new NodeSetup(found, earlier?.Stats ?? SlotStats.Unsupported)
        {
            Denied = denied is null ? [] : [denied],
            RequiresAuth = server.RequiresAuth,
            MayCancel = earlier?.MayCancel,
            Readiness = earlier?.Readiness,
        };
        return (setup, jobs);
    }

    /// <summary>Asks for the settings that the checks need.</summary>
    /// <param name="checksAuth">Also whether it has a password for its peers. The reply then holds that password.</param>
    public static Task<(RedisResult? Reply, ServerException? Error)> ConfigAsync(ServerConnection server, bool checksAuth)
    {
        object[] arguments =
        [
            "GET", "tls-replication", "tls-cluster", "port", "io-threads", "min-replicas-to-write", "cluster-databases",
            "cluster-announce-client-ipv?", "cluster-node-timeout", "lazyfree-lazy-server-del", "aof-use-rdb-preamble",
            "repl-diskless-load",
            .. ClientSettings.Names.Except(["min-replicas-to-write"]),
        ];
        return server.AskAsync("CONFIG", checksAuth ? [.. arguments, "masterauth"] : arguments).OrErrorAsync();
    }

    /// <summary>Adds the answer of <see cref="ConfigAsync"/>.</summary>
    public static NodeSetup WithConfig(NodeSetup setup, (RedisResult? Reply, ServerException? Error) answer, RedisAccess access)
    {
        var (reply, error) = answer;
        var config = reply?.Texts();
        long? Number(string name) => long.TryParse(config?.GetValueOrDefault(name), out var value) ? value : null;

        return setup with
        {
            Denied = error?.Right is { Length: > 0 } right ? [.. setup.Denied.Union([right])] : setup.Denied,
            LacksConfig = error is { IsRefusal: true, Fault: not ServerFault.Denied },
            HasPrimaryAuth = config?.GetValueOrDefault("masterauth") is { } password ? password.Length > 0 : setup.HasPrimaryAuth,
            UsesTls = access.UsesTls,
            TlsFlags = access.TlsFlags,
            LacksTlsReplication = access.UsesTls && config?.GetValueOrDefault("tls-replication") == "no"
                && (config.GetValueOrDefault("port") == "0" || config.GetValueOrDefault("tls-cluster") == "yes"),
            AnnouncesClientAddress = config?.Any(setting =>
                setting.Key.StartsWith("cluster-announce", StringComparison.Ordinal) && setting.Value.Length > 0),
            Settings = config is null ? null : new ClientSettings(config),
            IoThreads = Number("io-threads"),
            MinReplicasToWrite = Number("min-replicas-to-write"),
            Databases = Number("cluster-databases"),
            NodeTimeoutMs = Number("cluster-node-timeout"),
            HasAofPreamble = config?.GetValueOrDefault("aof-use-rdb-preamble") is { } preamble ? preamble == "yes" : null,
            SwapsDatabaseOnSync = config?.GetValueOrDefault("repl-diskless-load") == "swapdb",
            FreesLazily = config?.GetValueOrDefault("lazyfree-lazy-server-del") == "yes",
        };
    }

    /// <summary>Null without ACL DRYRUN. Trying the command itself could cancel a migration.</summary>
    public static Task<bool?> MayCancelAsync(ServerConnection server, string user) =>
        MayRunAsync(server, user, "CLUSTER", "CANCELSLOTMIGRATIONS");

    /// <inheritdoc cref="NodeSnapshot.Libraries"/>
    public static async Task<IReadOnlyDictionary<string, string>?> LibrariesAsync(ServerConnection server) =>
        (await server.AskAsync("FUNCTION", "LIST", "WITHCODE").OrErrorAsync()).Reply?.Items().Select(library => library.Fields())
        .ToDictionary(
            library => library.GetValueOrDefault("library_name")?.ToString() ?? throw new FormatException("FUNCTION LIST has no name."),
            library => Convert.ToHexString(SHA256.HashData(
                (byte[]?)library.GetValueOrDefault("library_code") ?? throw new FormatException("FUNCTION LIST has no code."))));

    /// <inheritdoc cref="NodeSnapshot.Users"/>
    public static async Task<AclUsers?> UsersAsync(ServerConnection server) =>
        (await server.AskAsync("ACL", "LIST").OrErrorAsync()).Reply is { } reply
            ? new(reply.Items().Select(line => line.ToString())) : null;

    /// <summary>Adds the rights that only moves and hot keys need. The server checks a right before it rejects invalid arguments.</summary>
    public static async Task<NodeSetup> WithRightsAsync(ServerConnection server, RedisAccess access, NodeSetup setup)
    {
        var errors = new List<ServerException?>
        {
            (await server.AskAsync("CLUSTER", "COUNTKEYSINSLOT", 0).OrErrorAsync()).Error,
            (await server.AskAsync("CLUSTER", "GETKEYSINSLOT", 0, 0).OrErrorAsync()).Error,
            (await server.AskAsync("MEMORY", "USAGE", "shardconsole-probe").OrErrorAsync()).Error,
            (await server.AskAsync("OBJECT", "IDLETIME", "shardconsole-probe").OrErrorAsync()).Error,
            (await server.AskAsync("OBJECT", "FREQ", "shardconsole-probe").OrErrorAsync()).Error,
            setup.Dialect == MigrationDialect.Export ? null : (await server.AskAsync("HOTKEYS", "GET").OrErrorAsync()).Error,
            (await server.AskAsync("SLOWLOG", "GET", 0).OrErrorAsync()).Error,
            (await server.AskAsync("COMMANDLOG", "GET", 0, "large-reply").OrErrorAsync()).Error,
            (await server.AskAsync("CLIENT", "LIST", "ID", long.MaxValue).OrErrorAsync()).Error,
            setup.Dialect == MigrationDialect.Export ? (await server.AskAsync("ACL", "LOG", 0).OrErrorAsync()).Error : null,
        };
        setup = access.ChangesMembers ? await WithMemberRightsAsync(server, access.User, setup) : setup;
        return setup with { Denied = [.. setup.Denied.Union(errors.Where(e => e?.Fault == ServerFault.Denied).Select(e => e!.Right))] };
    }

    // Trying these commands could change the membership.
    private static async Task<NodeSetup> WithMemberRightsAsync(ServerConnection server, string user, NodeSetup setup)
    {
        foreach (var command in (string[][])[["meet", "-", "0"], ["replicate", "-"], ["reset"], ["forget", "-"]])
        {
            setup = await MayRunAsync(server, user, ["CLUSTER", .. command]) == false
                ? setup with { Denied = setup.Denied.Add($"cluster|{command[0]}") } : setup;
        }

        var (config, _) = await server.AskAsync("CONFIG", "GET", "cluster-allow-replica-migration").OrErrorAsync();
        return setup with { SyncsWhenEmptied = config?.Texts().ContainsValue("yes") == true };
    }

    /// <summary>Null if ACL DRYRUN is not available.</summary>
    public static async Task<bool?> MayRunAsync(ServerConnection server, string user, params string[] command) =>
        (await server.AskAsync("ACL", ["DRYRUN", user, .. command]).OrErrorAsync()).Reply is { } reply ? reply.ToString() == "OK" : null;

    /// <summary>The server's dialect and migrations, or the right that listing them needs.</summary>
    public static async Task<(MigrationDialect Dialect, ImmutableArray<EngineJob> Jobs, string? Denied)> JobsAsync(
        ServerConnection server, MigrationDialect? known)
    {
        foreach (var dialect in new[] { MigrationDialect.Export, MigrationDialect.Import }.Where(d => known is null || d == known))
        {
            object[] list = dialect == MigrationDialect.Export ? ["GETSLOTMIGRATIONS"] : ["MIGRATION", "STATUS", "ALL"];
            switch (await server.AskAsync("CLUSTER", list).OrErrorAsync())
            {
                case ({ } reply, _):
                    return (dialect, [.. reply.Items().Select(job => EngineJob.Parse(dialect, job.Texts()))], null);
                case (_, { Fault: ServerFault.Denied } denied):
                    return (dialect, [], denied.Right);
                // A proxy refuses what it does not offer in words of its own.
                case (_, { Fault: ServerFault.Refused } refused) when known is not null || !refused.IsRefusal:
                    throw refused;
            }
        }

        return (MigrationDialect.None, [], null);
    }
}
