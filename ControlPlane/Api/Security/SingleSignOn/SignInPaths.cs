namespace ShardConsole.ControlPlane.Api.Security.SingleSignOn;

/// <summary>The routes of single sign-on, relative to the console's base.</summary>
internal static class SignInPaths
{
    public const string Start = "sso/start";

    /// <summary>Operators register it at their provider. Never rename.</summary>
    public const string Callback = "sso/callback";
}
