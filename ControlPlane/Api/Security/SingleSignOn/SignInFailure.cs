using System.Net;
using System.Security.Authentication;
using System.Text.Json;
using Microsoft.AspNetCore.Authentication;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;
using ShardConsole.ControlPlane.Administration.Identity;

namespace ShardConsole.ControlPlane.Api.Security.SingleSignOn;

/// <summary>Why a single sign-on failed.</summary>
/// <param name="Code">Selects the sign-in page's message. The page is public, so it shows nothing that the provider sent.</param>
/// <param name="Reason">The cause and the remedy, for the log.</param>
internal sealed record SignInFailure(string Code, string Reason)
{
    private const int MaxQuoted = 400;

    public static SignInFailure Of(Exception error, OidcOptions options) => error switch
    {
        SecurityTokenInvalidIssuerException wrong => new(
            "sso-issuer",
            $"the provider's issuer is \"{Quote(wrong.InvalidIssuer)}\", but --oidc-issuer is \"{options.Issuer}\". "
            + "The flag, the discovery document and the ID token must name the same issuer."),
        SecurityTokenExpiredException expired => new(
            "sso-expired", $"the ID token expired at {expired.Expires:u}. Check the clocks of this machine and the provider."),
        SecurityTokenNotYetValidException early => new(
            "sso-expired", $"the ID token is not valid before {early.NotBefore:u}. Check the clocks of this machine and the provider."),
        SecurityTokenInvalidAudienceException => new(
            "sso-failed", $"the ID token was not issued for the client \"{options.ClientId}\". Check --oidc-client-id."),
        SecurityTokenInvalidSignatureException => new("sso-failed", "the ID token is not signed with one of the provider's keys."),
        OpenIdConnectProtocolException when error.Data["error"] is "access_denied" => new(
            "sso-denied", $"the provider denied access, or the user cancelled ({Quote($"{error.Data["error_description"]}")})"),
        OpenIdConnectProtocolException when error.Data["error"] is string code => new(
            "sso-failed",
            $"the provider responded \"{Quote($"{code}: {error.Data["error_description"]}")}\". "
            + "Check the client ID, the client secret, the redirect URI and the scopes."),
        AuthenticationFailureException { InnerException: null } => new(
            "sso-stale", $"the response belongs to no sign-in in progress in this browser ({Quote(error.Message)})"),
        _ when error.Data[HttpDocumentRetriever.StatusCode] is HttpStatusCode status => new(
            status >= HttpStatusCode.InternalServerError ? "sso-unreachable" : "sso-failed",
            $"{options.Issuer} responded with status {(int)status} to the request for its discovery document or keys. "
            + "Check the provider and --oidc-issuer."),
        HttpRequestException { StatusCode: { } refused } => new(
            "sso-failed", $"the provider's userinfo endpoint responded with status {(int)refused}. Check --oidc-scopes."),
        _ when error.GetBaseException() is JsonException => new(
            "sso-failed", $"{options.Issuer} sent no valid discovery document, keys or token. Check the provider and --oidc-issuer."),
        _ when error.GetBaseException() is AuthenticationException tls => new(
            "sso-unreachable",
            $"TLS to {options.Issuer} failed: {Quote(tls.Message)}{(options.Ca.Length == 0 ? " A private CA needs --oidc-ca." : "")}"),
        HttpRequestException or IOException or OperationCanceledException => new(
            "sso-unreachable",
            $"{options.Issuer} is unreachable: {Quote(CauseOf(error))} Check the provider, and the network path from this machine."),
        _ => new("sso-failed", Quote(error.Message)),
    };

    public static SignInFailure NoGroup(ProviderProfile profile, OidcOptions options) => new(
        "sso-no-group",
        $"{profile.Name} ({Quote(profile.Identity.ToString())}) is in no group that has a role. " + profile switch
        {
            { Groups: { } groups } => $"The claim \"{options.GroupsClaim}\" lists [{Quote(string.Join(", ", groups))}].",
            { Missing: MissingGroups.UnverifiedEmail } =>
                "The provider has not verified the email address (email_verified), so it grants no role. Verify it at the provider.",
            { Missing: MissingGroups.Overage } => "The user has too many groups for a token (group overage). In Entra ID, send only "
                + "the groups assigned to the application, or use app roles with --oidc-groups-claim roles.",
            _ => $"The provider sent no claim \"{options.GroupsClaim}\". "
                + "If the user has groups, check --oidc-groups-claim and --oidc-scopes.",
        });

    // The library wraps network errors in one whose message hides the address.
    private static string CauseOf(Exception error) =>
        (error is IOException { InnerException: { } inner } ? inner : error).Message.TrimEnd('.') + ".";

    /// <summary>Bounds text from outside and keeps it on one line.</summary>
    private static string Quote(string? text) => string.Concat((text ?? "").Take(MaxQuoted).Select(c => char.IsControl(c) ? ' ' : c));
}
