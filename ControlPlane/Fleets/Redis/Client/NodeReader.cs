using System.Collections.Immutable;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>What a poll reads besides the topology.</summary>
[Flags]
internal enum PollDepth
{
    Topology = 0,
    Load = 1,

    /// <summary>Setup and migrations. They are also read on a new connection, and every half minute.</summary>
    Jobs = 2,

    /// <summary>Rights that polls do not use.</summary>
    Rights = 4,
}

/// <summary>Polls the server at one address, and reconnects to it. One caller at a time.</summary>
internal sealed class NodeReader(ServerAddress address, RedisAccess access, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan SetupKept = TimeSpan.FromSeconds(30);

    /// <summary>A poll waits this long for a server that failed before. The attempt goes on, and a later poll gets its result.</summary>
    private static readonly TimeSpan ShortWait = TimeSpan.FromMilliseconds(200);

    private readonly CancellationTokenSource closing = new();
    private Task<ServerConnection>? connecting;
    private NodeSnapshot? last;
    private DateTimeOffset setupAt;

    /// <summary>Why the last poll failed; null if it did not.</summary>
    public ServerException? Error { get; private set; }

    /// <summary>Null unless connected.</summary>
    public ServerConnection? Connection => connecting is { IsCompletedSuccessfully: true } done ? done.Result : null;

    /// <summary>Null if the server cannot be read; <see cref="Error"/> says why.</summary>
    public async Task<NodeSnapshot?> PollAsync(PollDepth depth, CancellationToken cancellation)
    {
        if (Connection is { IsBroken: true } || connecting is { IsFaulted: true })
        {
            Error = connecting!.Exception?.InnerException as ServerException ?? Error;
            Connection?.Dispose();
            (connecting, last) = (null, null);
        }

        connecting ??= ServerConnection.OpenAsync(address, access, closing.Token);
        try
        {
            last = await ReadAsync(
                await connecting.WaitAsync(Error is null ? Timeout.InfiniteTimeSpan : ShortWait, time, cancellation), depth);
            Error = null;
            return last;
        }
        catch (ServerException e)
        {
            Error = e;
        }
        catch (Exception e) when (e is FormatException or InvalidCastException)
        {
            Error = new ServerException(ServerFault.Misconfigured, $"Its reply cannot be read: {e.Message}");
        }
        catch (TimeoutException)
        {
            // Still connecting: the earlier error stands.
        }

        return null;
    }

    public void Dispose()
    {
        closing.Cancel();
        _ = connecting?.ContinueWith(
            done => (done.IsCompletedSuccessfully ? done.Result : null)?.Dispose(), CancellationToken.None, TaskContinuationOptions.None,
            TaskScheduler.Default);
        closing.Dispose();
    }

    private static SlotCounters ParseCounters(RedisResult entry)
    {
        var (counters, fields) = (new SlotCounters((int)entry[0], 0, 0, 0, 0), entry[1]);
        for (var i = 0; i + 1 < fields.Length; i += 2)
        {
            counters = fields[i].ToString() switch
            {
                "key-count" => counters with { Keys = (long)fields[i + 1] },
                "cpu-usec" => counters with { CpuMicros = (long)fields[i + 1] },
                "network-bytes-in" => counters with { BytesIn = (long)fields[i + 1] },
                "network-bytes-out" => counters with { BytesOut = (long)fields[i + 1] },
                "memory-bytes" => counters with { MemoryBytes = (long)fields[i + 1] },
                _ => counters,
            };
        }

        return counters;
    }

    // The order matters. A job that has ended shows its result in CLUSTER NODES, and INFO's offset covers the slots listed there.
    private async Task<NodeSnapshot> ReadAsync(ServerConnection server, PollDepth depth)
    {
        var clusterInfo = await ClusterInfoAsync(server);
        var (setup, jobs) = (last?.Setup ?? new NodeSetup(MigrationDialect.None, SlotStats.Unsupported), last?.Jobs ?? []);
        if (last is null || depth.HasFlag(PollDepth.Jobs) || time.GetUtcNow() - setupAt > SetupKept || last.Info.HasMigrationFork
            || jobs.Any(job => job.IsLive))
        {
            ((setup, jobs), setupAt) = (await SetupProbe.ReadAsync(server, access, last?.Setup.Dialect), time.GetUtcNow());
        }

        setup = depth.HasFlag(PollDepth.Rights) ? await SetupProbe.WithRightsAsync(server, access, setup) : setup;
        var view = NodeEntry.ParseAll((await server.AskAsync("CLUSTER", "NODES")).ToString());
        var self = view.FirstOrDefault(line => line.IsSelf)
            ?? throw new FormatException("CLUSTER NODES has no line for the server itself.");
        var owned = view.FirstOrDefault(line => line.Id == (self.PrimaryId ?? self.Id))?.Slots ?? SlotSet.Empty;

        // INFO is sent right behind the counters, so that both describe the same moment.
        var counters = depth.HasFlag(PollDepth.Load) ? CountersAsync(server, setup.Stats, owned) : Task.FromResult<Counted?>(null);
        var (info, at) = (server.AskAsync("INFO"), time.GetUtcNow());
        await Task.WhenAll(counters, info);
        var counted = await counters;
        setup = counted is not null && counted.Stats != setup.Stats ? setup with { Stats = counted.Stats } : setup;
        return new NodeSnapshot(address, at, new ServerInfo((await info).ToString()), clusterInfo["cluster_state"] == "ok", view, setup)
        {
            Jobs = jobs,
            Counters = counted?.Slots,
        };
    }

    private static async Task<ServerInfo> ClusterInfoAsync(ServerConnection server) =>
        await server.AskAsync("CLUSTER", "INFO").OrErrorAsync() switch
        {
            ({ } reply, _) => new ServerInfo(reply.ToString()),
            (_, { } e) when e.Fault == ServerFault.UnknownCommand
                || e.Message.Contains("cluster support disabled", StringComparison.Ordinal) =>
                throw new ServerException(
                    ServerFault.Misconfigured, "It is not a cluster node. Name a server that runs with \"cluster-enabled yes\"."),
            (_, var e) => throw e!,
        };

    private static async Task<Counted?> CountersAsync(ServerConnection server, SlotStats stats, SlotSet owned)
    {
        if (stats is SlotStats.Denied or SlotStats.Unsupported)
        {
            var keys = await Task.WhenAll(owned.Slots.Select(slot => server.AskAsync("CLUSTER", "COUNTKEYSINSLOT", slot)));
            return new Counted(stats, [.. owned.Slots.Zip(keys, (slot, count) => new SlotCounters(slot, (long)count, 0, 0, 0))]);
        }

        // The setting and the right can change between two probes of the setup.
        var (reply, error) = await server.AskAsync("CLUSTER", "SLOT-STATS", "SLOTSRANGE", 0, Slot.Count - 1).OrErrorAsync();
        if (reply is null)
        {
            return error!.Fault == ServerFault.Denied ? await CountersAsync(server, SlotStats.Denied, owned) : throw error;
        }

        var entries = reply.Items();
        stats = entries.Length == 0 ? stats : entries[0][1].Fields().ContainsKey("cpu-usec") ? SlotStats.Enabled : SlotStats.Disabled;
        return new Counted(stats, [.. entries.Select(ParseCounters)]);
    }

    private sealed record Counted(SlotStats Stats, ImmutableArray<SlotCounters> Slots);
}
