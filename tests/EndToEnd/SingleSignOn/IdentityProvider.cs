using System.Net.Security;
using System.Security.Claims;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using OpenIddict.Abstractions;
using OpenIddict.Server.AspNetCore;
using static OpenIddict.Abstractions.OpenIddictConstants;
using static OpenIddict.Server.OpenIddictServerEvents;

namespace ShardConsole.EndToEnd.SingleSignOn;

/// <summary>An OpenIddict server with one client. It requires PKCE, the client's secret and the exact redirect URI.</summary>
internal sealed class IdentityProvider(int port, string[] redirectUris, SslStreamCertificateContext certificate, DirectoryInfo folder)
    : IAsyncDisposable
{
    public const string ClientId = "shardconsole";
    public const string ClientSecret = "the-secret-of-this-test";
    public const string GroupsClaim = "teams";

    private const string LoginPage = """
        <!DOCTYPE html><title>Provider</title>
        <form method="post">{0}<button name="choice" value="allow">Allow</button><button name="choice" value="deny">Deny</button></form>
        """;

    private WebApplication? app;

    /// <summary>To a browser, "localhost" is another site than the console's 127.0.0.1.</summary>
    public string Issuer => $"https://localhost:{port}";

    /// <summary>Who signs in next.</summary>
    public (string Subject, string Name, string[] Groups) Person { get; set; }

    /// <summary>A browser that has signed in once is not asked again.</summary>
    public bool KeepsSession { get; set; }

    public ProviderFaults Faults { get; set; } = new();

    /// <summary>Every start has a new signing key.</summary>
    public async Task StartAsync()
    {
        var signing = new SigningCredentials(
            new RsaSecurityKey(RSA.Create(2048)) { KeyId = RandomNumberGenerator.GetHexString(8) }, SecurityAlgorithms.RsaSha256);
        var builder = LoopbackSite.Builder(port, () => Faults.Certificate ?? certificate);
        builder.Services.AddDataProtection().PersistKeysToFileSystem(folder.CreateSubdirectory("provider-keys"));
        builder.Services.AddOpenIddict().AddServer(server => Configure(server, signing));
        app = builder.Build();
        app.Use((http, next) =>
        {
            // The next request must see the certificate of its own time.
            http.Response.Headers.Connection = "close";
            if (Faults.RefusesExtras && http.Request.Path.Value is "/userinfo" or "/par")
            {
                return Results.Json(new { error = "invalid_request" }, statusCode: 401).ExecuteAsync(http);
            }

            return Faults.Response is { } response ? response.ExecuteAsync(http) : next(http);
        });
        app.UseAuthentication();
        app.Run(http => Authorize(http).ExecuteAsync(http));
        await app.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (app is not null)
        {
            await app.DisposeAsync();
            app = null;
        }
    }

    private void Configure(OpenIddictServerBuilder server, SigningCredentials signing)
    {
        server.SetIssuer(Issuer).EnableDegradedMode().AllowAuthorizationCodeFlow().RequireProofKeyForCodeExchange()
            .SetAuthorizationEndpointUris("authorize").SetTokenEndpointUris("token").SetUserInfoEndpointUris("userinfo")
            .RegisterScopes(Scopes.Profile, Scopes.Email)
            .AddSigningCredentials(signing).AddEncryptionKey(new SymmetricSecurityKey(RandomNumberGenerator.GetBytes(32)))
            .UseAspNetCore().EnableAuthorizationEndpointPassthrough();
        On<ValidateAuthorizationRequestContext>(server, context =>
        {
            if (context.ClientId != ClientId || !redirectUris.Contains(context.RedirectUri))
            {
                context.Reject(Errors.InvalidRequest, $"Unknown client or redirect URI {context.RedirectUri}");
            }
        });
        On<ValidateTokenRequestContext>(server, context =>
        {
            if (context.ClientId != ClientId || context.Request.ClientSecret != Faults.ExpectedSecret)
            {
                context.Reject(Errors.InvalidClient, "Wrong secret");
            }
        });
        On<HandleUserInfoRequestContext>(server, context => context.Claims[Claims.PreferredUsername] = Person.Name);
        On<ApplyConfigurationResponseContext>(
            server, context => context.Response[Metadata.Issuer] = Faults.DiscoveredIssuer ?? $"{Issuer}/");
        On<ApplyConfigurationResponseContext>(
            server, context => context.Response["pushed_authorization_request_endpoint"] = Faults.RefusesExtras ? $"{Issuer}/par" : null);
        On<ApplyTokenResponseContext>(server, context =>
        {
            if (context.Response.IdToken is { } token && Faults.Token is { } change)
            {
                var claims = JsonNode.Parse(Base64UrlEncoder.Decode(token.Split('.')[1]))!;
                change(claims);
                var handler = new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false };
                context.Response.IdToken = Faults.Unsigned
                    ? handler.CreateToken(claims.ToJsonString())
                    : handler.CreateToken(claims.ToJsonString(), signing);
            }
        });
    }

    private static void On<T>(OpenIddictServerBuilder server, Action<T> handle)
        where T : BaseContext => server.AddEventHandler<T>(handler => handler.UseInlineHandler(context =>
        {
            handle(context);
            return default;
        }));

    private IResult Authorize(HttpContext http)
    {
        const string scheme = OpenIddictServerAspNetCoreDefaults.AuthenticationScheme;
        if (http.GetOpenIddictServerRequest() is not { } request)
        {
            return Results.NotFound();
        }

        if (!request.HasParameter("choice") && !(KeepsSession && http.Request.Cookies.ContainsKey("provider")))
        {
            var fields = http.Request.Query.Select(field => $"""<input type="hidden" name="{field.Key}" value="{field.Value}">""");
            return Results.Content(LoginPage.Replace("{0}", string.Concat(fields), StringComparison.Ordinal), "text/html");
        }

        if ((string?)request["choice"] == "deny")
        {
            return Results.Forbid(authenticationSchemes: [scheme]);
        }

        http.Response.Cookies.Append("provider", "signed-in");
        var identity = new ClaimsIdentity(
            [new Claim(Claims.Subject, Person.Subject), .. Person.Groups.Select(group => new Claim(GroupsClaim, group))], scheme);
        identity.SetScopes(request.GetScopes()).SetDestinations(_ => [Destinations.IdentityToken]);
        return Results.SignIn(new ClaimsPrincipal(identity), authenticationScheme: scheme);
    }
}

/// <summary>What the provider gets wrong. By default nothing.</summary>
internal sealed record ProviderFaults
{
    /// <summary>Changes the ID token's claims before it is signed.</summary>
    public Action<JsonNode>? Token { get; init; }

    public bool Unsigned { get; init; }

    /// <summary>Advertises userinfo and pushed authorization requests, and refuses both.</summary>
    public bool RefusesExtras { get; init; }

    public string? DiscoveredIssuer { get; init; }

    public string ExpectedSecret { get; init; } = IdentityProvider.ClientSecret;

    public SslStreamCertificateContext? Certificate { get; init; }

    /// <summary>Replaces every response.</summary>
    public IResult? Response { get; init; }
}
