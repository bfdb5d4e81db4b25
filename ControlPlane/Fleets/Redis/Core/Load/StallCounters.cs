using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>Finds the work between two replies to INFO that can have stalled a server.</summary>
internal static class StallCounters
{
    /// <summary>A command with this mean holds up clients in each call.</summary>
    private const double LongCallMicros = 100_000;

    public static StallEvidence Between(ServerInfo before, ServerInfo after)
    {
        double Growth(string counter) => Math.Max(0, after.Number(counter) - before.Number(counter));
        var (cpu, busy) = (1000 * (after.CpuSeconds - before.CpuSeconds), 1000 * (after.BusySeconds - before.BusySeconds));
        List<Blocker> blockers =
        [
            new(BlockerKind.Fork, Growth("total_forks") > 0 ? after.Number("latest_fork_usec") / 1000.0 : 0),
            // The server gives an fsync two seconds, then counts it and blocks in its write.
            new(BlockerKind.Fsync, Growth("aof_delayed_fsync") > 0 ? double.PositiveInfinity : 0),
            new(BlockerKind.Sync, HasLoaded(before, after) ? double.PositiveInfinity : 0),
            new(BlockerKind.Migration, after.ShowsMigrationSince(before) ? busy : 0),
        ];
        if (cpu is not { } used)
        {
            return new StallEvidence(null, blockers);
        }

        // Times are elapsed, so a process that is held charges the wait to whatever was running.
        var held = Math.Max(0, busy - (SlotDeltas.WorkingShare * used));
        double Worked(double ms) => Math.Clamp(ms - held, 0, Math.Max(0, used));
        var commands = after.CallsSince(before).Select(c => new Blocker(BlockerKind.Command, BlockedMs(c, before, Worked), c.Name));
        blockers.Add(commands.MaxBy(command => command.Ms) ?? new Blocker(BlockerKind.Command, 0));
        blockers.Add(new Blocker(BlockerKind.Expiry, Worked(Growth("expire_cycle_cpu_milliseconds"))));
        return new StallEvidence(used, blockers);
    }

    // A small sync fits between two polls.
    private static bool HasLoaded(ServerInfo before, ServerInfo after) =>
        before.Number("master_sync_in_progress") + after.Number("master_sync_in_progress") > 0
        || before["rdb_last_load_keys_loaded"] != after["rdb_last_load_keys_loaded"];

    private static double BlockedMs(CommandCalls calls, ServerInfo before, Func<double, double> worked)
    {
        // A pause of the process hardly ever falls into one of so few calls.
        if (calls.Micros >= LongCallMicros * calls.Calls && !CommandLoad.IsPoll(calls.Name))
        {
            return calls.Micros / 1000.0;
        }

        // Many short calls are no stall. A busy core stretches a long one, but not beyond a few times its CPU time.
        var usual = before.Part($"cmdstat_{calls.Name}", "usec_per_call") ?? LongCallMicros;
        var excess = Math.Max(0, calls.Micros - (4 * Math.Max(1, usual) * calls.Calls)) / 1000;
        return 4 * worked(excess) > excess ? excess : 0;
    }
}
