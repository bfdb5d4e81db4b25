namespace ShardConsole.ControlPlane.Cli.Remote;

/// <summary>Ends a command with one line on the standard error and one of the <see cref="ExitCodes"/>.</summary>
internal sealed class RemoteException(int exitCode, string message) : Exception(TerminalText.Escape(message))
{
    public int ExitCode { get; } = exitCode;

    /// <summary>The HTTP status; null without a response.</summary>
    public int? Status { get; init; }

    /// <summary>The API's problem code, such as "not-found"; null if the API sent none.</summary>
    public string? Code { get; init; }
}
