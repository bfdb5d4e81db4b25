using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>Finds the CPU time of scripts without a shebang, which Valkey charges to no slot.</summary>
internal static class ScriptTime
{
    private const double AlertShare = 0.2;
    private const double AlertMillicores = 10;

    /// <param name="slots">The growth of each slot's counters between the two polls.</param>
    public static double Unattributed(ServerInfo before, ServerInfo after, IReadOnlyList<SlotCounters> slots)
    {
        double Growth(Func<string, bool> matches) => after.CommandMicros(matches) - before.CommandMicros(matches);
        var scripts = Growth(IsScript);

        // Such a script leaves only reply bytes in its slot. Without that sign, all of the slots' time may be the scripts'.
        var others = slots.Any(slot => slot is { BytesIn: 0, BytesOut: > 0 }) ? Growth(name => !IsScript(name) && !IsPoll(name)) : 0;
        return Math.Max(0, Math.Min(scripts, scripts + others - slots.Sum(slot => (double)slot.CpuMicros)));
    }

    /// <summary>Null while the unattributed part is too small to mislead.</summary>
    public static FleetAlert? Alert(string server, double unattributedMillicores, double serverMillicores) =>
        unattributedMillicores < Math.Max(AlertMillicores, AlertShare * serverMillicores) ? null : new FleetAlert(
            $"Script time on {server} belongs to no slot",
            $"{100 * unattributedMillicores / serverMillicores:0} % of the CPU of {server} is in scripts without a shebang, and the server "
            + "does not say which slots they use. Heatmaps, forecasts and plans leave that load out. Begin each script with #!lua, "
            + "or use functions.");

    private static bool IsScript(string command) => command is "eval" or "evalsha" or "eval_ro" or "evalsha_ro" or "fcall" or "fcall_ro";

    private static bool IsPoll(string command) => command == "info" || command.Contains('|', StringComparison.Ordinal);
}
