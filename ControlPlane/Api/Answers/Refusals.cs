using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Answers;

/// <summary>Every refusal of REST as ProblemDetails: the one place that knows which status an outcome's code has.</summary>
internal static partial class Refusals
{
    /// <summary>Longest text of a problem, characters: it repeats values that may be as long as a body.</summary>
    private const int MostText = 1000;

    /// <summary>The status of a code. Whatever the cluster or a plan's state refuses is a conflict with what is.</summary>
    public static int StatusOf(string code) => code switch
    {
        "invalid" => StatusCodes.Status400BadRequest,
        "not-found" or "unknown-migration" or "unknown-change" or "unknown-shard" or "not-member" => StatusCodes.Status404NotFound,
        "changed" => StatusCodes.Status412PreconditionFailed,
        "unavailable" => StatusCodes.Status503ServiceUnavailable,
        _ => StatusCodes.Status409Conflict,
    };

    /// <summary>The problem of an outcome that was not done.</summary>
    public static IResult Of(Outcome outcome)
    {
        var code = outcome.Code ?? "conflict";
        if (code == "invalid")
        {
            var named = FieldFirst().Match(outcome.Detail);
            return Invalid(named.Success ? named.Groups[1].Value : "request", named.Success ? named.Groups[2].Value : outcome.Detail);
        }

        return Problem(StatusOf(code), code, outcome.Detail);
    }

    /// <summary>404: there is nothing of this name.</summary>
    public static IResult NotFound(string detail) => Problem(StatusCodes.Status404NotFound, "not-found", detail);

    /// <summary>400: one field is wrong.</summary>
    public static IResult Invalid(string field, string problem) => Invalid(new Dictionary<string, string[]> { [field] = [problem] });

    /// <summary>400: these fields are wrong.</summary>
    public static IResult Invalid(IDictionary<string, string[]> problems) => Results.ValidationProblem(
        problems.Select(p => KeyValuePair.Create(p.Key, p.Value.Select(Shorten).ToArray())), Shorten(string.Join(' ', problems.Select(p => $"{p.Key}: {Shorten(p.Value[0])}"))), title: "Invalid request",
        type: TypeOf("invalid"), extensions: new Dictionary<string, object?> { ["code"] = "invalid" });

    /// <summary>A problem with its code for programs.</summary>
    public static IResult Problem(int status, string code, string detail) => Results.Problem(
        Shorten(detail), statusCode: status, title: TitleOf(status, code), type: TypeOf(code), extensions: new Dictionary<string, object?> { ["code"] = code });

    /// <summary>The problem's type (RFC 9457): stable for each code, for programs that compare types.</summary>
    public static string TypeOf(string code) => $"urn:shardconsole:problem:{code}";

    /// <summary>A short title of a problem.</summary>
    public static string TitleOf(int status, string code) => code switch
    {
        "forbidden" => "Insufficient role",
        "scope" => "Insufficient scope",
        "cross-site" => "Cross-site request refused",
        "set-up-code" or "reset-code" => "Invalid link",
        "disabled" => "User disabled",
        _ => TitleOf(status),
    };

    /// <summary>A short title of a status.</summary>
    public static string TitleOf(int status) => status switch
    {
        StatusCodes.Status400BadRequest => "Invalid request",
        StatusCodes.Status401Unauthorized => "Authentication required",
        StatusCodes.Status403Forbidden => "Forbidden",
        StatusCodes.Status404NotFound => "Not found",
        StatusCodes.Status405MethodNotAllowed => "Method not allowed",
        StatusCodes.Status409Conflict => "Conflict with the current state",
        StatusCodes.Status412PreconditionFailed => "The resource has changed",
        StatusCodes.Status413PayloadTooLarge => "Request body too large",
        StatusCodes.Status415UnsupportedMediaType => "Unsupported media type",
        StatusCodes.Status422UnprocessableEntity => "Idempotency key reused",
        StatusCodes.Status429TooManyRequests => "Too many requests",
        StatusCodes.Status503ServiceUnavailable => "Service unavailable",
        StatusCodes.Status507InsufficientStorage => "Insufficient storage",
        _ => "Request failed",
    };

    // The end stays, since it says what would be right.
    private static string Shorten(string text) => text.Length <= MostText ? text : $"{text.AsSpan(0, MostText / 2)}…{text.AsSpan(text.Length - (MostText / 2))}";

    /// <summary>"maxMoves: 12 is outside …": a field in camelCase, then what is wrong with it.</summary>
    [GeneratedRegex(@"^([a-z][A-Za-z0-9]*): (.+)$", RegexOptions.Singleline)]
    private static partial Regex FieldFirst();
}
