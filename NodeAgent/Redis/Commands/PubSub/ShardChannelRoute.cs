using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Commands.PubSub;

/// <summary>Routes a shard channel like a key: the leader of its segment's shard serves it.</summary>
internal static class ShardChannelRoute
{
    public static CommandRoute Of(ClientContext client, ReadOnlySpan<byte> channel)
    {
        var (slot, services) = (Slot.Of(channel), client.Services);

        // The state is read without its lock. A subscription that slips in during a cut-over is ended by the next sweep.
        if (services.Router.TryLocate(slot, out var route) && route.Replica!.Segment(route.Segment).State == SegmentState.Owned)
        {
            return route;
        }

        route = services.Router.Resolve(slot, mayBeStale: false, client.HoldEnded);

        // The former owner can send its subscribers here before this node has learnt of the commit. Not all of them follow a second MOVED.
        return route.Kind == RouteKind.Answer && !client.HoldEnded && IsArriving(services, route.Segment)
            ? CommandRoute.Hold(route.Segment)
            : route;
    }

    /// <summary>Holds or redirects a command that is not served here.</summary>
    public static NodeVerdict Divert(ClientContext client, in CommandRoute route, RespWriter reply)
    {
        if (route.Kind == RouteKind.Answer)
        {
            return PubSubRow.Refuse(reply, route.Error!);
        }

        client.AwaitsOwner = route.AwaitsOwner;
        return NodeVerdict.Hold;
    }

    private static bool IsArriving(ClientServices services, SegmentId segment) =>
        services.View.Replicas.Any(r => r.ServingTerm > 0 && r.Segment(segment) is { State: SegmentState.Importing, Ready: true });
}
