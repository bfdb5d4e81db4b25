using System.IdentityModel.Tokens.Jwt;
using System.Net;
using System.Security.Claims;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace ShardConsole.ControlPlane.Api.Security.SingleSignOn;

/// <summary>Continues with the ID token alone if the userinfo endpoint refuses the access token.</summary>
internal sealed class OptionalUserInfoHandler(
    IOptionsMonitor<OpenIdConnectOptions> options, ILoggerFactory logger, HtmlEncoder html, UrlEncoder url, SignInFlow flow)
    : OpenIdConnectHandler(options, logger, html, url)
{
    protected override async Task<HandleRequestResult> GetUserInformationAsync(
        OpenIdConnectMessage message, JwtSecurityToken jwt, ClaimsPrincipal principal, AuthenticationProperties properties)
    {
        try
        {
            return await base.GetUserInformationAsync(message, jwt, principal, properties);
        }
        catch (HttpRequestException e) when (e.StatusCode < HttpStatusCode.InternalServerError)
        {
            flow.UserInfoFailure = e;
            return HandleRequestResult.Success(new AuthenticationTicket(principal, properties, Scheme.Name));
        }
    }
}
