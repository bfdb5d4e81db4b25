namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>Claim names in the sign-in cookie.</summary>
internal static class SessionClaims
{
    /// <summary>Claim with the user's id.</summary>
    public const string UserId = "user-id";

    /// <summary>Claim with the user's stamp.</summary>
    public const string Stamp = "stamp";

    /// <summary>Claim with the id of the session.</summary>
    public const string Session = "session";
}
