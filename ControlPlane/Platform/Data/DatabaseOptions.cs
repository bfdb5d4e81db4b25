namespace ShardConsole.ControlPlane.Platform.Data;

/// <summary>The PostgreSQL database that holds the control plane's state. Without one, the state is in the data folder.</summary>
internal sealed class DatabaseOptions
{
    public const string Section = "Database";

    /// <summary>postgresql://USER@HOST:PORT/NAME. Empty: SQLite in the data folder.</summary>
    public string Url { get; set; } = "";

    /// <summary>The password. Set it in the environment; it has no flag, since other users can read a command line.</summary>
    public string Password { get; set; } = "";

    /// <summary>File that holds only the password.</summary>
    public string PasswordFile { get; set; } = "";
}
