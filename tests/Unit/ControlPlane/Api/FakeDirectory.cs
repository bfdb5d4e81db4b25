using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Peers.Core;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>This cluster, a degraded peer with single sign-on and hostile text, and an unreachable one.</summary>
internal sealed class FakeDirectory : IClusterDirectory
{
    public static readonly ClusterBrief Calm = new("id", "eu", "0.2.0", ClusterStatus.Ok, "", FakeCapacity.Midnight, null, 0, 3, 3, false);

    public ClusterBrief Own() => Calm;

    public ClusterList All() => new(
        PeerRules.WorstFirst(
        [
            new("eu", null, PeerContact.Connected, null, null, Calm),
            new("us", "https://us.example.org/", PeerContact.Connected, null, null, Calm with
            {
                Status = ClusterStatus.Degraded, StatusReason = "<img src=x>", NextOverloadAt = Calm.Now.AddHours(3), PlansWaiting = 1,
                PrimariesNeeded = 5, SingleSignOn = true,
            }),
            new("asia", "https://asia.example.org/", PeerContact.Unreachable, "Connection refused.", null, null),
        ]),
        null);
}
