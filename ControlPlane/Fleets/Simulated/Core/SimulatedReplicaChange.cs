using System.Collections.Immutable;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Simulated.Core;

/// <summary>A change of a group's replicas in a simulated fleet. Persisted, append-only names.</summary>
/// <param name="Status">As the fleet's state shows it.</param>
/// <param name="Emptied">The drained member that it relieves; none where somebody asked for it.</param>
/// <param name="LedBefore">Preferred leader before it.</param>
internal sealed record SimulatedReplicaChange(ReplicaChangeStatus Status, NodeId Emptied, NodeId LedBefore)
{
    /// <summary>Seconds that it has been in the phase.</summary>
    public double InPhase { get; init; }

    /// <summary>It has not ended.</summary>
    public bool IsOpen => Status.Phase is not (ReplicaPhase.Done or ReplicaPhase.Cancelled);

    /// <summary>Replicas that there are when it ends.</summary>
    public ImmutableArray<NodeId> Target => Status.IsCancelled ? Status.Before : Status.Wanted;

    /// <summary>The next phase, with its entry in the log.</summary>
    public SimulatedReplicaChange Enter(ReplicaPhase phase, long unixMs, string by, string reason, bool cancelled = false, ImmutableArray<NodeId>? learners = null, ImmutableArray<NodeId>? voters = null) => this with
    {
        InPhase = 0,
        Status = Status with
        {
            Phase = phase, IsCancelled = Status.IsCancelled || cancelled, Learners = learners ?? [], Voters = voters ?? Status.Voters,
            Log = Status.Log.Add(new ReplicaEntry(phase, unixMs, by, Status.Id + (ulong)Status.Log.Length, reason)),
        },
    };
}
