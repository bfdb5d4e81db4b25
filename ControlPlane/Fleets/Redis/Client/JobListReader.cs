using System.Collections.Immutable;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>Reads the migrations that one server lists, on one connection. One caller at a time.</summary>
internal sealed class JobListReader
{
    /// <summary>Valkey keeps 1,000 ended jobs, in 440 kB. From this many, asking whether any has begun is cheaper than listing.</summary>
    private const int LongList = 100;

    private const int AclEntries = 10;

    /// <summary>An older entry of the ACL log belongs to an earlier job.</summary>
    private const double RecentSeconds = 60;

    private (NodeSetup Setup, ImmutableArray<EngineJob> Jobs)? last;
    private string? lastCalls;

    /// <inheritdoc cref="SetupProbe.ReadAsync"/>
    /// <param name="mayReuse">An unchanged long list need not be read again.</param>
    public async Task<(NodeSetup Setup, ImmutableArray<EngineJob> Jobs)> ReadAsync(
        ServerConnection server, NodeSetup? earlier, bool mayReuse)
    {
        var calls = IsLong ? await MigrationCallsAsync(server) : null;
        if (mayReuse && calls is not null && calls == lastCalls && earlier is not null)
        {
            return (earlier, last!.Value.Jobs);
        }

        var (setup, jobs) = await SetupProbe.ReadAsync(server, earlier);
        (last, lastCalls) = ((setup, await WithDenialsAsync(server, jobs)), calls);
        return last.Value;
    }

    /// <summary>The next reading may take two round trips, so other commands must not be pipelined behind it.</summary>
    public bool IsLong =>
        last is { Setup.Dialect: MigrationDialect.Export, Jobs: { Length: >= LongList } jobs } && !jobs.Any(job => job.IsLive);

    // No job begins on a server without one of these commands.
    private static async Task<string> MigrationCallsAsync(ServerConnection server)
    {
        var info = new ServerInfo((await server.AskAsync("INFO", "commandstats")).ToString());
        return $"{info["cmdstat_cluster|migrateslots"]} {info["cmdstat_cluster|syncslots"]}";
    }

    // Valkey writes why it refused a command of an import only to its log. The ACL log has the most common reason.
    private async Task<ImmutableArray<EngineJob>> WithDenialsAsync(ServerConnection server, ImmutableArray<EngineJob> jobs)
    {
        var known = (last?.Jobs ?? jobs).Where(job => job.HasRefusedCommand).DistinctBy(job => job.Id).ToDictionary(job => job.Id);
        var denial = jobs.Any(job => job.HasRefusedCommand && !known.ContainsKey(job.Id)) ? await NewestDenialAsync(server) : null;
        return
        [
            .. jobs.Select(job => !job.HasRefusedCommand ? job
                : job with { Denial = known.TryGetValue(job.Id, out var before) ? before.Denial : denial }),
        ];
    }

    private static async Task<AclDenial?> NewestDenialAsync(ServerConnection server)
    {
        var (log, _) = await server.AskAsync("ACL", "LOG", AclEntries).OrErrorAsync();
        return log?.Items().Select(entry => AclDenial.OfImport(entry.Texts(), RecentSeconds)).FirstOrDefault(found => found is not null);
    }
}
