using System.Security.Claims;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Security;

/// <summary>Signing in and out, and the one-time set-up. Forms of the console (with antiforgery token) and JSON of scripts.</summary>
internal static class SessionEndpoints
{
    /// <summary>Creates the first administrator.</summary>
    internal sealed record SetupRequest(string? Code, string? Name, string? Password);

    /// <summary>The credentials to sign in with.</summary>
    internal sealed record SignInRequest(string? Name, string? Password);

    /// <summary>Sets a new password with a reset code.</summary>
    internal sealed record ResetRequest(string? Code, string? Password);

    /// <summary>The signed-in user.</summary>
    internal sealed record SessionView(string Name, string Role);

    /// <summary>Maps POST /setup, /session, /session/end and /password-reset for forms, POST /api/v1/setup, /api/v1/password-reset, POST and DELETE /api/v1/session for scripts, and GET and DELETE below /api/v1/sessions for administrators.</summary>
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPost("/setup", SetupFormAsync).AllowAnonymous().ExcludeFromDescription().DisableAntiforgery();
        routes.MapPost("/session", SignInFormAsync).AllowAnonymous().ExcludeFromDescription().DisableAntiforgery();
        routes.MapPost("/session/end", SignOutFormAsync).ExcludeFromDescription().DisableAntiforgery();
        routes.MapPost("/password-reset", ResetFormAsync).AllowAnonymous().ExcludeFromDescription().DisableAntiforgery();
        var api = routes.MapGroup("/api/v1").WithTags("session");
        api.MapPost("/password-reset", ResetAsync).AllowAnonymous().WithName("ResetPassword").WithSummary("Set a new password with a reset code; ends the user's sessions")
            .Produces(StatusCodes.Status204NoContent).ProducesValidationProblem().ProducesProblem(403);
        api.MapPost("/setup", SetupAsync).AllowAnonymous().WithName("SetUp").WithSummary("Create the first administrator with the setup code, and sign in")
            .Produces<SessionView>().ProducesValidationProblem().ProducesProblem(403).ProducesProblem(409);
        api.MapPost("/session", SignInAsync).AllowAnonymous().WithName("SignIn").WithSummary("Sign in; the response sets the session cookie")
            .Produces<SessionView>().ProducesValidationProblem().ProducesProblem(401).ProducesProblem(403);
        api.MapDelete("/session", (Delegate)SignOutAsync).AllowAnonymous().WithName("SignOut").WithSummary("Sign out").Produces(StatusCodes.Status204NoContent);
        var all = routes.MapGroup("/api/v1/sessions").WithTags("sessions").RequireAuthorization(Roles.Administrator).AddEndpointFilter<RouteGroupBuilder, CsvFilter>().AddEndpointFilterFactory(QueryFilter.Of);
        all.MapGet("", async (int? limit, string? cursor, HttpContext http, SessionStore sessions, CancellationToken cancellation) =>
                Paging.Rows("sessions", await sessions.ListAsync(cancellation), s => s.Id, _ => "", limit, cursor, http))
            .WithName("ListSessions").WithSummary("List active sessions, newest first").WithDescription(Paging.ArrayWords).Produces<IReadOnlyList<OpenSession>>().ProducesValidationProblem();
        all.MapDelete("/{id:long}", EndAsync).WithName("EndSession").WithSummary("End a session; its open pages accept no further action")
            .Produces(StatusCodes.Status204NoContent).ProducesProblem(404);
    }

    private static async Task<IResult> SetupFormAsync(HttpContext http, IAntiforgery antiforgery, Enrolment enrolment)
    {
        if (!await antiforgery.IsRequestValidAsync(http))
        {
            return Results.Redirect("~/welcome?error=form");
        }

        var form = await http.Request.ReadFormAsync(http.RequestAborted);
        var (user, error, _) = await enrolment.SetupAsync(form["code"], form["name"], form["password"], http.RequestAborted);
        if (user is null)
        {
            return Results.Redirect($"~/welcome?error={error}");
        }

        await BeginSessionAsync(http, user);
        return Results.Redirect("~/");
    }

    private static async Task<IResult> SignInFormAsync(HttpContext http, IAntiforgery antiforgery, Enrolment enrolment)
    {
        var form = await http.Request.ReadFormAsync(http.RequestAborted);
        var target = form["return"].ToString();
        var valid = await antiforgery.IsRequestValidAsync(http);
        var (user, error, _) = valid
            ? await enrolment.SignInAsync(form["name"], form["password"], AddressOf(http), http.RequestAborted)
            : (null, "form", "");
        if (user is null)
        {
            return Results.Redirect($"~/sign-in?error={error}&return={Uri.EscapeDataString(target)}");
        }

        await BeginSessionAsync(http, user);
        return Results.LocalRedirect(IsLocal(target) && target != "/" ? target : "~/");
    }

    private static async Task<IResult> ResetFormAsync(HttpContext http, IAntiforgery antiforgery, Enrolment enrolment)
    {
        var form = await http.Request.ReadFormAsync(http.RequestAborted);
        var (user, error, _) = await antiforgery.IsRequestValidAsync(http) ? await enrolment.ResetAsync(form["code"], form["password"], http.RequestAborted) : (null, "form", "");
        return Results.Redirect(user is null ? $"~/reset?error={error}" : "~/sign-in?error=reset");
    }

    private static async Task<IResult> ResetAsync(HttpContext http, Enrolment enrolment, ResetRequest request)
    {
        var (user, error, detail) = await enrolment.ResetAsync(request.Code, request.Password, http.RequestAborted);
        return user is not null ? Results.NoContent()
            : error == "password" ? Refusals.Invalid("password", detail)
            : Refusals.Problem(StatusCodes.Status403Forbidden, "reset-code", detail);
    }

    private static async Task<IResult> SignOutFormAsync(HttpContext http, IAntiforgery antiforgery)
    {
        if (await antiforgery.IsRequestValidAsync(http))
        {
            await SignOutAsync(http);
        }

        return Results.Redirect("~/sign-in");
    }

    private static async Task<IResult> SetupAsync(HttpContext http, Enrolment enrolment, SetupRequest request)
    {
        var (user, error, detail) = await enrolment.SetupAsync(request.Code, request.Name, request.Password, http.RequestAborted);
        if (user is null)
        {
            return error == "invalid"
                ? Refusals.Invalid(enrolment.Problems(request.Name, request.Password).ToDictionary())
                : Refusals.Problem(error == "done" ? StatusCodes.Status409Conflict : StatusCodes.Status403Forbidden, error == "done" ? "set-up-done" : "set-up-code", detail);
        }

        await BeginSessionAsync(http, user);
        return Results.Ok(new SessionView(user.Name, user.Role));
    }

    private static async Task<IResult> SignInAsync(HttpContext http, Enrolment enrolment, SignInRequest request)
    {
        var (user, error, detail) = await enrolment.SignInAsync(request.Name, request.Password, AddressOf(http), http.RequestAborted);
        if (error == "locked")
        {
            var seconds = Math.Max(1, Math.Ceiling(enrolment.LockedFor(request.Name, AddressOf(http)).TotalSeconds));
            http.Response.Headers.RetryAfter = seconds.ToString(System.Globalization.CultureInfo.InvariantCulture);
        }

        if (user is null)
        {
            return error == "locked" ? Refusals.Problem(StatusCodes.Status429TooManyRequests, "locked", detail)
                : error is "disabled" or Enrolment.LocalAccountsOff ? Refusals.Problem(StatusCodes.Status403Forbidden, error, detail)
                : Refusals.Problem(StatusCodes.Status401Unauthorized, "wrong", detail);
        }

        await BeginSessionAsync(http, user);
        return Results.Ok(new SessionView(user.Name, user.Role));
    }

    private static async Task<IResult> EndAsync(long id, SessionStore sessions, AuditTrail audit, HttpContext http, CancellationToken cancellation)
    {
        if (await sessions.EndAsync(id, cancellation) is not { } ended)
        {
            return Refusals.NotFound($"There is no session {id}; it may have ended already.");
        }

        await audit.AddAsync(Callers.Caller.Of(http), "session-ended", ended.Name, WordsOf(ended), cancellation);
        return Results.NoContent();
    }

    /// <summary>What the audit tells of a session that somebody else has ended.</summary>
    public static string WordsOf(OpenSession ended) => $"{ended.Device} from {ended.Address}, signed in {ended.SignedInAt:u}";

    private static async Task<IResult> SignOutAsync(HttpContext http)
    {
        if (SessionStore.IdOf(http.User) is { } session)
        {
            await http.RequestServices.GetRequiredService<SessionStore>().EndAsync(session, http.RequestAborted);
        }

        await http.SignOutAsync(CookieAuthenticationDefaults.AuthenticationScheme);
        return Results.NoContent();
    }

    private static string AddressOf(HttpContext http) => http.Connection.RemoteIpAddress is { } from ? (from.IsIPv4MappedToIPv6 ? from.MapToIPv4() : from).ToString() : "unknown";

    /// <summary>Stores a session and sets its cookie.</summary>
    public static async Task BeginSessionAsync(HttpContext http, User user)
    {
        var session = await http.RequestServices.GetRequiredService<SessionStore>().BeginAsync(user.Id, DeviceWords.Of(http.Request.Headers.UserAgent), AddressOf(http), http.RequestAborted);
        var identity = new ClaimsIdentity(
            [
                new Claim(ClaimTypes.Name, user.Name), new Claim(ClaimTypes.Role, user.Role),
                new Claim(SessionClaims.UserId, user.Id.ToString(System.Globalization.CultureInfo.InvariantCulture)), new Claim(SessionClaims.Stamp, user.Stamp),
                new Claim(SessionClaims.Session, session.ToString(System.Globalization.CultureInfo.InvariantCulture)),
            ],
            CookieAuthenticationDefaults.AuthenticationScheme);
        await http.SignInAsync(
            CookieAuthenticationDefaults.AuthenticationScheme, new ClaimsPrincipal(identity), new AuthenticationProperties { IsPersistent = true });
    }

    /// <summary>Whether a browser stays on this host. It drops tabs and line breaks from an address, so those are refused too.</summary>
    public static bool IsLocal(string target) =>
        target.StartsWith('/') && !target.StartsWith("//", StringComparison.Ordinal) && !target.StartsWith("/\\", StringComparison.Ordinal)
        && !target.Any(char.IsControl);
}
