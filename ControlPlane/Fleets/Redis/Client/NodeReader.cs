using System.Collections.Immutable;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using ShardConsole.Shared.Cluster;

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

    /// <summary>With <see cref="Load"/>: the slots of a calm server may be skipped.</summary>
    Sparing = 8,
}

/// <summary>Polls the server at one address, and reconnects to it. One caller at a time.</summary>
internal sealed class NodeReader(ServerAddress address, RedisAccess access, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan SetupKept = TimeSpan.FromSeconds(30), RefusalKept = TimeSpan.FromMinutes(10);

    /// <summary>A poll waits this long for a server that failed before. The attempt goes on, and a later poll gets its result.</summary>
    private static readonly TimeSpan ShortWait = TimeSpan.FromMilliseconds(200);

    /// <summary>The doctor inspects a large server's streams only in part. Each job inspects all of its own.</summary>
    private static readonly TimeSpan InspectFor = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource closing = new();
    private Task<ServerConnection>? connecting;
    private NodeSnapshot? last;
    private CounterSchedule schedule = new();
    private SlotSet countedSlots = SlotSet.Empty;
    private DateTimeOffset setupAt;
    private JobListReader jobList = new();
    private DateTimeOffset usersAt;
    private DateTimeOffset probedAt;
    private DateTimeOffset uncountedAt;
    private bool isCancelRightDue;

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
            (connecting, last, schedule, jobList) = (null, null, new CounterSchedule(), new JobListReader());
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
            Error = new ServerException(ServerFault.Misconfigured, $"The server's reply cannot be read: {e.Message}");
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

    // The order matters. A job that has ended shows its result in CLUSTER NODES, and INFO's offset covers the slots listed there.
    private async Task<NodeSnapshot> ReadAsync(ServerConnection server, PollDepth depth)
    {
        var clusterInfo = await ClusterInfoAsync(server);
        var isSetupDue = last is null || depth.HasFlag(PollDepth.Rights) || time.GetUtcNow() - setupAt > SetupKept;
        var readsJobs = isSetupDue || depth.HasFlag(PollDepth.Jobs) || last!.Info.HasMigrationFork || last.Jobs.Any(job => job.IsLive);
        var checksAuth = depth.HasFlag(PollDepth.Rights) || (readsJobs && access.MovesSlots);
        var (setup, jobs, nodes) = await ReadTopologyAsync(server, readsJobs, checksAuth, isSetupDue);
        var mayStartJob = depth.HasFlag(PollDepth.Jobs) && !jobs.Any(job => job.IsLive);
        isCancelRightDue |= isSetupDue || setup.MayCancel == false;

        // A denial keeps plans from being made, so it cannot wait for a job to be checked again.
        var asksCancelRight = depth.HasFlag(PollDepth.Jobs) || (isSetupDue && setup.MayCancel == false);
        if (setup.Dialect == MigrationDialect.Export && isCancelRightDue && asksCancelRight)
        {
            (setup, isCancelRightDue) = (setup with { MayCancel = await SetupProbe.MayCancelAsync(server, access.User) }, false);
        }

        var view = NodeEntry.ParseAll(nodes);
        var self = view.FirstOrDefault(line => line.IsSelf)
            ?? throw new FormatException("CLUSTER NODES has no line for the server itself.");
        if (self.ReplicatesInALoop(view))
        {
            // In that state Redis 8.8 hangs on SLOT-STATS, COUNTKEYSINSLOT and GETKEYSINSLOT, so those come after this check.
            throw new ServerException(
                ServerFault.Unreachable,
                "The server lists nodes of its shard as replicas of each other. After a failover this passes within seconds. "
                + "If it lasts, compare CLUSTER NODES on the shard's servers and check the cluster bus between them.");
        }

        if (isSetupDue)
        {
            (setup, setupAt) = (setup with { Stats = await SetupProbe.StatsAsync(server) }, time.GetUtcNow());
        }

        setup = depth.HasFlag(PollDepth.Rights) ? await SetupProbe.WithRightsAsync(server, access, setup) : setup;
        var users = last?.Users;
        if (last is null || depth.HasFlag(PollDepth.Rights)
            || (users is null ? time.GetUtcNow() - usersAt > RefusalKept : isSetupDue || (mayStartJob && self.IsPrimary)))
        {
            (users, usersAt) = (await SetupProbe.UsersAsync(server), time.GetUtcNow());
        }

        var owned = view.FirstOrDefault(line => line.Id == (self.PrimaryId ?? self.Id))?.Slots ?? SlotSet.Empty;
        var maySkip = depth.HasFlag(PollDepth.Sparing) && setup.Stats == SlotStats.Enabled && owned == countedSlots && Error is null
            && last?.Self.PrimaryId == self.PrimaryId && schedule.MaySkip(self.IsPrimary, time.GetUtcNow());
        var (counted, info, at) = await ReadLoadAsync(server, depth.HasFlag(PollDepth.Load) ? owned : null, setup, maySkip, clusterInfo);
        setup = counted is not null && counted.Stats != setup.Stats ? setup with { Stats = counted.Stats } : setup;
        setup = setup with { IsManaged = server.IsManaged = ManagedService.Runs(setup, info, self, access.User, users is not null) };
        if (setup.Dialect != MigrationDialect.None && (depth.HasFlag(PollDepth.Rights) || (isSetupDue && IsProbeDue(setup, info, users))))
        {
            (setup, probedAt) = (setup with { Readiness = await ProbeAsync(server, setup, info) }, time.GetUtcNow());
        }

        var latency = LatencyReader.ReadAsync(server, info, last?.Latency, at);
        var snapshot = new NodeSnapshot(address, at, info, info["cluster_state"] == "ok", view, setup)
        {
            Jobs = jobs,
            Users = users,
            Streams = depth.HasFlag(PollDepth.Rights) ? await InspectStreamsAsync(server, setup, info, self) : null,
            Counters = counted?.OrEven(owned, info),
            Footprints = counted is null ? [] : server.TakeFootprints(),
            IsCalm = depth.HasFlag(PollDepth.Load) && schedule.Add(info, at, counted is not null),
            PollError = (await server.AskAsync("PING").OrErrorAsync()).Error?.PollError ?? PollError.None,
            Errors = last?.Errors.Next(last.Info, info, at) ?? RecentErrors.None,
            Latency = await latency,
        };
        return info.Number("number_of_libraries") == 0 || !self.IsPrimary ? snapshot : snapshot with
        {
            Libraries = isSetupDue || mayStartJob || last!.Libraries?.Count == 0 ? await SetupProbe.LibrariesAsync(server) : last.Libraries,
        };
    }

    private async Task<MoveReadiness> ProbeAsync(ServerConnection server, NodeSetup setup, ServerInfo info)
    {
        var missing = setup.Readiness?.MissingCommands;
        if (missing is null && EngineDefects.SkippedCommands.Affects(info))
        {
            missing = await MoveProbe.MissingCommandsAsync(server, info, address, access);
        }

        return await MoveProbe.RunAsync(server, setup, info, access.User) with { MissingCommands = missing };
    }

    private async Task<StreamFindings?> InspectStreamsAsync(ServerConnection server, NodeSetup setup, ServerInfo info, NodeEntry self)
    {
        if (setup.Dialect == MigrationDialect.None || !self.IsPrimary || !PendingEntries.NeedsInspection(info, info))
        {
            return null;
        }

        using var limit = new CancellationTokenSource(InspectFor, time);
        return await new StreamInspector(server, PendingEntries.LeastMessages(info)).InspectAsync(self.Slots, info.Keys, limit.Token);
    }

    // The probe counts as an error on the server, so it is repeated only when its answer may have changed.
    private bool IsProbeDue(NodeSetup setup, ServerInfo info, AclUsers? users) => access.MovesSlots
        && (setup.Readiness is not { IsReady: true } || time.GetUtcNow() - probedAt > RefusalKept
            || (!setup.Readiness.HasTriedHold && EngineDefects.WhyHold(info, setup) is not null)
            || !info.Modules.SequenceEqual(last!.Info.Modules) || (users is not null && last.Users?.LostOn(users).Any() == true));

    // Pipelined, because on a saturated server each round trip waits for all clients, and delays the moves that relieve it.
    private async Task<(NodeSetup Setup, ImmutableArray<EngineJob> Jobs, string Nodes)> ReadTopologyAsync(
        ServerConnection server, bool readsJobs, bool checksAuth, bool isSetupDue)
    {
        var takesSeveral = last is null || jobList.IsLong;
        var listing = readsJobs ? jobList.ReadAsync(server, last?.Setup, !isSetupDue) : Task.FromResult((last!.Setup, last.Jobs));
        if (takesSeveral)
        {
            // Finding the dialect, or whether a long list has changed, has to precede CLUSTER NODES.
            await listing;
        }

        // Every refusal is an entry in the server's ACL log, so a server that refuses is asked less often.
        var config = readsJobs || last!.Setup.IoThreads is not null ? SetupProbe.ConfigAsync(server, checksAuth) : null;
        var nodes = server.AskAsync("CLUSTER", "NODES");
        await Task.WhenAll(listing, config ?? Task.CompletedTask, nodes);
        var (setup, jobs) = await listing;
        return (config is null ? setup : SetupProbe.WithConfig(setup, await config, access), jobs, (await nodes).ToString());
    }

    /// <param name="owned">Null if the poll is not one of the load.</param>
    private async Task<(SlotReading? Slots, ServerInfo Info, DateTimeOffset At)> ReadLoadAsync(
        ServerConnection server, SlotSet? owned, NodeSetup setup, bool maySkip, string clusterInfo)
    {
        // CLUSTER INFO has the counters of the cluster bus.
        async Task<ServerInfo> InfoAsync() => new($"{await server.AskAsync("INFO", "all")}\n{clusterInfo}");

        var at = time.GetUtcNow();
        if (owned is not { } slots)
        {
            return (null, await InfoAsync(), at);
        }

        if (maySkip && await InfoAsync() is var info && schedule.IsCalm(info, at))
        {
            return (null, info, at);
        }

        // INFO comes last, so that a reset of the counters while they are read shows in it.
        var countsKeys = at - uncountedAt > RefusalKept;
        var counted = await SlotStatsReader.ReadAsync(server, setup.Stats, slots, countsKeys, time);
        (at, countedSlots) = (time.GetUtcNow(), slots);
        uncountedAt = countsKeys && counted.Slots is null ? at : uncountedAt;
        return (counted, await InfoAsync(), at);
    }

    private static async Task<string> ClusterInfoAsync(ServerConnection server) =>
        await server.AskAsync("CLUSTER", "INFO").OrErrorAsync() switch
        {
            ({ } reply, _) => reply.ToString(),
            (_, { } e) when e.Fault == ServerFault.UnknownCommand
                || e.Message.Contains("cluster support disabled", StringComparison.Ordinal) =>
                throw new ServerException(
                    ServerFault.Misconfigured, "The server is not a cluster node. Name one that runs with \"cluster-enabled yes\"."),
            (_, var e) => throw e!,
        };
}
