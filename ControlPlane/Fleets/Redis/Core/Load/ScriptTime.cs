using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>Moving averages of a server's CPU and of the part that belongs to no slot, in millicores.</summary>
/// <param name="Latest">The unattributed CPU of the last interval.</param>
internal readonly record struct ScriptShare(double Server, double Unattributed, double Latest)
{
    private const double Weight = 0.2;

    // A script that runs between SLOT-STATS and INFO looks unattributed for one interval, so only what two intervals share counts.
    public ScriptShare After(double server, double unattributed) => new(
        double.Lerp(Server, server, Weight), double.Lerp(Unattributed, Math.Min(Latest, unattributed), Weight), unattributed);
}

/// <summary>Finds the CPU time of scripts without a shebang, which Valkey charges to no slot once they call a command.</summary>
internal static class ScriptTime
{
    private const double AlertShare = 0.2;
    private const double AlertMillicores = 10;

    /// <summary>A call of a script with a key is longer than this, and most requests without a key are shorter.</summary>
    private const double RequestBytes = 64;

    /// <summary>The slots are read before INFO, so their sums differ from its totals by this share for no reason.</summary>
    private const double Skew = 0.15;

    /// <param name="keyed">The commands with keys between two polls.</param>
    /// <param name="slots">The growth of each slot's counters between them.</param>
    /// <param name="received">The bytes that clients sent.</param>
    public static CommandCalls Unattributed(
        IReadOnlyList<CommandCalls> keyed, IReadOnlyList<SlotCounters> slots, double received, long keylessCalls)
    {
        var scripts = keyed.Where(command => IsScript(command.Name)).ToList();
        var (calls, micros) = (scripts.Sum(command => command.Calls), scripts.Sum(command => command.Micros));
        if (micros == 0)
        {
            return default;
        }

        // Such a script leaves only reply bytes in its slot. Without a sign of that, all of the slots' time may be the scripts'.
        var missing = received - slots.Sum(slot => slot.Stretch * slot.BytesIn) - (RequestBytes * keylessCalls);
        var isSeen = missing > Skew * received || slots.Any(slot => slot is { BytesIn: 0, BytesOut: > 0 });
        var inCommands = isSeen ? keyed.Sum(command => command.Micros) : micros;
        var unattributed = Math.Clamp(inCommands - slots.Sum(slot => slot.CpuMicros + slot.StallMicros), 0, micros);
        return new CommandCalls(CommandLoad.Scripts, isSeen ? (long)((double)calls * unattributed / micros) : 0, unattributed);
    }

    /// <summary>Null while the unattributed part is too small to mislead.</summary>
    public static FleetAlert? Alert(string server, ScriptShare share) =>
        share.Unattributed < Math.Max(AlertMillicores, AlertShare * share.Server) ? null : new FleetAlert(
            $"Script time on {server} belongs to no slot",
            $"{100 * share.Unattributed / share.Server:0} % of the CPU of {server} is in scripts without a shebang, and the server "
            + "does not say which slots they use. Heatmaps, forecasts and plans leave that load out. Begin each script with #!lua, "
            + "or use functions.");

    private static bool IsScript(string command) => command is "eval" or "evalsha" or "eval_ro" or "evalsha_ro" or "fcall" or "fcall_ro";
}
