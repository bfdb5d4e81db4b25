using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Sharding.Health.Core;

/// <summary>Words the cause of stalls, or what was ruled out.</summary>
internal static class StallText
{
    public static string CauseOf(IReadOnlyList<ServerStall> stalls, FleetNode node)
    {
        var total = stalls.Sum(stall => stall.Wait.Ms);
        var explained = stalls.Where(stall => stall.Cause is not null).GroupBy(stall => stall.Cause! with { Ms = 0 }).ToList();
        if (explained.Find(same => 2 * same.Sum(stall => stall.Wait.Ms) > total) is { } main)
        {
            return $"Cause: {Describe(main.Key, node, main)}";
        }

        var ruledOut = string.Join(", ", stalls.SelectMany(stall => stall.Blockers).Select(blocker => blocker.Kind)
            .Except(explained.Select(same => same.Key.Kind)).Order().Select(NameOf));
        return IncidentText.Join(
            IncidentText.UnknownCause, ruledOut.Length > 0 ? $"Ruled out: {ruledOut}." : "Its counters of that time rule nothing out.",
            "Check its host for swapping, a slow disk or a paused process, and the network path to it.");
    }

    private static string NameOf(BlockerKind kind) => kind switch
    {
        BlockerKind.Command => "costly commands",
        BlockerKind.Fork => "forks",
        BlockerKind.Fsync => "delayed fsyncs",
        BlockerKind.Sync => "full syncs",
        BlockerKind.Migration => "slot migrations",
        _ => "expiry",
    };

    private static string Describe(Blocker cause, FleetNode node, IEnumerable<ServerStall> stalls) => cause.Kind switch
    {
        BlockerKind.Command => $"the command {cause.Command!.Replace('|', ' ').ToUpperInvariant()}{KeyOf(cause, node, stalls)}. "
            + (cause.Command == "del" ? "Delete large values with UNLINK." : "Divide its work into shorter calls."),
        BlockerKind.Fork => "forks for saves or syncs. Save on a replica, and turn transparent huge pages off.",
        BlockerKind.Fsync => "the AOF's fsync is late (aof_delayed_fsync). Give the AOF a faster disk, or one of its own.",
        BlockerKind.Sync => "a full sync from its primary. If syncs repeat, raise repl-backlog-size.",
        BlockerKind.Migration => "another tool's slot migration. Move fewer slots at once.",
        _ => "the expiry of keys. Turn lazyfree-lazy-expire on, and add jitter to TTLs.",
    };

    // The log also has keys of earlier stalls. A poll that waited too is dated at its request.
    private static string KeyOf(Blocker cause, FleetNode node, IEnumerable<ServerStall> stalls)
    {
        var (shortest, began) = (stalls.Min(stall => stall.Wait.Ms), stalls.Min(stall => stall.Wait.From).AddSeconds(-1));
        var keys = node.Account?.CostlyKeys.Where(k => k.Command == cause.Command && 2 * k.LongestMs > shortest && k.SlowAt >= began);
        return keys?.ToList() switch
        {
            [var only] => $" on {only.Name.Key}",
            [var first, ..] => $" on {first.Name.Key} and other keys",
            _ => "",
        };
    }
}
