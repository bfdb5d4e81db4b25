namespace ShardConsole.ControlPlane.Contracts;

/// <summary>What a fleet offers besides its optional interfaces. Pages ask this, never the kind of the fleet.</summary>
/// <param name="ServesClients">The nodes are real: they hold data and accept client connections.</param>
/// <param name="SamplesRequests">Load reports carry sampled requests, from which hot keys and access patterns are found.</param>
internal sealed record FleetCapabilities(bool ServesClients, bool SamplesRequests)
{
    public static readonly FleetCapabilities All = new(ServesClients: true, SamplesRequests: true);
}
