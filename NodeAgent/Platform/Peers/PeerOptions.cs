using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Platform.Peers;

/// <summary>Limits of the connections between nodes.</summary>
internal sealed class PeerOptions
{
    /// <summary>
    /// Longest frame that is accepted, bytes. A longer one ends the connection, and would come again: so it has room for the largest command that a client may be allowed
    /// (<see cref="RespLimits.MaxCommandBytes"/>) and what stands around it.
    /// </summary>
    public int MaxFrameBytes { get; set; } = (1 << 30) + (1 << 20);

    /// <summary>Bytes that may wait for one peer on one lane; further frames are dropped and counted (all protocols above repeat what matters).</summary>
    public int MaxQueuedBytes { get; set; } = 64 << 20;

    /// <summary>Publishers are slowed down while more bytes than this wait for a connected peer.</summary>
    public int PaceBytes { get; set; } = 1 << 20;

    /// <summary>How long publishers wait for a peer that takes nothing, milliseconds. After that its queue fills up.</summary>
    public int PaceMs { get; set; } = 1000;

    /// <summary>Pause after a failed connection, milliseconds; doubles up to <see cref="MaxReconnectMs"/>.</summary>
    public int ReconnectMs { get; set; } = 50;

    /// <summary>Longest pause between two tries to connect, milliseconds.</summary>
    public int MaxReconnectMs { get; set; } = 1000;

    /// <summary>How long connecting and the handshake may take, milliseconds.</summary>
    public int HandshakeMs { get; set; } = 3000;

    /// <summary>
    /// How long a peer may leave what was sent to it unacknowledged before the connection counts as broken, milliseconds; a new one is tried then. The system would go on for a quarter of
    /// an hour, less and less often: after a cut of a minute two nodes would not hear each other for up to another one.
    /// </summary>
    public int SilentMs { get; set; } = 10_000;

    /// <summary>Why a node is not spoken to is said once in so many milliseconds.</summary>
    public int ComplainMs { get; set; } = 600_000;

    /// <summary>How long a node that was asked to stop still listens to its peers, milliseconds: longer than its clients are answered.</summary>
    public int LateMs { get; set; } = 2500;
}
