using System.Globalization;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.OpenApi;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Security;

/// <summary>People who may sign in, over REST, for administrators. The last administrator stays one.</summary>
internal static class UserEndpoints
{
    /// <summary>Creates a user.</summary>
    /// <param name="Name">1..64 characters.</param>
    /// <param name="Password">Initial password.</param>
    /// <param name="Role">"viewer", "operator" or "administrator".</param>
    internal sealed record NewUser(string? Name, string? Password, string? Role) : IBody;

    /// <summary>Updates a user and ends their sessions. Omitted fields are unchanged.</summary>
    /// <param name="Disabled">A disabled user cannot sign in, and their API keys are refused.</param>
    internal sealed record UserChange(string? Role = null, string? Password = null, bool? Disabled = null);

    /// <summary>A one-time password reset link. It is returned only once.</summary>
    /// <param name="Link">Path of the page.</param>
    /// <param name="Code">The code for POST /password-reset.</param>
    internal sealed record ResetLink(string Link, string Code, DateTimeOffset ExpiresAt);

    /// <summary>A user, without credentials.</summary>
    /// <param name="Role">"none" for a single sign-on user who was in no group with a role at the last sign-in.</param>
    /// <param name="Issuer">The identity provider of a single sign-on user; null for a local user.</param>
    /// <param name="Subject">The user's identifier at that provider.</param>
    internal sealed record UserView(
        long Id, string Name, string Role, DateTimeOffset CreatedAt, bool Disabled, DateTimeOffset? SignedInAt, string? Issuer, string? Subject);

    /// <summary>Maps GET, POST, PATCH and DELETE below /api/v1/users.</summary>
    public static void Map(IEndpointRouteBuilder routes)
    {
        var api = routes.MapGroup("/api/v1/users").WithTags("users").RequireAuthorization(Roles.Administrator).AddEndpointFilter<RouteGroupBuilder, CsvFilter>().AddEndpointFilter<RouteGroupBuilder, IdempotencyFilter>().AddEndpointFilterFactory(QueryFilter.Of).WithMetadata(new IdempotentAttribute());
        api.MapGet("", async (int? limit, string? cursor, HttpContext http, UserStore users, CancellationToken cancellation) =>
                Paging.Rows("users", (await users.ListAsync(cancellation)).Select(View), u => -u.Id, _ => "", limit, cursor, http))
            .WithName("ListUsers").WithSummary("List users").WithDescription(Paging.ArrayWords).Produces<IReadOnlyList<UserView>>().ProducesValidationProblem();
        api.MapPost("", AddAsync).WithName("AddUser").WithSummary("Create a user").Produces<UserView>(StatusCodes.Status201Created).ProducesValidationProblem().ProducesProblem(409);
        api.MapPatch("/{id:long}", ChangeAsync).WithName("ChangeUser").WithSummary("Change a user's role, password or disabled state; ends the user's sessions")
            .Produces<UserView>().ProducesValidationProblem().ProducesProblem(404).ProducesProblem(409);
        api.MapPost("/{id:long}/password-reset", MakeResetAsync).WithName("CreatePasswordReset").WithSummary("Create a one-time password reset link; it is returned only once")
            .Produces<ResetLink>(StatusCodes.Status201Created).ProducesProblem(404).ProducesProblem(409).WithMetadata(new SecretAnswerAttribute());
        api.MapDelete("/{id:long}", RemoveAsync).WithName("RemoveUser").WithSummary("Delete a user with their API keys and sessions").Produces(StatusCodes.Status204NoContent).ProducesProblem(404).ProducesProblem(409);
    }

    private static UserView View(User user) =>
        new(user.Id, user.Name, user.Role, user.CreatedAt, user.Disabled, user.SignedInAt, user.Provider?.Issuer, user.Provider?.Subject);

    private static async Task<IResult> AddAsync(NewUser request, UserStore users, AuditTrail audit, HttpContext http, CancellationToken cancellation)
    {
        if (AccessCheck.LeadsOut(http) is { } bound)
        {
            return bound;
        }

        if (!users.HasLocalAccounts)
        {
            return Refusals.Of(new Outcome("conflict", UserStore.LocalAccountsOff));
        }

        var problems = users.Problems(request.Name, request.Password).ToDictionary();
        if (!Roles.IsRole(request.Role))
        {
            problems["role"] = [NoRole(request.Role)];
        }

        if (problems.Count > 0)
        {
            return Refusals.Invalid(problems);
        }

        if (await users.AddAsync(request.Name!, request.Password!, request.Role!, cancellation) is not { } user)
        {
            return Refusals.Of(new Outcome("conflict", $"The user {request.Name!.Trim()} already exists."));
        }

        await audit.AddAsync(Caller.Of(http), "user-added", user.Name, user.Role, cancellation);
        return Results.Created($"/api/v1/users/{user.Id}", View(user));
    }

    private static async Task<IResult> ChangeAsync(
        long id, UserChange request, UserStore users, AuditTrail audit, HttpContext http, CancellationToken cancellation)
    {
        if ((request.Role ?? request.Password) is not null && AccessCheck.LeadsOut(http) is { } bound)
        {
            return bound;
        }

        var problems = new Dictionary<string, string[]>();
        if (request.Role is not null && !Roles.IsRole(request.Role))
        {
            problems["role"] = [NoRole(request.Role)];
        }

        if (request.Password is not null && users.Problems("name", request.Password).TryGetValue("password", out var weak))
        {
            problems["password"] = weak;
        }

        if (request.Role is null && request.Password is null && request.Disabled is null)
        {
            problems["role"] = ["Specify role, password or disabled."];
        }

        if (problems.Count > 0)
        {
            return Refusals.Invalid(problems);
        }

        var (user, refusal) = await users.ChangeAsync(id, request.Role, request.Password, cancellation, request.Disabled);
        if (user is null)
        {
            return Refused(id, refusal);
        }

        var what = string.Join(", ", new[] { request.Role is null ? null : $"role {request.Role}", request.Password is null ? null : "new password", request.Disabled is { } off ? off ? "disabled" : "enabled" : null }.Where(w => w is not null));
        await audit.AddAsync(Caller.Of(http), "user-changed", user.Name, what, cancellation);
        return Results.Ok(View(user));
    }

    private static async Task<IResult> RemoveAsync(
        long id, UserStore users, AuditTrail audit, HttpContext http, CancellationToken cancellation)
    {
        var (user, refusal) = await users.RemoveAsync(id, cancellation);
        if (user is null)
        {
            return Refused(id, refusal);
        }

        await audit.AddAsync(Caller.Of(http), "user-removed", user.Name, user.Role, cancellation);
        return Results.NoContent();
    }

    private static async Task<IResult> MakeResetAsync(long id, UserStore users, AuditTrail audit, HttpContext http, CancellationToken cancellation)
    {
        if (AccessCheck.LeadsOut(http) is { } bound)
        {
            return bound;
        }

        if (await users.WhyNotEditableAsync(id, cancellation) is { } refusal)
        {
            return Refused(id, refusal);
        }

        if (await users.MakeResetAsync(id, cancellation) is not { } made)
        {
            return Refused(id, null);
        }

        await audit.AddAsync(Caller.Of(http), "password-reset-made", made.User.Name, $"expires {made.ExpiresAt:u}", cancellation);
        return Results.Created((string?)null, new ResetLink($"/reset#code={made.Code}", made.Code, made.ExpiresAt));
    }

    private static string NoRole(string? role) => $"\"{role}\" is not a role. Use viewer, operator or administrator.";

    private static IResult Refused(long id, string? refusal) => refusal is null
        ? Refusals.NotFound(string.Create(CultureInfo.InvariantCulture, $"There is no user {id}.")) : Refusals.Of(new Outcome("conflict", refusal));
}
