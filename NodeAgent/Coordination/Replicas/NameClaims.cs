using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Coordination.Replicas;

/// <summary>Decides, for one term of the meta leader, whether a joining node may replace the member that holds its name.</summary>
internal sealed class NameClaims(ReplicaOptions options)
{
    /// <summary>The refusal's code while the member is alive.</summary>
    public const string NameTaken = "name-taken";

    private readonly Dictionary<NodeId, (long SinceMs, long LastMs)> silences = [];

    /// <summary>Judges one of the node's repeated join requests.</summary>
    /// <param name="isAlive">Whether there is any sign of life from <paramref name="holder"/>.</param>
    /// <returns>The command to propose, or a refusal. Neither while the holder's death is still being confirmed.</returns>
    public (ReplaceMember? Command, MetaAnswer? Refusal) Judge(JoinRequest request, Member holder, bool isAlive, long nowMs, long unixMs)
    {
        if (isAlive || !request.MayReplace)
        {
            if (isAlive)
            {
                silences.Remove(holder.Id);
            }

            var remedy = request.MayReplace
                ? "If that node is dead, this one replaces it once that is confirmed. Otherwise start this one with another --name."
                : "Start this node with another --name. To replace that node, stop it and then restart this one.";
            var at = holder.Addresses.Endpoint(holder.Addresses.PeerPort);
            return (null, new MetaAnswer(false, 0, NameTaken, $"The name {holder.Name} belongs to node {holder.Id} at {at}. {remedy}"));
        }

        // The holder is checked only when a request arrives, so it may have been alive during a gap between requests.
        var isUnbroken = silences.TryGetValue(holder.Id, out var silence) && nowMs - silence.LastMs < options.ConfirmDeadMs / 2;
        var sinceMs = isUnbroken ? silence.SinceMs : nowMs;
        silences[holder.Id] = (sinceMs, nowMs);
        return (nowMs - sinceMs >= options.ConfirmDeadMs ? new ReplaceMember(unixMs, holder.Id, request.Member) : null, null);
    }
}
