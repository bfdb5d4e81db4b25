using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Refuses join tokens: nodes join a Valkey or Redis Cluster by its own tools.</summary>
internal sealed class RedisJoin : IJoinDesk
{
    private static readonly Outcome Refused = new(
        "unsupported",
            "Add a node with the cluster's own tool (valkey-cli --cluster add-node). ShardConsole then proposes a plan to fill it.");

    /// <inheritdoc/>
    public string KeyFileCommand() => "";

    /// <inheritdoc/>
    public Task<(JoinTicket? Ticket, Outcome Outcome)> IssueAsync(
        TimeSpan life, string controlPlane, string by, CancellationToken cancellation) =>
        Task.FromResult<(JoinTicket?, Outcome)>((null, Refused));
}
