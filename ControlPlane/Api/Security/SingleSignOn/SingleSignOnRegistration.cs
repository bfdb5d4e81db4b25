using System.Net.Security;
using System.Security.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.EntityFrameworkCore;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Security;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Api.Security.SingleSignOn;

/// <summary>Sets up ASP.NET Core's OpenID Connect handler: the code flow with PKCE. The start does not contact the provider.</summary>
internal static class SingleSignOnRegistration
{
    public const string Scheme = "oidc";

    private const int MaxResponseBytes = 1 << 20;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Adds nothing without an issuer.</summary>
    /// <exception cref="StartupException">The file with the client secret or the CA cannot be used.</exception>
    public static IServiceCollection AddSingleSignOn(this IServiceCollection services, OidcOptions options, TlsCertificates certificates)
    {
        if (options.IsEnabled)
        {
            Add(services, options, certificates);
        }

        return services;
    }

    /// <summary>Maps GET /sso/start. The handler itself serves /sso/callback.</summary>
    public static void Map(IEndpointRouteBuilder routes)
    {
        if (routes.ServiceProvider.GetRequiredService<OidcOptions>().IsEnabled)
        {
            routes.MapGet($"/{SignInPaths.Start}", http => FlowOf(http).StartAsync(http)).AllowAnonymous().ExcludeFromDescription();
        }
    }

    private static void Add(IServiceCollection services, OidcOptions options, TlsCertificates certificates)
    {
        var secret = options.ClientSecretFile.Length > 0
            ? SecretFile.Read("--oidc-client-secret-file", options.ClientSecretFile)
            : options.ClientSecret.Trim();
        var trust = options.Ca.Length > 0 ? certificates.LoadTrust("--oidc-ca", options.Ca) : null;
        services.AddSingleton(options).AddScoped<SignInFlow>();
        services.AddSingleton(p => new ProviderAccounts(
            p.GetRequiredService<IDbContextFactory<ControlPlaneDb>>(),
            p.GetRequiredService<AccessChanges>(),
            p.GetRequiredService<AuditTrail>(),
            TimeProvider.System));
        services.AddAuthentication().AddOpenIdConnect(Scheme, handler => Configure(handler, options, secret, trust));
        services.AddTransient<OpenIdConnectHandler, OptionalUserInfoHandler>();
    }

    private static void Configure(OpenIdConnectOptions handler, OidcOptions options, string secret, TlsTrust? trust)
    {
        (handler.ClientId, handler.ClientSecret) = (options.ClientId.Trim(), secret);
        handler.SignInScheme = CookieAuthenticationDefaults.AuthenticationScheme;
        handler.CallbackPath = $"/{SignInPaths.Callback}";
        handler.RemoteSignOutPath = handler.SignedOutCallbackPath = PathString.Empty;
        handler.ResponseType = OpenIdConnectResponseType.Code;
        handler.UsePkce = true;
        handler.DisableTelemetry = true;
        handler.GetClaimsFromUserInfoEndpoint = true;
        handler.Backchannel = Backchannel(trust);
        handler.ConfigurationManager = new ProviderDiscovery(options.Issuer, handler.Backchannel);
        handler.Scope.Clear();
        foreach (var scope in $"openid,{options.Scopes}".Split([',', ' '], StringSplitOptions.RemoveEmptyEntries).Distinct())
        {
            handler.Scope.Add(scope);
        }

        // The default, a cross-site POST, needs SameSite=None cookies, which browsers refuse over http.
        handler.ResponseMode = OpenIdConnectResponseMode.Query;
        handler.ProtocolValidator.NonceLifetime = handler.RemoteAuthenticationTimeout;
        foreach (var cookie in new[] { handler.CorrelationCookie, handler.NonceCookie })
        {
            (cookie.SameSite, cookie.SecurePolicy) = (SameSiteMode.Lax, CookieSecurePolicy.SameAsRequest);
        }

        handler.Events.OnPushAuthorization = context => FlowOf(context.HttpContext).PushOnceAsync(context);
        handler.Events.OnMessageReceived = context => FlowOf(context.HttpContext).LimitRateAsync(context);
        handler.Events.OnTokenValidated = context => FlowOf(context.HttpContext).ReadTokenAsync(context);
        handler.Events.OnUserInformationReceived = context => FlowOf(context.HttpContext).ReadUserInfoAsync(context);
        handler.Events.OnTicketReceived = context => FlowOf(context.HttpContext).FinishAsync(context);
        handler.Events.OnRemoteFailure = context => FlowOf(context.HttpContext).FailAsync(context);
    }

    private static SignInFlow FlowOf(HttpContext http) => http.RequestServices.GetRequiredService<SignInFlow>();

    private static HttpClient Backchannel(TlsTrust? trust)
    {
        // A redirect could take the client secret to another host.
        var sockets = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            PooledConnectionLifetime = TimeSpan.FromMinutes(1),
        };
        if (trust is not null)
        {
            // TlsTrust checks only the chain.
            sockets.SslOptions.RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
                    ? throw new AuthenticationException($"The certificate \"{certificate?.Subject}\" is for another host name.")
                    : trust.Require(certificate, chain);
        }

        var client = new HttpClient(sockets) { Timeout = RequestTimeout, MaxResponseContentBufferSize = MaxResponseBytes };
        client.DefaultRequestHeaders.UserAgent.ParseAdd("ShardConsole");
        return client;
    }
}
