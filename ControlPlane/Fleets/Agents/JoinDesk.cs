using System.Security.Cryptography;
using System.Text;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.LocalCluster;
using ShardConsole.ControlPlane.Sharding.Members.Core;
using ShardConsole.Shared.Security;

namespace ShardConsole.ControlPlane.Fleets.Agents;

/// <summary>Issues join tokens. Nothing is kept of them but their id in the audit.</summary>
internal sealed class JoinDesk(IFleet fleet, ClusterKey key, FleetOptions options, AuditTrail audit, TimeProvider realTime) : IJoinDesk
{
    /// <inheritdoc/>
    public string KeyFileCommand() => (JoinCommand.Of(fleet.State, AgentProgram.Path, "URL", options.NodeCa.Length > 0)
        ?? "shardconsole node --name NAME --data FOLDER --bind ADDRESS --seed HOST:GOSSIPPORT --control-plane URL")
        + " --cluster-key-file cluster.key";

    /// <inheritdoc/>
    public async Task<(JoinTicket? Ticket, Outcome Outcome)> IssueAsync(TimeSpan life, string controlPlane, string by, CancellationToken cancellation)
    {
        if (JoinCommand.Of(fleet.State, AgentProgram.Path, controlPlane, options.NodeCa.Length > 0) is not { } command)
        {
            return (null, new Outcome("unavailable", "No node is reachable, so a new node could not fetch the cluster key. Try again when a node is up."));
        }

        var token = JoinToken.Issue(Encoding.UTF8.GetBytes(key.Value), RandomNumberGenerator.GetBytes(JoinToken.IdBytes), realTime.GetUtcNow() + life);
        await audit.AddAsync(by, "join-token-issued", token.Id, $"expires at {token.ExpiresAt:u}", cancellation);

        // In the environment, since others can read a command line.
        return (new JoinTicket(token.Id, token.ExpiresAt, token.Text, $"SHARDCONSOLE_JOIN_TOKEN={token.Text} {command}"), new Outcome(null, "", token.Id));
    }
}
