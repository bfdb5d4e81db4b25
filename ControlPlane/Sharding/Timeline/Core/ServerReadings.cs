using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Sharding.Timeline.Core;

/// <summary>A server's process as it was last seen.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
internal sealed record ProcessMark(string RunId, long FullSyncs);

/// <summary>Picks what is recorded of a server.</summary>
internal static class ServerReadings
{
    /// <summary>The causes that are stored of a calm server, and of a busy one.</summary>
    private const int CalmCauses = 2, BusyCauses = 6;

    private const double Busy = 0.6;

    public static ServerFigures FiguresOf(FleetNode node, ClientFigures? clients)
    {
        // Our nodes report zeros until their first measurement.
        if (node is { Account: null, Use: { CpuMillicores: 0, MemoryBytes: 0 } })
        {
            return new ServerFigures(node.Member.Name, null, null, null, null, null);
        }

        static double? Known(double? value) => value is { } number && double.IsFinite(number) ? number : null;
        var capacity = node.Member.Capacity;
        var cpu = node.Account is { Cpu: null } ? null : Known(node.Use.CpuMillicores / capacity.CpuMillicores);
        var latency = clients?.RoundTripMs;
        return new ServerFigures(
            node.Member.Name, cpu, cpu, Known((double)node.Use.MemoryBytes / capacity.MemoryBytes), Known(latency),
            Known(clients?.ErrorsPerSecond))
        {
            HitRatio = Known(clients?.HitRatio),
        };
    }

    public static ServerExplanation Leading(ServerExplanation server)
    {
        var causes = server.Causes.Take(server.Utilisation > Busy ? BusyCauses : CalmCauses).Select(cause => cause with { Excess = null });
        return new ServerExplanation(server.Node, server.Utilisation, server.Capacity, [.. causes], [])
        {
            Limits = server.Limits,
            Split = server.Split,
            Change = server.Change,
            Memory = server.Memory is { } memory ? memory with { Causes = [.. memory.Causes.Take(CalmCauses)] } : null,
        };
    }

    public static IEnumerable<ServerEvent> EventsOf(string server, ProcessMark before, ProcessMark now, DateTimeOffset at)
    {
        var hasRestarted = now.RunId != before.RunId;
        if (hasRestarted)
        {
            yield return new ServerEvent(at, TimelineEventKind.Restart, server, 1);
        }

        if (now.FullSyncs - (hasRestarted ? 0 : before.FullSyncs) is > 0 and var syncs)
        {
            yield return new ServerEvent(at, TimelineEventKind.FullSync, server, syncs);
        }
    }
}
