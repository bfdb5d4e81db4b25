using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Identity;
using Microsoft.Extensions.DependencyInjection.Extensions;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api.Security.SingleSignOn;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Api.Security;

/// <summary>Who may do what: sessions of people by cookie, of programs by API key; one policy per role.</summary>
internal static class SecurityRegistration
{
    private const string Either = "CookieOrKey";

    /// <summary>Adds users, keys, audit, both ways to sign in and the policies "viewer", "operator", "administrator". Everything needs at least a viewer unless it says otherwise.</summary>
    public static IServiceCollection AddSecurity(this IServiceCollection services, SecurityOptions options, DataFolder folder)
    {
        services.AddDataProtection().SetApplicationName("ShardConsole").PersistKeysTo(folder);
        services.AddAntiforgery(o =>
        {
            o.Cookie.Name = "shardconsole-form";
            o.Cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest;
        });
        services.AddSingleton(options).AddSingleton<SignInThrottle>().AddSingleton<AccessChanges>();
        services.AddSingleton<IPasswordHasher<UserRow>>(new PasswordHasher<UserRow>());
        services.AddSingleton(p => ActivatorUtilities.CreateInstance<UserStore>(p, options, TimeProvider.System));
        services.AddSingleton(p => ActivatorUtilities.CreateInstance<SessionStore>(p, options, TimeProvider.System));
        services.AddSingleton(p => new ApiKeyStore(p.GetRequiredService<Microsoft.EntityFrameworkCore.IDbContextFactory<ControlPlaneDb>>(), TimeProvider.System, options));
        services.AddSingleton(p => new AuditTrail(p.GetRequiredService<Microsoft.EntityFrameworkCore.IDbContextFactory<ControlPlaneDb>>(), TimeProvider.System));
        services.AddSingleton(_ => new SetupCode(TimeProvider.System.GetUtcNow().AddMinutes(options.SetupLinkMinutes)));
        services.AddSingleton(p => new Enrolment(
            p.GetRequiredService<UserStore>(), p.GetRequiredService<SignInThrottle>(), p.GetRequiredService<SetupCode>(), p.GetRequiredService<AuditTrail>(), TimeProvider.System));
        services.TryAddSingleton(new OidcOptions());
        services.AddAuthentication(Either)
            .AddPolicyScheme(Either, Either, o => o.ForwardDefaultSelector = context =>
                ApiKeyHandler.KeyOf(context.Request) is null ? CookieAuthenticationDefaults.AuthenticationScheme : ApiKeyHandler.SchemeName)
            .AddScheme<AuthenticationSchemeOptions, ApiKeyHandler>(ApiKeyHandler.SchemeName, null)
            .AddCookie(o => Configure(o, options));
        services.AddSingleton<Microsoft.AspNetCore.Authorization.IAuthorizationMiddlewareResultHandler, PageAccess>();
        services.AddAuthorization(o =>
        {
            foreach (var role in Roles.All)
            {
                o.AddPolicy(role, p => p.RequireAuthenticatedUser().RequireRole(Roles.AtLeast(role)));
            }

            o.FallbackPolicy = o.GetPolicy(Roles.Viewer);
        });
        return services;
    }

    /// <summary>Maps signing in and out, the set-up and the API keys.</summary>
    public static void MapSecurity(this IEndpointRouteBuilder routes)
    {
        SessionEndpoints.Map(routes);
        SingleSignOnRegistration.Map(routes);
        TokenEndpoints.Map(routes);
        UserEndpoints.Map(routes);
    }

    /// <summary>The one-time link, or null when there is a user or local accounts are off. Its code is behind "#": browsers send that to nobody, so it is in no log of a proxy.</summary>
    public static async Task<string?> SetupLinkAsync(IServiceProvider services, string address, CancellationToken cancellation) =>
        !services.GetRequiredService<SecurityOptions>().LocalAccounts || await services.GetRequiredService<UserStore>().AnyAsync(cancellation)
            ? null
            : $"{address.TrimEnd('/')}/welcome#code={services.GetRequiredService<SetupCode>().Text}";

    private static void Configure(CookieAuthenticationOptions cookie, SecurityOptions options)
    {
        cookie.Cookie.Name = "shardconsole";
        cookie.Cookie.HttpOnly = true;
        cookie.Cookie.SameSite = SameSiteMode.Strict;
        cookie.Cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest;
        cookie.ExpireTimeSpan = TimeSpan.FromHours(options.SessionHours);
        cookie.SlidingExpiration = true;
        cookie.LoginPath = "/sign-in";
        cookie.AccessDeniedPath = "/forbidden";
        cookie.ReturnUrlParameter = "return";
        cookie.Events.OnRedirectToLogin = context => AnswerOrRedirect(context, StatusCodes.Status401Unauthorized);
        cookie.Events.OnRedirectToAccessDenied = context => AnswerOrRedirect(context, StatusCodes.Status403Forbidden);
        cookie.Events.OnValidatePrincipal = ValidateAsync;
    }

    private static Task AnswerOrRedirect(RedirectContext<CookieAuthenticationOptions> context, int status)
    {
        var path = context.Request.Path;
        if (path.StartsWithSegments("/api") || path.StartsWithSegments("/hubs"))
        {
            context.Response.StatusCode = status;
        }
        else
        {
            context.Response.Redirect(context.RedirectUri);
        }

        return Task.CompletedTask;
    }

    /// <summary>A session ends when somebody ends it, and when its user is gone or was changed.</summary>
    private static async Task ValidateAsync(CookieValidatePrincipalContext context)
    {
        if (!await context.HttpContext.RequestServices.GetRequiredService<SessionStore>().HoldsAsync(context.Principal, context.HttpContext.RequestAborted))
        {
            context.RejectPrincipal();
            await context.HttpContext.SignOutAsync(CookieAuthenticationDefaults.AuthenticationScheme);
        }
    }
}
