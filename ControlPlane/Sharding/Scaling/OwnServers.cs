using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>The members that a scale-in may remove: those that ShardConsole added, and those that the operator handed over.</summary>
internal sealed class OwnServers(ScalingJournal journal, ScalingOptions options, IProvisioner provisioner)
{
    public IReadOnlyList<string> HandedOver { get; } =
        options.HandedOver.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>Newest first. A server that was both added and handed over is listed under both names.</summary>
    /// <exception cref="ProvisionException">The provisioner cannot be asked.</exception>
    public async Task<IReadOnlyList<NamedServer>> ListAsync(FleetState state, CancellationToken cancellation)
    {
        var own = journal.Record.Added.Where(server => state.Find(server.Node) is not null).Reverse().ToList();
        var stoppable = await provisioner.StopOrderAsync(cancellation);
        if (stoppable is not null && own.Find(server => !stoppable.Contains(server.Name)) is { } gone)
        {
            throw new ProvisionException(
                $"{gone.Name} is a member of the cluster, but another tool has scaled it away. Restore the replica count, and keep "
                + "\"replicas\" out of Git and of other autoscalers.");
        }

        foreach (var name in HandedOver.Reverse().Where(name => stoppable?.Contains(name) != false))
        {
            if (await provisioner.LocateAsync(name, cancellation) is { } address && NodeMembership.Find(state, name, address) is { } node)
            {
                own.Add(new NamedServer(name, node.Id));
            }
        }

        return own;
    }
}
