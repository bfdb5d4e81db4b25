using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Callers;

/// <summary>
/// A POST that carries an Idempotency-Key is done once per caller and key; sent again it gets the first answer again. An answer with a secret is not kept: the repetition hears that
/// the request was done.
/// </summary>
internal sealed class IdempotencyFilter(IdempotencyStore store, ApiOptions options) : IEndpointFilter
{
    /// <summary>Name of the header.</summary>
    public const string Header = "Idempotency-Key";

    /// <summary>Header of an answer that is a repetition.</summary>
    public const string ReplayedHeader = "Idempotent-Replayed";

    private const int MaxKey = 128;

    /// <inheritdoc/>
    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var http = context.HttpContext;
        if (!HttpMethods.IsPost(http.Request.Method) || !http.Request.Headers.TryGetValue(Header, out var header))
        {
            return await next(context);
        }

        var key = header.ToString();
        if (key.Length is 0 or > MaxKey)
        {
            return Refusals.Invalid("idempotencyKey", $"The {Header} header must be 1 to {MaxKey} characters.");
        }

        // With the person: keys of two people may have the same name.
        var (caller, person) = Caller.ActorOf(http);
        var name = $"{caller}\n{person}\n{http.Request.Path}\n{key}";
        var claim = await store.BeginAsync(name, Fingerprint(context));
        switch (claim.Kind)
        {
            case ClaimKind.Answered when claim.Answer!.File is { } first && await IsOtherFileAsync(http, first):
                return Different(key);
            case ClaimKind.Answered:
                http.Response.Headers[ReplayedHeader] = "true";
                return Again(claim.Answer!, key);
            case ClaimKind.UnderWay:
                http.Response.Headers.RetryAfter = "1";
                return Conflict("under-way", $"The first request with {Header} \"{key}\" is still running. Retry later.");
            case ClaimKind.Unknown:
                return Conflict(
                    "outcome-unknown", $"The control plane stopped during the first request with {Header} \"{key}\", so its outcome is unknown. Check the resource and the audit log (GET /api/v1/audit). If the request had no effect, repeat it with a new key.");
            case ClaimKind.Different:
                return Different(key);
            default:
                return await FirstAsync(context, next, name);
        }
    }

    private static IResult Again(KeptAnswer first, string key) => first.Withheld switch
    {
        Withheld.Secret => Conflict("secret-answered", $"The first request with {Header} \"{key}\" succeeded, but its response held a secret and was not stored. If you lost the secret, delete what was created and repeat the request with a new key."),
        Withheld.Size => Conflict("answer-too-large", $"The first request with {Header} \"{key}\" returned {first.Status}, but its response was too large to store (Api:MaxKeptAnswerBytes). Read the resource instead."),
        _ => first,
    };

    private static IResult Different(string key) => Refusals.Problem(StatusCodes.Status422UnprocessableEntity, "key-reused", $"{Header} \"{key}\" was already used for a different request. Use a new key.");

    // Nothing of it is kept, so its length costs nobody but its sender.
    private static async Task<bool> IsOtherFileAsync(HttpContext http, string first)
    {
        await FileBody.ReadAsync(
            http, async file =>
            {
                await file.Content.CopyToAsync(Stream.Null, http.RequestAborted);
                return Results.Empty;
            },
            http.RequestAborted);
        return FileBody.MarkOf(http) != first;
    }

    private static IResult Conflict(string code, string detail) => Refusals.Problem(StatusCodes.Status409Conflict, code, detail);

    private async Task<KeptAnswer> FirstAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next, string name)
    {
        GoOnWithoutCaller(context);
        KeptAnswer? answer = null;
        try
        {
            answer = await KeptAnswer.TakeAsync(context.HttpContext, () => next(context));
            return answer = answer with { File = FileBody.MarkOf(context.HttpContext) };
        }
        finally
        {
            // A file that was refused before its end cannot be told from another one.
            await (answer is null or { Status: >= 500 } or { Status: >= 400, File: "" } ? store.GiveUpAsync(name) : store.CompleteAsync(name, Kept(answer, context.HttpContext)));
        }
    }

    // A caller who is cut off asks again for the answer: what was begun for it is not given up halfway.
    private static void GoOnWithoutCaller(EndpointFilterInvocationContext context)
    {
        context.HttpContext.RequestAborted = CancellationToken.None;
        for (var i = 0; i < context.Arguments.Count; i++)
        {
            if (context.Arguments[i] is CancellationToken)
            {
                context.Arguments[i] = CancellationToken.None;
            }
        }
    }

    private KeptAnswer Kept(KeptAnswer answer, HttpContext http) =>
        answer.Status < 400 && http.GetEndpoint()?.Metadata.GetMetadata<SecretAnswerAttribute>() is not null ? answer.Without(Withheld.Secret)
        : Encoding.UTF8.GetByteCount(answer.Body) > options.MaxKeptAnswerBytes ? answer.Without(Withheld.Size)
        : answer;

    /// <summary>A hash of the query and the JSON body, which may hold a password. A file is not read yet: <see cref="KeptAnswer.File"/> tells it from others.</summary>
    private static string Fingerprint(EndpointFilterInvocationContext context)
    {
        var body = context.Arguments.OfType<IBody>().Select(b => JsonSerializer.Serialize(b, b.GetType(), JsonSerializerOptions.Web)).FirstOrDefault("");
        return Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{context.HttpContext.Request.QueryString}\n{context.HttpContext.Request.Headers.IfMatch}\n{body}")));
    }
}

/// <summary>Marks an endpoint whose answer carries a secret for the only time.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SecretAnswerAttribute : Attribute;
