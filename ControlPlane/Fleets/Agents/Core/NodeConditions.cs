using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Agents.Core;

/// <summary>Finds the rows of the table of conditions that a node's account shows.</summary>
internal static class NodeConditions
{
    private const double FullShare = 0.99, BufferShare = 0.25;

    /// <summary>An election or a cut-over refuses requests for fewer seconds, and clients retry those.</summary>
    private const int LastingSeconds = 6;

    private const string ErrorsTitle = "Clients get errors";

    private static readonly (string Code, int Seconds, string Remedy)[] Replies =
    [
        ("MISCONF", 1, "check its disk"), ("CLUSTERDOWN", LastingSeconds, "check that every shard has a leader"),
        ("TRYAGAIN", LastingSeconds, "check the migrations, and the speed of its disk"),
        ("UNKNOWN", LastingSeconds, "check why leaders keep changing"),
    ];

    /// <param name="reading">It has an account.</param>
    public static IEnumerable<NodeProblem> Of(FleetNode node, NodeReading reading)
    {
        var (account, errors) = (reading.Latest!, reading.ErrorSeconds);
        var isAtMaxClients = node.ConnectedClients >= account.Clients.MaxClients || errors.ContainsKey(NodeMeter.Rejections);
        var answered = Array.FindAll(Replies, reply => errors.GetValueOrDefault(reply.Code) >= reply.Seconds);
        var replies = answered.Select(reply => $"The node has just answered {reply.Code}: {reply.Remedy}.");
        (ConditionRule Rule, string Title, string? Detail)[] rows =
        [
            (ConditionTable.MemoryFull, "Memory full", WhyFull(account)),
            (ConditionTable.ConnectionLimit, "Connection limit reached", isAtMaxClients
                ? $"The node refuses more than {account.Clients.MaxClients} connections. Close idle clients, or raise "
                    + "ClientProtocol:MaxClients and its limit of open files." : null),
            (ConditionTable.MemoryErrors, ErrorsTitle, errors.ContainsKey("OOM")
                ? "The node has just answered OOM: raise maxmemory, or free memory." : null),
            (ConditionTable.ClientErrors, ErrorsTitle, string.Join(' ', replies)),
            (ConditionTable.ClientBuffers, "Client buffers fill the memory", BufferTrouble(account.Memory)),
        ];

        // None is a fault: a full node still stores what other leaders commit, and counts for their quorum.
        return rows.Where(row => row.Detail is { Length: > 0 }).Select(row => new NodeProblem(row.Title, row.Detail!)
        {
            Impact = row.Rule.ImpactOn(ownsSlots: node.Replicas.Any(FleetNode.Leads)),
            Kind = row.Rule.Kind,
            IsLocal = row.Rule == ConditionTable.ClientErrors && answered is [("MISCONF", _, _)],
        });
    }

    private static string? WhyFull(NodeAccount account)
    {
        var (memory, policy) = (account.Memory, EvictionPolicy.Find(account.Memory.Policy));
        var cannotEvict = policy?.Order == EvictionOrder.None || (policy?.IsVolatile == true && account.Keys.Expiring == 0);
        return cannotEvict && memory.Max > 0 && memory.Used >= FullShare * memory.Max
            ? $"The node uses {Words.Bytes(memory.Used)} of its maxmemory of {Words.Bytes(memory.Max)} and cannot evict, so it refuses "
                + "writes with OOM. Raise --max-memory-bytes, delete keys, or add a node." : null;
    }

    private static string? BufferTrouble(NodeMemory memory)
    {
        var (buffers, limit) = (memory.ClientBuffers, memory.IsBoundByMax() ? memory.Max : memory.Limit);
        return buffers >= Math.Max(CostlyKey.BigBytes, BufferShare * limit)
            ? $"Client buffers hold {Words.Bytes(buffers)}, beside a memory limit of {Words.Bytes(limit)}. CLIENT LIST shows who does not "
                + "read its replies (omem), and ClientProtocol:NodeOutputBytes limits them." : null;
    }
}
