using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Platform.Peers;

/// <summary>What a frame between two nodes holds. On the wire, append-only, never renumber.</summary>
internal enum PeerFrameKind : byte
{
    /// <summary>Raft messages of any number of groups.</summary>
    Raft = 1,

    /// <summary>One message of the migration protocol.</summary>
    Migration = 2,

    /// <summary>A piece of a snapshot.</summary>
    SnapshotPiece = 3,

    /// <summary>The answer to a piece of a snapshot.</summary>
    SnapshotAnswer = 4,

    /// <summary>The founder offers the genesis.</summary>
    Genesis = 5,

    /// <summary>Whether the genesis was accepted.</summary>
    GenesisAnswer = 6,

    /// <summary>Asks for the cluster's state.</summary>
    StateRequest = 7,

    /// <summary>The cluster's state.</summary>
    State = 8,

    /// <summary>One message about replicas and members.</summary>
    Replicas = 9,

    /// <summary>One message of the comparison of replicas.</summary>
    AntiEntropy = 10,

    /// <summary>Asks whether the sender may found the cluster.</summary>
    FoundingQuestion = 11,

    /// <summary>Whether it may.</summary>
    FoundingAnswer = 12,

    /// <summary>Requests the receiver's time. A version that does not know a kind skips the frame.</summary>
    ClockRequest = 20,

    /// <summary>The sender's time.</summary>
    ClockResponse = 21,

    /// <summary>One published message: the channel with its length, then the payload. Since command level 7.</summary>
    Publish = 30,

    /// <summary>Requests a script by its SHA-1. Since command level 7.</summary>
    ScriptRequest = 31,

    /// <summary>The script, or that the sender lacks it.</summary>
    ScriptResponse = 32,

    /// <summary>Reads or changes the function libraries at the meta group's leader.</summary>
    LibraryRequest = 33,

    /// <summary>The outcome, and the libraries if the requester's copy is outdated.</summary>
    LibraryResponse = 34,

    /// <summary>Asks a leader to evict keys, or how cold they are.</summary>
    EvictionRequest = 40,

    /// <summary>How cold the leader's next victims are.</summary>
    EvictionOffer = 41,

    /// <summary>The sender is alive, but its raft loop is stalled. It has no body.</summary>
    Stalled = 50,

    /// <summary>The sender's disk is slow or full, so it should not be made a leader. It has no body.</summary>
    DiskImpaired = 51,
}

/// <summary>Each lane is a connection of its own, so that a heartbeat never waits behind bulk data. On the wire.</summary>
internal enum PeerLane : byte
{
    /// <summary>Small and urgent: heartbeats, votes, answers.</summary>
    Control = 0,

    /// <summary>Everything with data.</summary>
    Data = 1,

    /// <summary>
    /// Published messages, opened by the first one. They are never repeated, so they wait for a connection attempt instead of being
    /// dropped, and arrive in order. Both ends work on the thread pool, away from the socket threads that Raft depends on.
    /// </summary>
    PubSub = 2,

    /// <summary>Scripts and function libraries. It works like <see cref="PubSub"/>, but never waits behind messages.</summary>
    Scripts = 3,
}

internal static class PeerLanes
{
    /// <summary>Whether a lane works for clients, not for consensus: see <see cref="PeerLane.PubSub"/>.</summary>
    public static bool ServesClients(this PeerLane lane) => lane is PeerLane.PubSub or PeerLane.Scripts;
}

/// <summary>Takes the frames of one kind. Must not keep the span, and must not block unless its lane serves clients.</summary>
internal delegate void PeerFrameHandler(NodeId from, ReadOnlySpan<byte> body);
