using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace ShardConsole.ControlPlane.Api.Security.SingleSignOn;

/// <summary>
/// Fetches the provider's endpoints and signing keys, and checks its issuer, which the library's own manager does not. Nothing is cached:
/// sign-ins are rare, a rotated key works at once, and the browser is not sent to a provider that is down.
/// </summary>
internal sealed class ProviderDiscovery(string issuer, HttpClient client) : IConfigurationManager<OpenIdConnectConfiguration>
{
    public async Task<OpenIdConnectConfiguration> GetConfigurationAsync(CancellationToken cancel)
    {
        var expected = issuer.TrimEnd('/');
        var documents = new HttpDocumentRetriever(client) { RequireHttps = new Uri(issuer).Scheme == Uri.UriSchemeHttps };
        var found = await OpenIdConnectConfigurationRetriever.GetAsync($"{expected}/.well-known/openid-configuration", documents, cancel);
        return found.Issuer?.TrimEnd('/') == expected
            ? found
            : throw new SecurityTokenInvalidIssuerException("The discovery document has another issuer.") { InvalidIssuer = found.Issuer };
    }

    public void RequestRefresh()
    {
        // Every call fetches the current documents.
    }
}
