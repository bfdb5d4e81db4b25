namespace ShardConsole.ControlPlane.Dashboard.Pages.SignIn;

/// <summary>The sign-in page's messages about single sign-on.</summary>
internal static class SingleSignOnErrors
{
    private const string SeeLog = "An administrator can find the details in the control plane's log.";

    /// <summary>The message for an error code; null if the code is about a password.</summary>
    public static string? Message(string? code) => code switch
    {
        "sso-unreachable" => $"The identity provider cannot be reached. Try again in a few minutes. {SeeLog}",
        "sso-issuer" => $"The identity provider's issuer is not the one that this console trusts. {SeeLog}",
        "sso-expired" => "The identity provider's token has expired or is not valid yet. Try again. "
            + "If it fails again, ask an administrator to check the clocks of the provider and the control plane.",
        "sso-no-group" => "Your account is in no group that has access to this console. Ask an administrator to add you to one.",
        "sso-disabled" => "Your account is disabled in this console. Ask an administrator.",
        "sso-denied" => "The sign-in was cancelled, or the identity provider denied access.",
        "sso-stale" => "The sign-in took too long or was started in another browser. Try again, with cookies enabled.",
        "sso-failed" => $"Single sign-on failed. {SeeLog}",
        _ => null,
    };
}
