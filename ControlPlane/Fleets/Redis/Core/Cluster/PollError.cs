namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>Why a server that is running answers a poll with an error.</summary>
internal enum PollError
{
    None,
    DiskError,
    Busy,
    Loading,
    MaxClients,

    /// <summary>It refuses ShardConsole's password or rights. Its clients may be fine.</summary>
    SignIn,
}

/// <summary>Recognises the error replies that a server gives because of its own state.</summary>
internal static class PollErrors
{
    /// <param name="error">An error reply without its leading '-'.</param>
    public static PollError Of(string error) => error.Split(' ')[0] switch
    {
        "MISCONF" => PollError.DiskError,
        "BUSY" => PollError.Busy,
        "LOADING" => PollError.Loading,
        _ => error.StartsWith("ERR max number of clients", StringComparison.Ordinal) ? PollError.MaxClients : PollError.None,
    };

    /// <summary>The cause and the remedy; null if they depend on the case.</summary>
    public static string? Explain(this PollError refusal) => refusal switch
    {
        PollError.DiskError => "The server cannot write its RDB or AOF file, so it refuses writes with MISCONF. As a replica it exits at "
            + "the next write. Free or repair its disk, then run BGSAVE.",
        PollError.Busy => "A script or a module blocks the server, so it answers BUSY. End it with SCRIPT KILL or FUNCTION KILL.",
        PollError.Loading => "The server is loading its data, so it answers LOADING. Wait until it has finished.",
        PollError.MaxClients => "The server is at maxclients and rejects new connections. Close idle clients, or raise maxclients.",
        _ => null,
    };
}
