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

    /// <param name="keyed">The commands with keys between two polls.</param>
    /// <param name="slots">The growth of each slot's counters between them.</param>
    public static double Unattributed(IReadOnlyList<CommandCalls> keyed, IReadOnlyList<SlotCounters> slots)
    {
        double Growth(Func<string, bool> matches) => keyed.Where(command => matches(command.Name)).Sum(command => command.Micros);
        var scripts = Growth(IsScript);

        // Such a script leaves only reply bytes in its slot. Without that sign, all of the slots' time may be the scripts'.
        var others = slots.Any(slot => slot is { BytesIn: 0, BytesOut: > 0 }) ? Growth(name => !IsScript(name)) : 0;
        return Math.Max(0, Math.Min(scripts, scripts + others - slots.Sum(slot => (double)slot.CpuMicros)));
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
