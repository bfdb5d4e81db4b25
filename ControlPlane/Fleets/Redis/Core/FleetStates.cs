using System.Collections.Immutable;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Fleets.Accounts.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core;

/// <summary>What the load poller adds to the fleet's state.</summary>
/// <param name="Reports">The latest report of each node, by id.</param>
/// <param name="HotKeys">Null if no server tracks them.</param>
internal sealed record LoadReadings(IReadOnlyDictionary<string, LoadReport> Reports, IReadOnlyList<ServerHotKey>? HotKeys)
{
    public static readonly LoadReadings None = new(new Dictionary<string, LoadReport>(), null);

    /// <summary>Of the servers that answered, by id.</summary>
    public IReadOnlyDictionary<string, ServerReading> Servers { get; init; } = new Dictionary<string, ServerReading>();
}

/// <summary>What the polls and probes have found out about one server.</summary>
/// <param name="Plateau">The millicores at which it is throttled now; null if it is not.</param>
internal sealed record ServerReading(
    CpuAccount? Cpu, LoadSplit? Split, int? Plateau, RoundTrip? RoundTrip, IReadOnlyList<CostlyKey> Keys, string? NoSlowLog,
    MemoryExplanation? Memory, string? NoHotKeys)
{
    /// <inheritdoc cref="JobScheduler.SampledBytesOf"/>
    public long SampledBytes { get; init; }

    /// <summary>Its slots that have too many keys to be weighed.</summary>
    public IReadOnlyList<SlotCounters> Crowded { get; init; } = [];

    /// <inheritdoc cref="ServerAccount.Clients"/>
    public IReadOnlyList<BlamedClients> Clients { get; init; } = [];

    /// <inheritdoc cref="ServerAccount.NoClientList"/>
    public string? NoClientList { get; init; }
}

/// <summary>Translates a view and a ledger into the state behind the port.</summary>
internal static class FleetStates
{
    /// <param name="assumed">The capacity of a server about which nothing is stated.</param>
    public static FleetState Of(
        ClusterView view, Ledger ledger, LoadReadings readings, NodeCapacity assumed, double comfortZone, MovePolicy policy)
    {
        NodeUse? UseOf(Server server) => readings.Reports.GetValueOrDefault(server.Id)?.Status.Use;

        var record = ledger.Record;
        var limits = new ServerLimits(view.Topology, assumed, comfortZone, s => UseOf(s)?.NetworkBytesPerSecond ?? 0);
        var shardOf = view.Shards.SelectMany(s => s.Servers.Select(server => (server.Id, Shard: s))).ToDictionary(p => p.Id, p => p.Shard);
        var reverts = ledger.Moves.Values.Where(m => m.Base != 0).GroupBy(m => m.Base).ToDictionary(g => g.Key, g => g.Last().Id);
        List<FleetNode> nodes =
        [
            .. from s in view.Servers
               let reading = readings.Servers.GetValueOrDefault(s.Id)
               let ceiling = record.Ceilings.GetValueOrDefault(s.Id)
               let own = limits.Of(s, ceiling)
               let polled = AccountOf(s, own.Sources, reading)
               let account = reading?.Cpu?.AddTo(polled) ?? polled
               select NodeOf(s, shardOf.GetValueOrDefault(s.Id), UseOf(s), own.Capacity, view.At) with
               {
                   Account = account,
                   ConfiguredCapacity = ceiling is null ? null : own.Capacity with { CpuMillicores = ceiling.Stated },
                   Problems = [.. ProblemsOf(s, view, reading), .. AccountAlerts.Of(account, own.Capacity, reading?.Plateau > 0)],
                   MayEvictBytes = s.IsCapped ? 0 : MemoryRoom.AllowanceOf(s.Latest?.Info, policy),
               },
        ];
        var costs = new MoveCosts(view, record, readings);
        return new FleetState(
            record.ClusterId, view.Map, nodes,
            record.Limits, record.Halt is not null, record.Halt?.By ?? "", default,
            [.. ledger.Moves.Values.Select(m =>
                StatusOf(m, view.At.ToUnixTimeMilliseconds()) with { RolledBackBy = reverts.GetValueOrDefault(m.Id) })],
            view.Servers.Max(s => s.Latest?.At))
        {
            HaltedAt = record.Halt?.At,
            Retiring = record.Draining,
            Draining = [.. view.Shards.Where(s => record.Draining.Contains(s.Id)).Select(s => s.Primary.NodeId).Order()],
            OwnLayout = view.Layout,
            AdviceOnly = MoveChecks.AdviceOnly(view, policy),
            NeedsAllowMoves = !policy.AllowMoves && MoveChecks.AdviceOnly(view, policy with { AllowMoves = true }) is null,
            IsResharding = view.Topology.Unclaimed > 0 || view.Servers.Any(server => server.IsMigrating),
            LoadEstimated = view.Shards.Select(s => s.Primary).Select(p => Diagnosis.Stats(p, policy.User) is { } why
                ? "The load of slots is estimated from their key counts, or from a MONITOR window. Plans for load wait for such a window. "
                    + Diagnosis.Describe(p, why) : null)
                .FirstOrDefault(reason => reason is not null),
            Alerts = [.. FleetAlerts.Of(view, nodes, ledger, policy)],
            BlockedSource = view.Shards.Select(shard => MoveChecks.WhyNoSource(shard.Primary, view, policy))
                .FirstOrDefault(reason => reason is not null),
            HotKeys = readings.HotKeys,
            Stalls = costs.Stalls(ledger.Moves.Values),
            RefusedTargets = costs.RefusedTargets(),
            CopyRates = costs.CopyRates(),
        };
    }

    /// <summary>The ceilings after a reading. It is the same instance if none has changed.</summary>
    public static ImmutableDictionary<string, CpuCeiling> Ceilings(
        ClusterView view, ClusterRecord record, LoadReadings readings, int assumed)
    {
        var next = record.Ceilings.RemoveRange(record.Ceilings.Keys.Except(view.Servers.Select(server => server.Id)));
        foreach (var server in view.Servers.Where(server => readings.Servers.ContainsKey(server.Id) && server.Now is not null))
        {
            var reading = readings.Servers[server.Id];
            var ceiling = CpuCeiling.Next(
                next.GetValueOrDefault(server.Id), reading.Plateau, reading.Cpu?.Parts.Total ?? 0, server.Stated.CpuMillicores ?? assumed,
                server.Now!.Info["run_id"], view.At);
            next = ceiling is null ? next.Remove(server.Id) : next.SetItem(server.Id, ceiling);
        }

        return next;
    }

    private static IEnumerable<NodeProblem> ProblemsOf(Server server, ClusterView view, ServerReading? reading) =>
        ServerConditions.ProblemsOf(server, view.Topology).Where(problem =>
            problem.Kind != ConditionTable.ClientBuffers.Kind || !MemoryAccount.OverstatesBuffers(server.Now?.Info, reading?.Memory));

    private static ServerAccount AccountOf(Server server, LimitSources limits, ServerReading? reading) => new(server.Host, limits)
    {
        Split = reading?.Split ?? (server.Latest?.Setup.Stats == SlotStats.Enabled ? LoadSplit.Counters : LoadSplit.Guess),
        CostlyKeys = reading?.Keys ?? [],
        Memory = reading?.Memory,
        Clients = reading?.Clients ?? [],
        NoClientList = reading?.NoClientList,
        NoHotKeys = reading?.NoHotKeys,
        NoSlowLog = reading?.NoSlowLog,
        Spins = server.Latest?.Info.Spins == true,
        RoundTrip = reading?.RoundTrip,
        Resident = server.Resident,
        PeakBytes = Math.Max(server.Latest?.Info.Number("used_memory_peak") ?? 0, server.Latest?.Info.UsedMemory ?? 0),
    };

    private static FleetNode NodeOf(Server server, RedisShard? shard, NodeUse? use, NodeCapacity capacity, DateTimeOffset now)
    {
        var (info, address) = (server.Latest?.Info, ServerAddress.Parse(server.Name.Split('~')[0]) ?? new ServerAddress("", 0));
        var member = new Member(
            server.NodeId, server.Name, server.Zone, capacity, new NodeAddresses(address.Host, address.Port, 0, 0, 0));
        use ??= new NodeUse(double.NaN, 0, 0, 0);
        return new FleetNode(
            member, server.HealthAt(now), use with { MemoryBytes = info?.UsedMemory ?? 0 },
            info?.Number("connected_clients") ?? 0, info?.Version ?? "", shard is null ? [] : [LoadReports.RoleOf(server, shard)],
            new Dictionary<NodeId, int>(), server.Latest?.At)
        {
            ServerId = server.Id,
            RunId = info?["run_id"] ?? "",
            HasIoThreads = server.Latest?.Setup.IoThreads > 1 || info?.HasIoThreads == true,
            Aliases = server.Aliases,
            ClientState = info?.ClientState,
            LacksMemoryLimit = !server.HasMemoryLimit,
            Vitals = server.Now?.Info.VitalsAt(server.Now.At) is { } vitals
                ? vitals with { Connections = ConnectionRoom.Of(server.Now.Info, server.Now.Setup.Settings) } : null,

            // A replica that has restarted is empty until its sync, and then holds what its primary does.
            Evicts = !server.IsCapped && (info?.IsFullByDesign == true || shard?.Primary.Latest?.Info.IsFullByDesign == true),
            RefusesPolls = server.PollError != PollError.None,
        };
    }

    private static MigrationStatus StatusOf(SlotMove move, long now)
    {
        var copied = move.Phase.IsCommitted() ? 1 : move.Progress.Copied;
        var seconds = move.Phase is MigrationPhase.Shadowing ? (now - move.Job!.SentUnixMs) / 1000.0 : 0;
        return new MigrationStatus(
            move.Id, move.PlanHash, move.Number, move.Segment, move.From, move.To, move.Phase, move.Paused, (long)(copied * move.Keys),
            (long)(copied * move.Bytes), move.Keys, move.Bytes, seconds > 0 ? copied * move.Bytes / seconds : 0, 0, 0, move.Log)
        {
            Slots = move.Slots.ToString(),
            WaitingFor = move.Progress.WaitingFor,
            IsHeld = move.Progress.IsHeld,
            EvictedKeys = move.Job?.Slots.Ranges[0].First == move.Slots.Ranges[0].First ? move.Job.Evicted : 0,
            ExpectedStallMs = move.Job?.Expected?.LongestMs,
            StallMs = move.Job?.StallMs,
            Harm = move.Job?.Harm,
            Verification = move.Job?.Verification,
            Base = move.Base,
            Attempt = move.Attempt,
            EtaSeconds = seconds > 0 && copied > 0 ? seconds * (1 - copied) / copied : null,
            CopyMs = move.Job is { HandedOverUnixMs: > 0 } job ? job.HandedOverUnixMs - job.SentUnixMs : 0,
        };
    }
}
