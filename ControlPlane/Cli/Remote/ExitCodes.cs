using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli.Remote;

/// <summary>Exit codes of the commands that call the REST API. Scripts depend on them: never renumber.</summary>
internal static class ExitCodes
{
    public const int Ok = 0;

    /// <summary>The request was refused, or the awaited work failed.</summary>
    public const int Failed = 1;

    /// <summary>An argument or a variable is invalid.</summary>
    public const int Usage = StartupException.ExitCode;

    /// <summary>The control plane was not reached, so nothing was changed.</summary>
    public const int Unreachable = 3;

    /// <summary>The API key is invalid or lacks the role or scope.</summary>
    public const int Denied = 4;

    /// <summary>The outcome is unknown: a wait timed out, or a change got no definite response.</summary>
    public const int Unknown = 5;

    /// <summary>This kind of cluster lacks the action.</summary>
    public const int Unsupported = 6;

    /// <summary>"status" found the cluster degraded.</summary>
    public const int Degraded = 7;

    /// <summary>"status" found the cluster down.</summary>
    public const int Down = 8;

    /// <summary>"apply --dry-run" found differences.</summary>
    public const int Differs = 9;

    /// <summary>SIGINT or SIGTERM ended the command.</summary>
    public const int Interrupted = 130;
}
