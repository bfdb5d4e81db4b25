using System.Collections.Immutable;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>Reads what one server knows of a job's slots, in less time than a poll takes.</summary>
internal sealed class JobReader(ServerConnection server, SlotJob job)
{
    /// <exception cref="ServerException">The server refused, or did not answer.</exception>
    public async Task<ServerInfo> InfoAsync() => new((await server.AskAsync(
        "INFO", "server", "clients", "memory", "persistence", "stats", "replication", "commandstats", "keyspace")).ToString());

    /// <summary>Counts the keys of a source. Every later change shows in counters that are read after it.</summary>
    public async Task<KeyCount> CountOnSourceAsync(ServerInfo before)
    {
        var keys = await CountAsync(before.HasOtherDatabases);
        return new KeyCount(keys, KeyActivity.Of(before)) { SpansDatabases = before.HasOtherDatabases };
    }

    /// <summary>Counts the keys of a target that owns the slots. Every earlier change shows in the sample's counters.</summary>
    public async Task<KeyCount> CountOnTargetAsync(bool spansDatabases)
    {
        var keys = await CountAsync(spansDatabases);
        var idleRanges = Task.WhenAll(job.Slots.Ranges.Select(IsIdleAsync));
        var info = InfoAsync();
        await Task.WhenAll(idleRanges, info);
        return new KeyCount(keys, KeyActivity.Of(await info)) { AreSlotsIdle = !(await idleRanges).Contains(false) };
    }

    /// <param name="counts">False while writes are held, since the count cannot change.</param>
    public async Task<JobReading> ReadSourceAsync(bool counts, bool listsJobs)
    {
        var live = listsJobs ? await LiveJobsAsync() : (ImmutableArray<EngineJob>?)null;
        var info = await InfoAsync();

        // A count of all databases is refused once the slots are gone, and the ownership below then voids it anyway.
        var (sample, error) = counts && info["role"] == "master" ? await CountOnSourceAsync(info).OrErrorAsync() : default;
        if (await OwnsSlotsAsync())
        {
            return error is null ? new JobReading(info, OwnsSlots: true) { Sample = sample, Live = live } : throw error;
        }

        return new JobReading(await InfoAsync(), OwnsSlots: false) { Live = live };
    }

    public async Task<JobReading> ReadTargetAsync(bool spansDatabases, bool listsJobs)
    {
        var live = listsJobs ? await LiveJobsAsync() : (ImmutableArray<EngineJob>?)null;
        var (info, owns) = (InfoAsync(), OwnsSlotsAsync());
        await Task.WhenAll(info, owns);
        var sample = await owns ? await CountOnTargetAsync(spansDatabases) : null;
        return new JobReading(await info, await owns) { Sample = sample, Live = live };
    }

    public async Task<ImmutableArray<EngineJob>> LiveJobsAsync() =>
        [.. (await SetupProbe.JobsAsync(server, job.Dialect)).Jobs.Where(listed => listed.IsLive && listed.Slots == job.Slots)];

    private Task<long> CountAsync(bool spansDatabases) =>
        spansDatabases ? SlotKeys.CountInAllDatabasesAsync(server, job.Slots) : SlotKeys.CountAsync(server, job.Slots);

    private async Task<bool> OwnsSlotsAsync() => NodeEntry.ParseAll((await server.AskAsync("CLUSTER", "NODES")).ToString())
        .Any(line => line.IsSelf && line.Slots.Overlaps(job.Slots));

    // The counters of a slot begin at zero when it is imported, and are absent without slot statistics.
    private async Task<bool> IsIdleAsync(SlotRange range)
    {
        var (reply, _) = await server.AskAsync("CLUSTER", "SLOT-STATS", "SLOTSRANGE", range.First, range.Last).OrErrorAsync();
        return reply is not null && Array.TrueForAll(reply.Items(), slot => slot[1].Texts().GetValueOrDefault("network-bytes-in") == "0");
    }
}
