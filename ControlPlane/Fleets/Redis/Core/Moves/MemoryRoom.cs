using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>
/// Keeps a move from making its target evict more than the operator allows. Valkey evicts the target's own keys for an import; Redis
/// does so afterwards. It also keeps the target's resident memory below the limit of its container, which no eviction does.
/// </summary>
internal static class MemoryRoom
{
    /// <summary>The most keys or elements that a server is asked to list or weigh in one step.</summary>
    public const int MostWeighed = 250_000;

    public const double MostFull = ResidentMemory.MostFull;

    /// <summary>A running job is cancelled at this ratio, which clients' writes can reach meanwhile.</summary>
    private const double CancelAt = 0.95;

    /// <summary>Samples can be old or too high, so only this share of their sum counts.</summary>
    private const double SampledShare = 0.8;

    /// <summary>With less room to spare, a copy could fill the target between two polls.</summary>
    private const long LeastSpareBytes = 256 << 20;

    /// <summary>What slots can hold without being weighed: twice their estimate, and all data that the samples do not explain.</summary>
    /// <param name="ofAllSlots">The bytes that the samples of all of the source's slots account for.</param>
    public static long AtMost(Server source, long estimate, long ofAllSlots)
    {
        var info = source.Now!.Info;
        var (all, dataset) = (info.Number("used_memory") - info.Number("used_memory_startup"), info.Number("used_memory_dataset"));
        if (info.HasOtherDatabases || dataset <= 0)
        {
            return all;
        }

        var unexplained = dataset - (long)(SampledShare * Math.Min(ofAllSlots, dataset));
        return Math.Min(all, (2 * estimate) + Math.Max(unexplained, LeastSpareBytes));
    }

    /// <inheritdoc cref="AtMost" path="/param"/>
    public static bool FitsUnweighed(RedisShard source, RedisShard target, long estimate, long ofAllSlots) =>
        Fits(new SlotsCase(source, target, AtMost(source.Primary, estimate, ofAllSlots), false, 0)).All(objection => objection is null);

    public static string TooManyKeys(int slot, long keys) => $"Slot {slot} has {keys} keys, too many to weigh without stalling the server.";

    public static string Unweighable(RedisShard source, RedisShard target, string why) =>
        $"{source.Primary.Name}: {why} So {target.Primary.Name} needs room for what samples could miss. Raise its maxmemory, or choose "
        + "another primary.";

    /// <summary>The bytes that one plan may make a server evict; 0 without the operator's consent, or if it is no cache.</summary>
    public static long AllowanceOf(ServerInfo? server, MovePolicy policy)
    {
        if (server is not { IsCache: true })
        {
            return 0;
        }

        var isReplicated = server.Number("connected_slaves") > 0 || server["role"] == "slave";
        return isReplicated && EngineDefects.UnreplicatedEvictions.Affects(server) ? 0 : (long)(policy.EvictionShare * server.MemoryLimit);
    }

    /// <summary>The bytes that a server would evict to take slots of a size.</summary>
    public static long Eviction(ServerInfo server, long bytes) =>
        server.MemoryLimit > 0 ? Math.Max(0, Needed(server, bytes) - Math.Max(0, server.MemoryLimit - server.UsedMemory)) : 0;

    /// <summary>What the doctor says of a cache that is too full to take slots without the operator's consent.</summary>
    public static string? WhyNoTarget(Server server, MovePolicy policy) =>
        server.Now?.Info is { IsCache: true } info && policy.EvictionShare == 0 && info.UsedMemory > MostFull * info.MemoryLimit
            ? "This cache is full, so slots can move to it only if it evicts keys for them. To accept that, start ShardConsole with "
                + "--allow-eviction PERCENT, the share of its maxmemory that one plan may evict."
            : null;

    public static IEnumerable<Objection?> Fits(SlotsCase slots) =>
        slots.Target.Servers.Select(server => UsedFits(server, slots) ?? ResidentFits(server, slots.Bytes));

    public static IEnumerable<Objection?> Stays(CopyCase copy) => UsedStays(copy).Concat(copy.Target.Servers.Select(server => Objection.If(
        server is { Now: not null, Resident: { } resident } && resident.Bytes > CancelAt * resident.Limit, server,
        () => $"The resident memory of {server.Name} reached {Words.Percent(CancelAt)} of its memory limit during the copy.")));

    private static Objection? ResidentFits(Server server, long bytes)
    {
        var needed = Needed(server.Now!.Info, bytes);
        if (server.Resident is not { } resident || needed <= resident.FreeBytes)
        {
            return null;
        }

        return new Objection(
            server, $"{server.Name} has {Words.Bytes(resident.Bytes)} resident ({Words.Bytes(server.Now.Info.UsedMemory)} used), and "
            + $"another {Words.Bytes(needed)} for the slots would exceed {Words.Percent(MostFull)} of its memory limit of "
            + $"{Words.Bytes(resident.Limit)}. Turn on activedefrag, raise the limit, or move the slots to another primary.");
    }

    private static Objection? UsedFits(Server server, SlotsCase slots)
    {
        var info = server.Now!.Info;
        var (needed, free) = (Needed(info, slots.Bytes), Math.Max(0, (long)(MostFull * server.MemoryLimit) - info.UsedMemory));
        if (slots.MayEvict > 0 && info.IsCache && !server.IsCapped)
        {
            return Objection.If(Eviction(info, slots.Bytes) > slots.MayEvict, server, () =>
                $"{server.Name} would evict up to {Words.Bytes(Eviction(info, slots.Bytes))} for the slots, and --allow-eviction leaves "
                + $"this plan {Words.Bytes(slots.MayEvict)}. Raise that share, or let a later plan move them.");
        }

        var isTooFull = server.MemoryLimit > 0 && (needed > free || info.UsedMemory > MostFull * server.MemoryLimit);
        return Objection.If(isTooFull, server, () =>
            $"{server.Name} has {Words.Bytes(free)} free below {Words.Percent(MostFull)} of its {LimitOf(server)}, and the slots need "
            + $"{Words.Bytes(needed)}. Raise its {LimitOf(server)}, {EvictionAdvice(info)}or move the slots to another primary.");
    }

    private static string EvictionAdvice(ServerInfo info)
    {
        if (!info.IsCache)
        {
            return "";
        }

        var defect = EngineDefects.UnreplicatedEvictions;
        var upgrade = defect.Affects(info) && info.Number("connected_slaves") > 0 ? $"upgrade to {defect.UpgradeFor(info)} and " : "";
        return $"{upgrade}accept evictions with --allow-eviction, ";
    }

    // A cache is full by design, and its clients' writes evict too, so only the weighing before the job bounds what it evicts.
    private static IEnumerable<Objection?> UsedStays(CopyCase copy) => copy.Job.MayEvict > 0 ? [] : copy.Target.Servers
        .Select(server => Objection.If(
            server.MemoryLimit > 0 && server.Now?.Info.UsedMemory > CancelAt * server.MemoryLimit, server,
            () => $"{server.Name} reached {Words.Percent(CancelAt)} of its {LimitOf(server)} during the copy."))
        .Append(Objection.If(
            copy.Job.Evicted > 0, copy.Target.Primary, () => $"{copy.Target.Primary.Name} evicted keys during the copy."));

    private static string LimitOf(Server server) => server.IsCapped ? "memory limit" : "maxmemory";

    // Imported keys also pass through the replication backlog, which counts towards maxmemory.
    private static long Needed(ServerInfo info, long bytes) => (long)(ResidentMemory.KeyOverhead * bytes) + Math.Clamp(
        info.Number("repl_backlog_active") * (info.Number("repl_backlog_size") - info.Number("repl_backlog_histlen")), 0, bytes);
}
