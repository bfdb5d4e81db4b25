using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.Options;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Api.Answers;

/// <summary>Turns what goes wrong outside the endpoints of /api (binding, malformed JSON, missing keys, bugs) into ProblemDetails.</summary>
internal static partial class ErrorAnswers
{
    private const string NoKey = "Send \"Authorization: Bearer sck_…\" with an API key, or sign in.";

    /// <summary>Adds it in front of everything below /api.</summary>
    public static void Use(IApplicationBuilder app) => app.UseWhen(context => context.Request.Path.StartsWithSegments("/api"), api => api.Use(AnswerAsync));

    private static async Task AnswerAsync(HttpContext context, RequestDelegate next)
    {
        try
        {
            await next(context);
        }
        catch (BadHttpRequestException e) when (!context.Response.HasStarted)
        {
            await OfBadRequest(e, context).ExecuteAsync(context);
            return;
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            return; // The caller has gone; there is nobody to answer.
        }
        catch (Exception e) when (!context.Response.HasStarted && StorageFault.Explain(e) is { } cause)
        {
            context.Response.Clear();
            await Refusals.Problem(StatusCodes.Status507InsufficientStorage, StorageFault.Code, cause).ExecuteAsync(context);
            return;
        }
        catch (Exception e) when (!context.Response.HasStarted)
        {
            Failed(context.RequestServices.GetRequiredService<ILoggerFactory>().CreateLogger("ShardConsole.Api"), e, context.Request.Method, context.Request.Path);
            context.Response.Clear();
            await Refusals.Problem(StatusCodes.Status500InternalServerError, "internal", "Internal error. See the control plane's log.").ExecuteAsync(context);
            return;
        }

        var status = context.Response.StatusCode;
        if (status >= 400 && !context.Response.HasStarted && context.Response.ContentLength is null or 0 && context.Response.ContentType is null)
        {
            await OfStatus(status, context).ExecuteAsync(context);
        }
    }

    private static IResult OfBadRequest(BadHttpRequestException e, HttpContext context)
    {
        if (e.InnerException is JsonException json)
        {
            var field = json.Path is { Length: > 2 } path && path.StartsWith("$.", StringComparison.Ordinal) ? path[2..] : "body";
            if (UnknownField().Match(json.Message) is { Success: true } unknown)
            {
                return Refusals.Invalid(field, $"Unknown field{Known(unknown.Groups[1].Value, context.RequestServices)}.");
            }

            var where = json.LineNumber is { } line ? $" (line {line + 1}, byte {json.BytePositionInLine})" : "";
            return Refusals.Invalid(field, json.InnerException is not JsonException && field != "body" ? $"Invalid value{where}." : $"The body is not valid JSON for this request{where}.");
        }

        if (e.StatusCode != StatusCodes.Status400BadRequest)
        {
            return e.StatusCode is StatusCodes.Status413PayloadTooLarge or StatusCodes.Status415UnsupportedMediaType ? OfStatus(e.StatusCode, context) : Refusals.Problem(e.StatusCode, "invalid", e.Message);
        }

        var bound = BoundParameter().Match(e.Message);
        return bound.Success ? Refusals.Invalid(bound.Groups[1].Value, $"\"{bound.Groups[2].Value}\" is not a valid value.")
            : e.Message.Contains("body", StringComparison.OrdinalIgnoreCase) ? Refusals.Invalid("body", "A JSON body is required.")
            : MissingParameter().Match(e.Message) is { Success: true } missing ? Refusals.Invalid(missing.Groups[1].Value, "A value is required.")
            : Refusals.Problem(e.StatusCode, "invalid", e.Message);
    }

    private static string Known(string type, IServiceProvider services)
    {
        var options = services.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions;
        return OwnAssemblies.FindType(type) is { } body ? $"; the valid fields are {string.Join(", ", options.GetTypeInfo(body).Properties.Select(p => p.Name))}" : "";
    }

    private static IResult OfStatus(int status, HttpContext context) => status switch
    {
        StatusCodes.Status401Unauthorized => Refusals.Problem(
            status, "no-key", context.Request.Headers.Authorization.Count > 0 ? $"{ApiKeyStore.Refused} {NoKey}" : NoKey),
        StatusCodes.Status403Forbidden => Refusals.Problem(status, "forbidden", $"Permission denied for \"{context.User.Identity?.Name}\": {Needed(context)}."),
        StatusCodes.Status404NotFound => Refusals.Problem(status, "not-found", $"There is no endpoint {context.Request.Path}. See /swagger for the list."),
        StatusCodes.Status405MethodNotAllowed => Refusals.Problem(
            status, "method", $"{context.Request.Method} is not allowed here; allowed: {context.Response.Headers.Allow}."),
        StatusCodes.Status413PayloadTooLarge => Refusals.Problem(
            status, "too-large", $"The body is larger than {context.RequestServices.GetRequiredService<ApiOptions>().MaxBodyBytes} bytes ({ApiOptions.Section}:{nameof(ApiOptions.MaxBodyBytes)})."),
        StatusCodes.Status415UnsupportedMediaType => Refusals.Problem(status, "media-type", "Send the body as application/json."),
        _ => Refusals.Problem(status, "refused", Refusals.TitleOf(status)),
    };

    private static string Needed(HttpContext context)
    {
        var roles = context.Features.Get<IEndpointFeature>()?.Endpoint?.Metadata.GetOrderedMetadata<Microsoft.AspNetCore.Authorization.IAuthorizeData>() ?? [];
        var highest = roles.Select(r => r.Policy).Where(Roles.IsRole).OrderBy(p => Roles.All.ToList().IndexOf(p!)).LastOrDefault();
        return highest is null ? "a higher role is required" : $"the role \"{highest}\" is required";
    }

    /// <summary>The framework's words for a field that a body's type does not have.</summary>
    [GeneratedRegex("""could not be mapped to any \.NET member contained in type '(.+)'""")]
    private static partial Regex UnknownField();

    /// <summary>The framework's words for a parameter that does not convert.</summary>
    [GeneratedRegex("""Failed to bind parameter ".*? (\w+)" from "(.*)"\.""", RegexOptions.Singleline)]
    private static partial Regex BoundParameter();

    /// <summary>The framework's words for a parameter that is missing.</summary>
    [GeneratedRegex("""Required parameter ".*? (\w+)" was not provided""", RegexOptions.Singleline)]
    private static partial Regex MissingParameter();

    [LoggerMessage(Level = LogLevel.Error, Message = "{Method} {Path} failed")]
    private static partial void Failed(ILogger logger, Exception exception, string method, string path);
}
