using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>A server could not be asked, or refused. The message names the remedy and never holds a password.</summary>
internal sealed class ServerException(ServerFault fault, string message) : Exception(message)
{
    public ServerFault Fault { get; } = fault;

    /// <summary>The missing right, for <see cref="ServerFault.Denied"/>.</summary>
    public string Right { get; init; } = "";

    /// <summary>No reply came in time, which a control plane that is short of CPU sees too.</summary>
    public bool IsSilence { get; init; }

    /// <summary>The server has refused this command, and not because of its state.</summary>
    public bool IsRefusal => Fault == ServerFault.Denied || (Fault != ServerFault.Unreachable && PollError == PollError.None);

    /// <summary>Set if the server is running, and its state or ShardConsole's credentials caused the error.</summary>
    public PollError PollError { get; init; }

    /// <summary>The exception for an error reply that the server's state has caused; null for any other reply.</summary>
    public static ServerException? OfState(string error, ServerFault fault) =>
        PollErrors.Of(error) is var refusal && refusal.Explain() is { } message ? new(fault, message) { PollError = refusal } : null;
}

internal enum ServerFault
{
    /// <summary>No reply: a command may or may not have been executed.</summary>
    Unreachable,

    /// <summary>The password, the certificate or the kind of server is wrong. Waiting will not help.</summary>
    Misconfigured,

    /// <summary>NOPERM: the command was not executed.</summary>
    Denied,

    /// <summary>The server does not have the command.</summary>
    UnknownCommand,

    /// <summary>Any other error reply: the command was not executed.</summary>
    Refused,
}
