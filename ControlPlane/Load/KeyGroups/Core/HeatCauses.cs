using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Load.KeyGroups.Core;

/// <summary>Lists what a node's CPU is spent on.</summary>
internal static class HeatCauses
{
    /// <summary>A cause with less of the node's CPU is not listed by itself.</summary>
    private const double LeastShare = 0.03;

    /// <summary>A key or a command with this share of a slot's load stands for the slot.</summary>
    private const double Majority = 0.5;

    /// <summary>A share is shown as a range if that is this wide.</summary>
    private const double LeastRange = 0.1;

    /// <summary>Ratios of the capacity: of a calm server, and of a single cause that deserves a remedy even there.</summary>
    private const double CalmBelow = 0.5, NotableFrom = 0.2;

    /// <param name="slots">The hottest of all nodes.</param>
    /// <param name="usualOf">The baseline of all slots of a node.</param>
    /// <param name="noKeys">Why key names are missing; null if they are read.</param>
    /// <param name="seasonal">Each segment's seasonal baseline at this time; empty without a forecast.</param>
    /// <param name="overloadedSince">The real time at which a rise began its open episode; otherwise null.</param>
    public static ServerExplanation Of(
        FleetNode node, FleetState state, IReadOnlyList<HotSlot> slots, Func<FleetNode, Baseline?> usualOf, string? noKeys,
        IReadOnlyList<float> seasonal, DateTimeOffset? overloadedSince)
    {
        var (account, capacity) = (node.Account, node.Member.Capacity);
        var total = TotalOf(node);
        NodeCauses Of(FleetNode any) =>
            new(TotalOf(any)!.Value, CausesOf(any, TotalOf(any)!.Value, usualOf(any), slots, state.HotKeys ?? []));

        var peers = state.Nodes.Where(peer => peer.Id != node.Id && TotalOf(peer) > 0 && IsPrimary(peer) == IsPrimary(node));
        var causes = total > 0 ? CauseRanking.Of(Of(node), [.. peers.Select(Of)]) : [];

        // A load that started with the control plane has been above its baseline ever since.
        causes = causes.ConvertAll(cause => cause.Since < overloadedSince ? cause with { Since = overloadedSince } : cause);
        HeatCause[] limit = account?.Limits.Cpu != LimitSource.Measured ? []
            : [new(CauseKind.CpuLimit, null) { Millicores = capacity.CpuMillicores, MoveHelps = true }];

        // A young baseline counts a cause that came before it as usual, and its own noise as a rise.
        var isUndecided = account?.BaselineSeconds < Baseline.UsualSeconds && limit is [] && causes is [_, ..]
            && !CauseRanking.IsEvident(causes);
        if (isUndecided)
        {
            causes = [.. causes.Select(cause => cause with { Since = null, Excess = null }).OrderByDescending(cause => cause.Share)];
        }

        string?[] unknown =
        [
            isUndecided ? "The main cause is not known yet: the usual load takes ten minutes to learn. The list is by share." : null,
            total is not null ? null : node.Health == NodeHealth.Alive ? "Its CPU is not measured." : "It does not respond.",
            node.NoAccount,
            state.IsResharding ? "Slots are moving. On their source and target, the causes date from before that move." : null,
            account?.Split == LoadSplit.Guess ? $"The load of its slots is unknown. Open {HeatText.MonitorWindow}." : null,
            account?.Split == LoadSplit.Learning ? "Some clients pipeline. The shares are rough until a few more polls show which." : null,
            account?.EstimatesScripts == true ? "The server charges most scripts to no slot, so their slots' shares are estimates." : null,
            account?.NoClientList is { } unread ? $"The clients behind its causes are not named. {unread}" : null,
            account?.Spins == true ? "Its main thread spins while it waits for I/O threads, so its CPU is overstated." : null,
            account?.NoSlowLog is { } why && why != noKeys ? $"The keys of slow commands are unknown. {why}" : null,
            account?.NoHotKeys is { } reason && noKeys is null ? $"A hot key may go unnamed. {reason}" : null,
            causes is [{ Tied: true }, ..] ? "Some clients pipeline, and the load is too steady to tell which slot costs most." : null,
            noKeys,
        ];
        var isSeasonal = causes is [{ Slot: not null } or { Kind: CauseKind.Spread }, ..]
            && usualOf(node) is { } before && IsSeasonalRise(node, before, state, seasonal);
        var utilisation = capacity.CpuMillicores > 0 ? total / capacity.CpuMillicores : null;
        return new ServerExplanation(
            node.Member.Name, utilisation, capacity,
            [.. limit, .. causes.Select(cause => cause with { Harmless = IsHarmless(cause, utilisation) })], [.. unknown.OfType<string>()])
        {
            Cpu = total is null ? null : account?.Cpu,
            Memory = account?.Memory,
            Undecided = isUndecided,
            Change = capacity.CpuMillicores > 0 ? HeatText.Change(causes, total / capacity.CpuMillicores ?? 0, isSeasonal) : null,
            Limits = account?.Limits,
            Host = account?.Host,
            RoundTrip = node.Health == NodeHealth.Alive ? account?.RoundTrip : null,
            Split = account?.Split ?? LoadSplit.Counters,
            IsMostlyKeyless = account?.IsMostlyKeyless(capacity) == true,
        };
    }

    private static bool IsHarmless(HeatCause cause, double? utilisation) => utilisation < CalmBelow && cause.Kind switch
    {
        CauseKind.BigKey or CauseKind.SlowCommand => false,
        CauseKind.Spread or CauseKind.Replication => true,
        _ => cause.Share * utilisation < NotableFrom,
    };

    private static bool IsSeasonalRise(FleetNode node, Baseline before, FleetState state, IReadOnlyList<float> seasonal)
    {
        var led = state.Map.Shards.Select(shard => shard.Id).Where(shard => state.LeaderOf(shard) == node.Id).ToHashSet();
        var usual = state.Map.Owners.Zip(seasonal).Where(segment => led.Contains(segment.First)).Sum(segment => segment.Second);
        return node.Account is { Cpu: { } cpu } && before.IsRiseTo(usual, cpu.Slots + cpu.Replication);
    }

    private static bool IsPrimary(FleetNode node) => node.Replicas.Any(FleetNode.Leads);

    private static double? TotalOf(FleetNode node) => node switch
    {
        { Health: not NodeHealth.Alive } => null,
        { Account: { } account } => account.Cpu?.Total,
        _ => node.Use.CpuMillicores,
    };

    private static List<HeatCause> CausesOf(
        FleetNode node, double total, Baseline? usual, IReadOnlyList<HotSlot> hot, IReadOnlyList<ServerHotKey> hotKeys)
    {
        var (account, isPrimary) = (node.Account, IsPrimary(node));
        var isKnown = account?.Split != LoadSplit.Guess && (isPrimary || account?.Split != LoadSplit.Sample);
        var slots = !isKnown ? [] : isPrimary ? hot.Where(slot => slot.Node == node.Member.Name)
            : from read in account?.ReadSlots ?? new Dictionary<int, double>()
              let known = hot.FirstOrDefault(slot => slot.Slot == read.Key)
              select new HotSlot(read.Key, known?.Segment ?? -1, known?.Name, node.Member.Name, read.Value, 0, 0, 0, 0, false);

        // A primary's slots include the cost of replicating their writes.
        var follows = !isPrimary || account?.LeadsAndFollows == true;
        var undivided = node.NoAccount is null ? total : 0;
        var ofSlots = account?.Cpu is { } cpu ? cpu.Slots + (follows ? 0 : cpu.Replication) : undivided;
        var costly = account?.CostlyKeys ?? [];

        // What has no baseline of its own is taken to have changed as all slots have.
        HeatCause InStep(HeatCause cause) => cause with
        {
            UsualShare = cause.Share * usual?.Usual / Math.Max(1e-9, account?.Cpu?.Slots + account?.Cpu?.Replication ?? 0),
            Since = usual?.Since,
        };
        HeatCause Dated(HeatCause cause, Baseline? own) => own is null ? InStep(cause) : With(cause, own, total);

        var causes = slots.Where(slot => slot.Millicores >= LeastShare * total).OrderByDescending(slot => slot.Millicores)
            .Select(slot => Dated(OfSlot(slot, Math.Min(1, slot.Millicores / total), node, costly, hotKeys), slot.Usual)).ToList();
        var rest = Math.Max(0, (ofSlots / total) - causes.Sum(cause => cause.Share!.Value));

        // Where the slots' load is unknown, the logs still name some of it. Their times include stalls, so a known slot limits them.
        double LoadOf(int slot) => slots.FirstOrDefault(known => known.Slot == slot)?.Millicores ?? ofSlots;
        var logged = costly.Where(key => !causes.Exists(cause => cause.Name == key.Name.Key))
            .Select(key => OfKey(key, Math.Min(key.Millicores, LoadOf(key.Name.Slot)) / total)).ToList();
        var slow = (account?.SlowCommands ?? []).Where(c => !causes.Concat(logged).Any(cause => cause.Command == c.Name))
            .Select(command => new HeatCause(CauseKind.SlowCommand, Math.Min(1, command.Millicores / total)) { Command = command.Name });
        List<HeatCause> commands = [.. logged, .. slow];
        rest -= isKnown ? 0 : commands.Sum(cause => cause.Share!.Value);
        var spread = InStep(new HeatCause(isKnown ? CauseKind.Spread : CauseKind.Unknown, rest) { MoveHelps = isKnown });
        if (isKnown && isPrimary && usual is { } all)
        {
            var own = all.Usual * ofSlots / Math.Max(1e-9, account?.Cpu?.Slots + account?.Cpu?.Replication ?? ofSlots);
            spread = spread with { UsualShare = Math.Max(0, (own / total) - causes.Sum(cause => cause.UsualShare ?? 0)) };
        }

        List<HeatCause> found =
        [
            .. causes, .. commands.Select(InStep), spread, .. account?.Cpu is { } parts ? WithoutKey(account, parts) : [],
            InStep(new(CauseKind.Replication, follows ? account?.Cpu?.Replication / total : 0) { MoveHelps = true }),
        ];
        return found.FindAll(cause => cause.Share >= LeastShare);
    }

    private static HeatCause With(HeatCause cause, Baseline? usual, double total) =>
        cause with { UsualShare = usual?.Usual / total, Since = usual?.Since };

    private static HeatCause OfSlot(
        HotSlot slot, double share, FleetNode node, IReadOnlyList<CostlyKey> costly, IReadOnlyList<ServerHotKey> hotKeys)
    {
        var key = slot.Key ?? hotKeys.FirstOrDefault(hot => hot.Slot == slot.Slot && hot.ShareOfSegment > Majority)?.Key;
        var culprit = costly.FirstOrDefault(known => known.Name.Slot == slot.Slot
            && (known.Millicores >= Majority * slot.Millicores
                || (known is { IsBig: true, Command: not null } && (key == known.Name.Key || (key is null && slot.HidesHotKey)))));
        var cause = culprit is not null ? OfKey(culprit, share)
            : new HeatCause(key is not null || slot.HidesHotKey ? CauseKind.HotKey : CauseKind.Tenant, share)
            {
                Name = slot.HidesHotKey ? key : key ?? slot.Name,
                Slot = slot.Slot,
                MoveHelps = slot.Millicores <= PlanLimits.ThresholdShare * (node.ConfiguredCapacity ?? node.Member.Capacity).CpuMillicores,
            };
        if (node.Account?.SlotRanges.GetValueOrDefault(slot.Slot ?? -1) is { } range && share * (range.High - range.Low) >= LeastRange)
        {
            return cause with { ShareLow = share * range.Low, ShareHigh = Math.Min(1, share * range.High) };
        }

        return cause with { Measured = slot.LoadMeasured && cause.Kind == CauseKind.Tenant };
    }

    private static HeatCause OfKey(CostlyKey key, double share) => new(key.IsBig ? CauseKind.BigKey : CauseKind.SlowCommand, share)
    {
        Name = key.Name.Key,
        Slot = key.Name.Slot < 0 ? null : key.Name.Slot,
        Command = key.Command,
        Bytes = key.Bytes,
        LongestMs = key.LongestMs,
    };

    private static IEnumerable<HeatCause> WithoutKey(ServerAccount account, CpuParts cpu)
    {
        var named = account.KeylessCommands.Where(command => command.Millicores >= LeastShare * cpu.Total).ToList();
        HeatCause Of(CommandLoad command) => command.Name == CommandLoad.Unexplained
            ? new(CauseKind.Unexplained, command.Millicores / cpu.Total)
            : new(CauseKind.Keyless, command.Millicores / cpu.Total) { Command = command.Name, Clients = account.ClientsOf(command.Name) };

        return named.Select(command => With(Of(command), account.UsualKeyless.GetValueOrDefault(command.Name), cpu.Total))
            .Append(new HeatCause(CauseKind.Keyless, (cpu.Keyless - named.Sum(command => command.Millicores)) / cpu.Total));
    }
}
