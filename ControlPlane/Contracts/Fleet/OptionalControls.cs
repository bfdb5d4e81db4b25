namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>Calls a fleet's optional interface, or answers <see cref="FleetRefusal.Unsupported"/> if the fleet lacks it.</summary>
internal static class OptionalControls
{
    public static Task<FleetAnswer> WithReplicas(this IFleet fleet, Func<IReplicaControl, Task<FleetAnswer>> request) =>
        fleet is IReplicaControl replicas ? request(replicas) : Unsupported("change replicas or leaders");

    public static Task<FleetAnswer> WithMembers(this IFleet fleet, Func<IMemberControl, Task<FleetAnswer>> request) =>
        fleet is IMemberControl members ? request(members) : Unsupported("drain or remove members");

    public static Task<FleetAnswer> WithIntegrity(this IFleet fleet, Func<IIntegrity, Task<FleetAnswer>> request) =>
        fleet is IIntegrity integrity ? request(integrity) : Unsupported("check or repair replicas");

    private static Task<FleetAnswer> Unsupported(string action) => Task.FromResult(
        FleetAnswer.Refuse(FleetRefusal.Unsupported, $"ShardConsole cannot {action} in this cluster. Use the cluster's own tools."));
}
