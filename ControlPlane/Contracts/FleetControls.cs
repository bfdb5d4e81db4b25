namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Which optional operations the cluster supports.</summary>
/// <param name="ChangesReplicas">Replicas and leaders can be changed.</param>
/// <param name="DrainsNodes">Nodes can be drained.</param>
/// <param name="ChecksIntegrity">Replicas can be compared and repaired.</param>
/// <param name="Diagnoses">GET /doctor checks the nodes' setup.</param>
/// <param name="MonitorsRequests">POST /patterns/monitor samples requests on demand.</param>
internal sealed record FleetControls(bool ChangesReplicas, bool DrainsNodes, bool ChecksIntegrity, bool Diagnoses, bool MonitorsRequests)
{
    /// <summary>What ShardConsole's own nodes support.</summary>
    public static readonly FleetControls OwnNodes = new(true, true, true, false, false);
}
