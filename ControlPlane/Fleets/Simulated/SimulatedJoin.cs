using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Simulated;

/// <summary>Refuses to let a real node join a simulated fleet.</summary>
internal sealed class SimulatedJoin : IJoinDesk
{
    private static readonly Outcome Refused = new(
        "simulated",
        "Nodes cannot join a simulated cluster. Start the control plane without --fleet simulated to manage a real one.");

    /// <inheritdoc/>
    public string KeyFileCommand() => "";

    /// <inheritdoc/>
    public Task<(JoinTicket? Ticket, Outcome Outcome)> IssueAsync(
        TimeSpan life, string controlPlane, string by, CancellationToken cancellation) =>
        Task.FromResult<(JoinTicket?, Outcome)>((null, Refused));
}
