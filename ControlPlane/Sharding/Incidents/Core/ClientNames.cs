using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Names the clients behind a condition.</summary>
internal static class ClientNames
{
    /// <summary>Empty if no client is known, or the condition is not about clients.</summary>
    public static string CauseOf(Condition condition, FleetState state)
    {
        var account = state.Nodes.FirstOrDefault(node => node.Member.Name == condition.Subject)?.Account;
        string Named(string lead, string cause) => NamedClient.Sentence(lead, account?.ClientsOf(cause)).TrimStart();

        if (condition.Rule == ConditionTable.ClientBuffers)
        {
            return Named("The buffers belong to", BlamedClients.Buffers);
        }

        return condition.Rule == ConditionTable.LimitNear && condition.Instance == "connections"
            ? Named("The connections come from", BlamedClients.OpenConnections) : "";
    }
}
