using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Load.KeyGroups.Core;

/// <summary>Ranks what a node's CPU is spent on.</summary>
internal static class HeatCauses
{
    private const int MostSlots = 8;

    /// <summary>A cause with less of the node's CPU is not listed by itself.</summary>
    private const double LeastShare = 0.03;

    /// <summary>A key or a command with this share of a slot's load stands for the slot.</summary>
    private const double Majority = 0.5;

    public static ServerExplanation Of(FleetNode node, KeyGroupReport keys, IReadOnlyList<ServerHotKey> hotKeys)
    {
        var (account, capacity) = (node.Account, node.Member.Capacity);
        var total = node.Health != NodeHealth.Alive ? null : account is null ? node.Use.CpuMillicores : account.Cpu?.Total;
        var causes = total > 0 ? CausesOf(node, total.Value, keys, hotKeys).Where(cause => cause.Share >= LeastShare) : [];
        HeatCause[] limit = account?.Limits.Cpu != LimitSource.Measured ? []
            : [new(CauseKind.CpuLimit, null) { Millicores = capacity.CpuMillicores, MoveHelps = true }];
        string?[] unknown =
        [
            total is not null ? null : node.Health == NodeHealth.Alive ? "Its CPU is not measured." : "It does not respond.",
            account?.Split == LoadSplit.Guess ? $"The load of its slots is unknown. Open {HeatText.MonitorWindow}." : null,
            account?.Split == LoadSplit.Learning ? "Some clients pipeline. The shares are rough until a few more polls show which." : null,
            account?.Spins == true ? "Its main thread spins while it waits for I/O threads, so its CPU is overstated." : null,
            account?.NoSlowLog is { } why && why != keys.Unknown ? $"The keys of slow commands are unknown. {why}" : null,
            keys.Unknown,
        ];
        return new ServerExplanation(
            node.Member.Name, capacity.CpuMillicores > 0 ? total / capacity.CpuMillicores : null, capacity,
            [.. limit, .. causes.OrderByDescending(cause => cause.Share)], [.. unknown.OfType<string>()])
        {
            Cpu = total is null ? null : account?.Cpu,
            Limits = account?.Limits,
            Host = account?.Host,
            RoundTrip = account?.RoundTrip,
            Split = account?.Split ?? LoadSplit.Counters,
            IsMostlyKeyless = account?.IsMostlyKeyless(capacity) == true,
        };
    }

    private static List<HeatCause> CausesOf(FleetNode node, double total, KeyGroupReport keys, IReadOnlyList<ServerHotKey> hotKeys)
    {
        var (account, isPrimary) = (node.Account, node.Replicas.Any(FleetNode.Leads));
        var isKnown = account?.Split != LoadSplit.Guess && (isPrimary || account?.Split != LoadSplit.Sample);
        var slots = !isKnown ? [] : isPrimary ? keys.HotSlots.Where(slot => slot.Node == node.Member.Name)
            : from read in account?.ReadSlots ?? new Dictionary<int, double>()
              let known = keys.HotSlots.Concat(keys.Largest).FirstOrDefault(slot => slot.Slot == read.Key)
              select new HotSlot(read.Key, known?.Segment ?? -1, known?.Name, node.Member.Name, read.Value, 0, 0, 0, 0, false);

        // A primary's slots include the cost of replicating their writes.
        var ofSlots = account?.Cpu is { } cpu ? cpu.Slots + (isPrimary ? cpu.Replication : 0) : total;
        var costly = account?.CostlyKeys ?? [];
        var causes = slots.Where(slot => slot.Millicores >= LeastShare * total).OrderByDescending(slot => slot.Millicores).Take(MostSlots)
            .Select(slot => OfSlot(slot, Math.Min(1, slot.Millicores / total), node, costly, hotKeys)).ToList();
        var rest = Math.Max(0, (ofSlots / total) - causes.Sum(cause => cause.Share!.Value));

        // Where the slots' load is unknown, the logs still name some of it.
        var logged = costly.Where(key => !causes.Exists(cause => cause.Name == key.Name.Key))
            .Select(key => OfKey(key, Math.Min(key.Millicores, ofSlots) / total)).ToList();
        var slow = (account?.SlowCommands ?? []).Where(c => !causes.Concat(logged).Any(cause => cause.Command == c.Name))
            .Select(command => new HeatCause(CauseKind.SlowCommand, Math.Min(1, command.Millicores / total)) { Command = command.Name });
        List<HeatCause> commands = [.. logged, .. slow];
        rest -= isKnown ? 0 : commands.Sum(cause => cause.Share!.Value);
        return
        [
            .. causes, .. commands, new(isKnown ? CauseKind.Spread : CauseKind.Unknown, rest) { MoveHelps = isKnown },
            .. account?.Cpu is { } parts ? WithoutKey(account, parts) : [],
            new(CauseKind.Replication, isPrimary ? 0 : account?.Cpu?.Replication / total) { MoveHelps = true },
        ];
    }

    private static HeatCause OfSlot(
        HotSlot slot, double share, FleetNode node, IReadOnlyList<CostlyKey> costly, IReadOnlyList<ServerHotKey> hotKeys)
    {
        var key = slot.Key ?? hotKeys.FirstOrDefault(hot => hot.Slot == slot.Slot && hot.ShareOfSegment > Majority)?.Key;
        var culprit = costly.FirstOrDefault(known => known.Name.Slot == slot.Slot
            && (known.Millicores >= Majority * slot.Millicores
                || (known.IsBig && (key == known.Name.Key || (key is null && slot.HidesHotKey)))));
        var cause = culprit is not null ? OfKey(culprit, share)
            : new HeatCause(key is not null || slot.HidesHotKey ? CauseKind.HotKey : CauseKind.Tenant, share)
            {
                Name = key ?? slot.Name,
                Slot = slot.Slot,
                MoveHelps = slot.Millicores <= PlanLimits.ThresholdShare * (node.ConfiguredCapacity ?? node.Member.Capacity).CpuMillicores,
            };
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
        return named.Select(command => new HeatCause(CauseKind.Keyless, command.Millicores / cpu.Total) { Command = command.Name })
            .Append(new HeatCause(CauseKind.Keyless, (cpu.Keyless - named.Sum(command => command.Millicores)) / cpu.Total));
    }
}
