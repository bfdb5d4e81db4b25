using System.Data.Common;
using System.Net.Sockets;
using Npgsql;

namespace ShardConsole.ControlPlane.Platform.Data.Postgres;

/// <param name="Timeline">Each promotion starts a higher one. It is 0 if the server does not tell, and null if it takes no writes.</param>
internal sealed record HostProbe(string Host, bool Responds, long? Timeline);

/// <summary>
/// Chooses the one host of the URL that all connections go to. Npgsql would use any writable host, including a former primary that was
/// restarted without being demoted.
/// </summary>
internal sealed class PostgresHosts(NpgsqlConnectionStringBuilder settings)
{
    private readonly string[] hosts = (settings.Host ?? "").Split(',');
    private readonly Lock gate = new();
    private volatile HostProbe? chosen;

    /// <summary>The first call connects if the URL has several hosts.</summary>
    public string Current => chosen?.Host ?? Refresh();

    /// <summary>The writable host on the highest timeline. The choice never returns to a lower timeline.</summary>
    public static HostProbe Choose(HostProbe? current, IReadOnlyList<HostProbe> probes) =>
        probes.Where(probe => probe.Timeline >= (current?.Timeline ?? 0)).MaxBy(probe => (probe.Timeline, probe.Host == current?.Host))
        ?? (current?.Timeline is null ? probes.FirstOrDefault(probe => !probe.Responds) ?? probes[0] : current);

    /// <summary>Probes all hosts and chooses again. It blocks for up to the connection timeout.</summary>
    public string Refresh()
    {
        if (hosts is [var only])
        {
            return only;
        }

        var probes = Task.WhenAll(hosts.Select(ProbeAsync)).GetAwaiter().GetResult();
        lock (gate)
        {
            return (chosen = Choose(chosen, probes)).Host;
        }
    }

    private static async Task<object?> QueryAsync(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync().ConfigureAwait(false);
    }

    private static async Task<long> TimelineAsync(NpgsqlConnection connection)
    {
        try
        {
            const string Sql = "SELECT ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint";
            return await QueryAsync(connection, Sql).ConfigureAwait(false) as long? ?? 0;
        }
        catch (PostgresException e) when (!e.IsTransient)
        {
            // Some hosted services have no WAL functions.
            return 0;
        }
    }

    private async Task<HostProbe> ProbeAsync(string host)
    {
        var one = new NpgsqlConnectionStringBuilder(settings.ConnectionString)
        {
            Host = host,
            Pooling = false,
            CommandTimeout = 3,
            CancellationTimeout = -1,
        };
        try
        {
            await using var connection = new NpgsqlConnection(one.ConnectionString);
            await connection.OpenAsync().ConfigureAwait(false);
            var isWritable = await QueryAsync(connection, "SHOW transaction_read_only").ConfigureAwait(false) is "off";
            return new HostProbe(host, Responds: true, isWritable ? await TimelineAsync(connection).ConfigureAwait(false) : null);
        }
        catch (Exception e) when (e is DbException or SocketException or IOException or TimeoutException)
        {
            // If no host is usable, the caller's own connection reports the cause.
            return new HostProbe(host, Responds: false, null);
        }
    }
}
