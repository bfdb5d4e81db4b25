using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;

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
        Claim claim;
        try
        {
            claim = await store.BeginAsync(name, Fingerprint(context));
        }
        catch (Exception e) when (StorageFault.Is(e) && IsPause(http))
        {
            return await next(context);
        }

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
                    "outcome-unknown",
                    $"The first request with {Header} \"{key}\" failed or was interrupted, so its outcome is unknown. Check the "
                    + "resource and the audit log (GET /api/v1/audit). If the request had no effect, repeat it with a new key.");
            case ClaimKind.Different:
                return Different(key);
            case ClaimKind.Full when IsPause(http):
                return await next(context);
            case ClaimKind.Full:
                http.Response.Headers.RetryAfter = Math.Ceiling(claim.RetryAfter.TotalSeconds).ToString(CultureInfo.InvariantCulture);
                return Refusals.Problem(
                    StatusCodes.Status429TooManyRequests, "too-many-keys",
                    $"The request was not executed, because {options.MaxIdempotencyKeys} idempotency keys are stored and none has expired. "
                    + $"Retry later, or raise {ApiOptions.Section}:{nameof(ApiOptions.MaxIdempotencyKeys)}.");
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
        var http = context.HttpContext;
        KeptAnswer answer;
        try
        {
            answer = await KeptAnswer.TakeAsync(http, () => next(context));
        }
        catch (Exception e) when (e is BadHttpRequestException || FileBody.MarkOf(http) is "")
        {
            // The body never arrived whole, so nothing was done with it.
            await store.GiveUpAsync(name);
            throw;
        }
        catch
        {
            store.MarkUnknown(name);
            throw;
        }

        answer = answer with { File = FileBody.MarkOf(http) };
        if (WasNotExecuted(answer))
        {
            await store.GiveUpAsync(name);
        }
        else if (answer.Status >= StatusCodes.Status500InternalServerError)
        {
            store.MarkUnknown(name);
        }
        else
        {
            await store.CompleteAsync(name, Kept(answer, http));
        }

        return answer;
    }

    // A pause has to work even if its key cannot be stored, and can be repeated safely.
    private static bool IsPause(HttpContext http) => http.Request.Path == "/api/v1/halt";

    // 503 promises that a retry is safe. A file that was refused before its end cannot be told from another one.
    private static bool WasNotExecuted(KeptAnswer answer) =>
        answer is { Status: StatusCodes.Status503ServiceUnavailable } or { Status: >= 400, File: "" };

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
