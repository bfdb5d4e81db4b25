using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Fleets.Accounts.Core;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Agents.Core;

/// <summary>Gives one of our nodes the facts that a Valkey server has behind the port.</summary>
internal static class NodeAccounts
{
    private const string Unknown = "What else takes its CPU, its memory by part and its errors are unknown";

    /// <param name="reading">Null if the node sends no reports.</param>
    public static FleetNode AddTo(FleetNode node, NodeReading? reading)
    {
        if (reading is not { Latest: { } latest, Cpu: { } cpu })
        {
            return node with { NoAccount = $"{Unknown}, because no load report has arrived lately. Check its --control-plane." };
        }

        node = node with { RunId = $"{reading.Boot:x}" };
        var (memory, keys, isBound) = (latest.Memory, latest.Keys, latest.Memory.IsBoundByMax());
        var capacity = isBound ? node.Member.Capacity with { MemoryBytes = memory.Max } : node.Member.Capacity;
        var evictsExpiring = isBound && EvictionPolicy.Find(memory.Policy)?.IsVolatile == true;
        var limits = new LimitSources(LimitSource.Stated, isBound ? LimitSource.Maxmemory : LimitSource.Stated, LimitSource.Stated);
        var account = cpu.AddTo(new ServerAccount(node.Host, limits)
        {
            Split = LoadSplit.Counters,
            LeadsAndFollows = true,
            CostlyKeys = reading.Keys,
            Memory = reading.Memory,
            RoundTrip = reading.RoundTrip,
            Resident = isBound ? new ResidentMemory(memory.Resident, memory.Limit) : null,
        });

        // Collecting garbage and copying bytes have no timer. They follow other work, and the node's base load covers what lasts.
        account = account with { LastingKeyless = account.LastingKeyless - cpu.Keyless.GetValueOrDefault(CommandLoad.Unexplained) };
        return node with
        {
            Member = node.Member with { Capacity = capacity },
            Use = memory.Counted(node.Use),
            Account = account,
            Evicts = node.Evicts || (evictsExpiring && 2 * keys.Expiring > keys.Held),
            Problems = [.. node.Problems, .. NodeConditions.Of(node, reading), .. AccountAlerts.Of(account, capacity, isThrottled: false)],
            Vitals = node.Health != NodeHealth.Alive ? null : new ServerVitals(reading.At, keys.Held, keys.Expiring)
            {
                EvictedKeys = keys.Evicted,
                Flushes = keys.Flushes,
                EvictsOnlyExpiring = evictsExpiring,
                Connections = new LimitUse(node.ConnectedClients, latest.Clients.MaxClients),
                DiskBytes = latest.Disk is { } disk ? new LimitUse(disk.SizeBytes - disk.FreeBytes, disk.SizeBytes) : null,
                IsDurable = true,
            },
        };
    }
}
