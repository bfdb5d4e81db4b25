using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Security.SingleSignOn;

/// <summary>The console's steps of a single sign-on, in the order in which they run. One instance serves one request.</summary>
internal sealed partial class SignInFlow(
    OidcOptions options, ProviderAccounts accounts, CallerLimits limits, ILogger<SignInFlow> log)
{
    private const int MaxReturnLength = 2000;

    private readonly List<JsonElement> claims = [];
    private ProviderIdentity? identity;
    private int pushes;

    /// <summary>The userinfo endpoint's refusal. It matters only if the ID token has no groups.</summary>
    public HttpRequestException? UserInfoFailure { get; set; }

    /// <summary>Redirects the browser to the provider.</summary>
    public async Task StartAsync(HttpContext http)
    {
        var target = http.Request.Query["return"].ToString();
        var properties = new OpenIdConnectChallengeProperties
        {
            RedirectUri = target is { Length: > 1 and <= MaxReturnLength } && SessionEndpoints.IsLocal(target)
                ? target
                : $"{http.Request.PathBase}/",
            Prompt = http.Request.Query["prompt"] == "login" ? "login" : null,
        };
        try
        {
            await http.ChallengeAsync(SingleSignOnRegistration.Scheme, properties);
        }
        catch (Exception e) when (pushes == 1 && !http.RequestAborted.IsCancellationRequested)
        {
            LogPushFailed(log, SignInFailure.Of(e, options).Reason);
            pushes++;
            http.Response.Headers.Remove("Set-Cookie");
            await StartAsync(http);
        }
        catch (Exception e) when (!http.RequestAborted.IsCancellationRequested)
        {
            // The provider decides what it sends, and the library has no common exception for what it cannot use.
            Refuse(http, SignInFailure.Of(e, options), properties.RedirectUri);
        }
    }

    /// <summary>Some providers advertise pushed authorization requests, but refuse them. The second try sends none.</summary>
    public Task PushOnceAsync(PushedAuthorizationContext context)
    {
        if (++pushes > 1)
        {
            context.SkipPush();
        }

        return Task.CompletedTask;
    }

    /// <summary>The handler runs before the rate limiter's middleware, and each callback makes requests to the provider.</summary>
    public async Task LimitRateAsync(MessageReceivedContext context)
    {
        if (!await limits.TryAdmitAsync(context.HttpContext))
        {
            context.HandleResponse();
        }
    }

    public Task ReadTokenAsync(TokenValidatedContext context)
    {
        var token = context.SecurityToken;

        // The handler accepts an unsigned token from the token endpoint.
        if (string.IsNullOrEmpty(token.RawSignature))
        {
            throw new SecurityTokenInvalidSignatureException();
        }

        identity = new ProviderIdentity(token.Issuer, token.Subject);
        claims.Add(JsonElement.Parse(Base64UrlEncoder.DecodeBytes(token.RawPayload)));
        return Task.CompletedTask;
    }

    /// <summary>The handler goes on to check that the response has the ID token's subject.</summary>
    public Task ReadUserInfoAsync(UserInformationReceivedContext context)
    {
        claims.Add(context.User.RootElement.Clone());
        return Task.CompletedTask;
    }

    /// <summary>Begins a session like that of a local user. The provider's tokens are not stored.</summary>
    public async Task FinishAsync(TicketReceivedContext context)
    {
        context.HandleResponse();
        var http = context.HttpContext;
        var profile = ProviderProfile.Read(identity!, claims, options.GroupsClaim.Trim());
        if (profile.Groups is null && UserInfoFailure is not null)
        {
            Refuse(http, SignInFailure.Of(UserInfoFailure, options), context.ReturnUri);
            return;
        }

        var role = options.RoleOf(profile.Groups ?? []);
        if (await accounts.SignInAsync(profile, role, http.RequestAborted) is not { } user)
        {
            var failure = role is null ? SignInFailure.NoGroup(profile, options) : new("sso-disabled", $"{profile.Name} is disabled.");
            Refuse(http, failure, context.ReturnUri);
            return;
        }

        await SessionEndpoints.BeginSessionAsync(http, user);
        await ContinueAsync(http, context.ReturnUri!);
    }

    public Task FailAsync(RemoteFailureContext context)
    {
        context.HandleResponse();
        if (!context.HttpContext.RequestAborted.IsCancellationRequested)
        {
            Refuse(context.HttpContext, SignInFailure.Of(context.Failure!, options), context.Properties?.RedirectUri);
        }

        return Task.CompletedTask;
    }

    /// <summary>
    /// A redirect would continue the navigation that the provider's site began, and the browser would withhold the SameSite=Strict
    /// session cookie. A page of the console begins a new navigation.
    /// </summary>
    private static Task ContinueAsync(HttpContext http, string target)
    {
        var url = HtmlEncoder.Default.Encode(target);
        http.Response.ContentType = "text/html; charset=utf-8";
        return http.Response.WriteAsync(
            $"""
            <!DOCTYPE html>
            <html lang="en">
            <head>
              <meta name="color-scheme" content="light dark">
              <meta name="viewport" content="width=device-width, initial-scale=1">
              <meta http-equiv="refresh" content="0;url={url}">
              <title>Signed in · ShardConsole</title>
            </head>
            <body><main><h1>Signed in</h1><p><a href="{url}">Continue to the console</a></p></main></body>
            </html>
            """,
            http.RequestAborted);
    }

    private void Refuse(HttpContext http, SignInFailure failure, string? target)
    {
        LogFailed(log, failure.Reason);
        http.Response.Redirect($"{http.Request.PathBase}/{Urls.SignIn}?error={failure.Code}&return={Uri.EscapeDataString(target ?? "/")}");
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "A pushed authorization request failed, so a redirect is used: {Reason}")]
    private static partial void LogPushFailed(ILogger logger, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Single sign-on failed: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}
