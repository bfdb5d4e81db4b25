using System.Globalization;
using System.Security.Claims;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.OpenApi;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Security;

/// <summary>API keys over REST, for administrators.</summary>
internal static class TokenEndpoints
{
    /// <summary>Creates an API key.</summary>
    /// <param name="Name">1..64 characters.</param>
    /// <param name="Role">"viewer", "operator" or "administrator".</param>
    /// <param name="Days">Lifetime in days. Default: 90. A key that is created with another key expires no later than that key.</param>
    /// <param name="Scopes">The scopes that limit the key, such as "plans". Default: everything that its role allows.</param>
    internal sealed record NewKey(string? Name, string? Role, int? Days, IReadOnlyList<string>? Scopes = null) : IBody;

    /// <summary>A new API key with its secret, which is returned only once.</summary>
    internal sealed record MadeKey(long Id, string Name, string Role, IReadOnlyList<string> Scopes, DateTimeOffset? ExpiresAt, string Secret);

    /// <summary>Maps GET, POST and DELETE below /api/v1/tokens.</summary>
    public static void Map(IEndpointRouteBuilder routes)
    {
        var api = routes.MapGroup("/api/v1/tokens").WithTags("tokens").RequireAuthorization(Roles.Administrator).AddEndpointFilter<RouteGroupBuilder, CsvFilter>().AddEndpointFilter<RouteGroupBuilder, IdempotencyFilter>().AddEndpointFilterFactory(QueryFilter.Of).AddEndpointFilter<RouteGroupBuilder, BodyFilter>().WithMetadata(new IdempotentAttribute());
        api.MapGet("", async (int? limit, string? cursor, HttpContext http, ApiKeyStore keys, CancellationToken cancellation) =>
                Paging.Rows("tokens", await keys.ListAsync(cancellation), k => k.Id, _ => "", limit, cursor, http))
            .WithName("ListTokens").WithSummary("List API keys without their secrets, newest first").WithDescription(Paging.ArrayWords).Produces<IReadOnlyList<ApiKey>>().ProducesValidationProblem();
        api.MapPost("", CreateAsync).WithName("CreateToken").WithSummary("Create an API key; its secret is returned only once").WithDescription("A key that is created with another key expires no later than that key.").Produces<MadeKey>(StatusCodes.Status201Created).ProducesValidationProblem().ProducesProblem(409).WithMetadata(new SecretAnswerAttribute());
        api.MapDelete("/{id:long}", RevokeAsync).WithName("RevokeToken").WithSummary("Revoke an API key immediately").Produces(StatusCodes.Status204NoContent).ProducesProblem(404);
    }

    private static async Task<IResult> CreateAsync(
        NewKey request, ApiKeyStore keys, AuditTrail audit, SecurityOptions options, HttpContext http, CancellationToken cancellation)
    {
        var problems = new Dictionary<string, string[]>();
        if (string.IsNullOrWhiteSpace(request.Name) || request.Name.Length > 64)
        {
            problems["name"] = ["The name must be 1 to 64 characters."];
        }

        if (!Roles.IsRole(request.Role))
        {
            problems["role"] = [$"\"{request.Role}\" is not a role. Use viewer, operator or administrator."];
        }

        var days = request.Days ?? 90;
        if (days < 1 || days > options.MaxKeyDays)
        {
            problems["days"] = [$"{days} is outside 1..{options.MaxKeyDays}."];
        }

        if (request.Scopes?.FirstOrDefault(s => !AccessTable.Scopes.Contains(s)) is { } unknown)
        {
            problems["scopes"] = [$"\"{unknown}\" is not one of {string.Join(", ", AccessTable.Scopes)}."];
        }
        else if (AccessCheck.AreasOf(http) is { Count: > 0 } areas && (request.Scopes is not { Count: > 0 } wanted || wanted.Except(areas).Any()))
        {
            problems["scopes"] = [$"The calling key is limited to {string.Join(", ", areas)}, so the new key must be limited to these scopes too."];
        }

        if (problems.Count > 0)
        {
            return Refusals.Invalid(problems);
        }

        var by = Caller.ActorOf(http);
        var latest = http.User.FindFirstValue(ApiKeyHandler.EndClaim) is { } end ? DateTimeOffset.Parse(end, CultureInfo.InvariantCulture) : (DateTimeOffset?)null;
        var (key, secret) = await keys.CreateAsync(request.Name!.Trim(), request.Role!, request.Scopes ?? [], by, TimeSpan.FromDays(days), latest, cancellation);
        if (key is null)
        {
            return Refusals.Of(new Outcome("conflict", ApiKeyStore.Taken(by.Person, request.Name.Trim())));
        }

        await audit.AddAsync(by.Name, "key-created", key.Name, ApiKeyStore.WordsOf(key), cancellation);
        return Results.Created($"/api/v1/tokens/{key.Id}", new MadeKey(key.Id, key.Name, key.Role, key.Scopes, key.ExpiresAt, secret));
    }

    private static async Task<IResult> RevokeAsync(long id, ApiKeyStore keys, AuditTrail audit, ClaimsPrincipal user, CancellationToken cancellation)
    {
        if (!await keys.RevokeAsync(id, cancellation))
        {
            return Refusals.NotFound($"There is no API key {id}.");
        }

        await audit.AddAsync(user.Identity?.Name ?? "", "key-revoked", $"{id}", "", cancellation);
        return Results.NoContent();
    }
}
