using System.Collections.Immutable;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>Finds out what a server supports by trying commands, since versions mislead. It changes nothing.</summary>
internal static class SetupProbe
{
    private const string CancelRight = "cluster|cancelslotmigrations";

    public static async Task<SlotStats> StatsAsync(ServerConnection server) =>
        (await server.AskAsync("CLUSTER", "SLOT-STATS", "ORDERBY", "cpu-usec", "LIMIT", 1).OrErrorAsync()).Error?.Fault switch
        {
            null => SlotStats.Enabled,
            ServerFault.Denied => SlotStats.Denied,
            ServerFault.UnknownCommand => SlotStats.Unsupported,
            _ => SlotStats.Disabled,
        };

    /// <summary>The server's migrations and its setup, except for <see cref="StatsAsync"/>.</summary>
    /// <param name="earlier">What an earlier probe on this connection found; null before the first.</param>
    public static async Task<(NodeSetup Setup, ImmutableArray<EngineJob> Jobs)> ReadAsync(
        ServerConnection server, RedisAccess access, NodeSetup? earlier)
    {
        var (found, jobs, deniedJobs) = await JobsAsync(server, earlier?.Dialect);
        var (reply, configError) = await server.AskAsync("CONFIG", "GET", "masterauth", "tls-replication", "tls-cluster", "port")
            .OrErrorAsync();
        var config = reply?.Texts();
        var setup = new NodeSetup(found, earlier?.Stats ?? SlotStats.Unsupported)
        {
            Denied = [.. new[] { deniedJobs, configError?.Right }.OfType<string>().Where(right => right.Length > 0)],
            RequiresAuth = server.RequiresAuth,
            HasPrimaryAuth = config?.GetValueOrDefault("masterauth") is { } password ? password.Length > 0 : null,
            LacksTlsReplication = access.UsesTls && config?.GetValueOrDefault("tls-replication") == "no"
                && (config.GetValueOrDefault("port") == "0" || config.GetValueOrDefault("tls-cluster") == "yes"),
        };
        return (setup, jobs);
    }

    /// <summary>Adds the rights that only moves and hot keys need. The server checks a right before it rejects invalid arguments.</summary>
    public static async Task<NodeSetup> WithRightsAsync(ServerConnection server, RedisAccess access, NodeSetup setup)
    {
        var errors = new List<ServerException?>
        {
            (await server.AskAsync("CLUSTER", "COUNTKEYSINSLOT", 0).OrErrorAsync()).Error,
            (await server.AskAsync("CLUSTER", "GETKEYSINSLOT", 0, 0).OrErrorAsync()).Error,
            (await server.AskAsync("MEMORY", "USAGE", "shardconsole-probe").OrErrorAsync()).Error,
            (await server.AskAsync("HOTKEYS", "GET").OrErrorAsync()).Error,
        };
        if (setup.Dialect == MigrationDialect.Export)
        {
            errors.Add((await server.AskAsync("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", Slot.Count, 0, "NODE", "-").OrErrorAsync()).Error);
            var mayCancel = await MayRunAsync(server, access.User, "CLUSTER", "CANCELSLOTMIGRATIONS");
            errors.Add(mayCancel == false ? ServerConnection.Denied(access.User, CancelRight) : null);
            var (config, _) = await server.AskAsync("CONFIG", "GET", "masteruser").OrErrorAsync();
            var user = config?.Texts().GetValueOrDefault("masteruser");
            setup = setup with
            {
                Unchecked = mayCancel is null ? [CancelRight] : [],
                WeakPrimaryUser = user is { Length: > 0 } && await MayRunAsync(server, user, "CLUSTER", "SYNCSLOTS", "ACK") == false
                    ? user : null,
            };
        }

        return setup with { Denied = [.. setup.Denied.Union(errors.Where(e => e?.Fault == ServerFault.Denied).Select(e => e!.Right))] };
    }

    /// <summary>Null if ACL DRYRUN is not available.</summary>
    private static async Task<bool?> MayRunAsync(ServerConnection server, string user, params string[] command) =>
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
                case (_, { Fault: ServerFault.Refused } refused):
                    throw refused;
            }
        }

        return (MigrationDialect.None, [], null);
    }
}
