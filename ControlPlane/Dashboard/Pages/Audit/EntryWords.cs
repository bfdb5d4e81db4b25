namespace ShardConsole.ControlPlane.Dashboard.Pages.Audit;

/// <summary>Sentences of the sign-in and welcome pages, and the one rule about where they lead.</summary>
internal static class EntryWords
{
    /// <summary>A path of this console, or "/" for anything else: a full address or "//host" would lead elsewhere.</summary>
    public static string SafeReturn(string? path) =>
        path is { Length: > 0 } && path[0] == '/' && (path.Length == 1 || (path[1] != '/' && path[1] != '\\')) && !path.Any(char.IsControl) ? path : "/";

    /// <summary>Why signing in failed; null when it has not been tried.</summary>
    public static string? SignInError(string? code) => code switch
    {
        null or "" => null,
        "locked" => "Too many failed attempts. Wait a few minutes, then try again.",
        "expired" => "Your session has expired. Sign in again.",
        "disabled" => "This account is disabled. Ask an administrator.",
        "local-accounts-off" => "This account cannot sign in, because local accounts are turned off. Use single sign-on.",
        "reset" => "Your password was changed. Sign in with the new one.",
        "form" => "The form has expired. Submit it again.",
        _ => "Incorrect name or password.",
    };

    /// <summary>Why creating the administrator failed; null when it has not been tried.</summary>
    /// <param name="code">Why, one word of the address.</param>
    /// <param name="shortestPassword">Security:MinPasswordLength.</param>
    public static string? WelcomeError(string? code, int shortestPassword) => code switch
    {
        null or "" => null,
        "code" => "This link is invalid, used or expired. Restart the control plane to print a new one.",
        "done" => "An administrator already exists. Sign in instead.",
        "name" => "The name must be 1 to 64 visible characters, and not a reserved name such as \"system\".",
        "password" => $"The password must be {shortestPassword} to 256 characters.",
        "invalid" => $"The name must be 1 to 64 visible characters and not reserved, and the password {shortestPassword} to 256 characters.",
        "form" => "The form has expired. Submit it again.",
        _ => "The administrator could not be created. See the control plane's log.",
    };

    /// <summary>Why a new password was not taken; null when it has not been tried.</summary>
    public static string? ResetError(string? code, int shortestPassword) => code switch
    {
        null or "" => null,
        "password" => $"The password must be {shortestPassword} to 256 characters.",
        "form" => "The form has expired. Submit it again.",
        "local-accounts-off" => "This link is invalid, used or expired. Local accounts are turned off, "
            + "so only an administrator's link from \"shardconsole admin reset-password\" works.",
        _ => "This link is invalid, used or expired. Ask an administrator for a new one.",
    };
}
