using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Election.Core;

namespace ShardConsole.ControlPlane.Hosting.Standby;

/// <summary>The list of instances with PostgreSQL, as of the latest heartbeat.</summary>
internal sealed class ElectedInstances(Elector elector) : IInstanceQueries
{
    public InstanceList Current()
    {
        // The application runs only after an election, so there is a view.
        var view = elector.State.View!;
        var instances = view.Heartbeats.Select(beat => Describe(view, beat))
            .OrderBy(instance => instance.Role).ThenBy(instance => instance.StartedAt);
        return new InstanceList(SharedDatabase: true, view.Lease.Term, view.Now, [.. instances]);
    }

    private static InstanceView Describe(LeaseView view, Heartbeat beat)
    {
        var role = beat == view.Active ? InstanceRole.Active : view.IsUp(beat) ? InstanceRole.Standby : InstanceRole.Down;
        return new InstanceView(
            beat.Instance.Host, beat.Instance.Address, beat.Instance.Version, role, beat.StartedAt, beat.SeenAt,
            role == InstanceRole.Active ? view.Lease.AcquiredAt : null);
    }
}
