using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Api.Security;
using ShardConsole.ControlPlane.Contracts;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace ShardConsole.ControlPlane.Api.OpenApi;

/// <summary>Adds to each operation what all of them share: the role it needs, the problems that may be answered, the idempotency key of a POST.</summary>
internal sealed class OperationDetails : IOperationFilter
{
    /// <inheritdoc/>
    public void Apply(OpenApiOperation operation, OperationFilterContext context)
    {
        var metadata = context.ApiDescription.ActionDescriptor.EndpointMetadata;
        var rule = AccessTable.Find(context.ApiDescription.HttpMethod ?? "", $"/{context.ApiDescription.RelativePath}");
        var role = rule is null ? Roles.Administrator : rule.Role;
        var note = role is null ? "No authentication required." : $"Required role: {role}.";
        operation.Description = string.IsNullOrEmpty(operation.Description) ? note : $"{operation.Description} {note}";
        operation.Responses ??= [];
        if (role is null)
        {
            operation.Security = [];
        }
        else
        {
            Add(operation, StatusCodes.Status401Unauthorized);
        }

        Add(operation, StatusCodes.Status400BadRequest);
        Add(operation, StatusCodes.Status403Forbidden);
        Add(operation, StatusCodes.Status429TooManyRequests);
        Add(operation, StatusCodes.Status500InternalServerError);
        Add(operation, StatusCodes.Status503ServiceUnavailable);
        if (!HttpMethods.IsGet(context.ApiDescription.HttpMethod ?? ""))
        {
            // Any change can be refused, and a standby instance can lose the response to one that it forwarded.
            Add(operation, StatusCodes.Status409Conflict);
            Add(operation, StatusCodes.Status502BadGateway);
        }

        if (HttpMethods.IsPost(context.ApiDescription.HttpMethod ?? "") && metadata.OfType<IdempotentAttribute>().Any())
        {
            Add(operation, StatusCodes.Status422UnprocessableEntity);
        }

        if (operation.RequestBody?.Content?.ContainsKey("application/json") == true)
        {
            Add(operation, StatusCodes.Status413PayloadTooLarge);
            Add(operation, StatusCodes.Status415UnsupportedMediaType);
        }

        foreach (var example in metadata.OfType<AnswerExample>())
        {
            var answer = (OpenApiResponse)operation.Responses["200"];
            answer.Content ??= new Dictionary<string, IOpenApiMediaType>();
            answer.Content[example.MediaType] = new OpenApiMediaType { Example = example.Text };
        }

        if (operation.Parameters?.Any(p => p.Name == MatchCheck.Header) == true)
        {
            Add(operation, StatusCodes.Status412PreconditionFailed);
        }

        if (context.ApiDescription.RelativePath?.Contains('{', StringComparison.Ordinal) == true)
        {
            Add(operation, StatusCodes.Status404NotFound);
        }

        foreach (var (status, response) in operation.Responses)
        {
            if (int.TryParse(status, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= 400 && response is OpenApiResponse problem)
            {
                problem.Description = Refusals.TitleOf(number);
                var schema = context.SchemaGenerator.GenerateSchema(typeof(Problem), context.SchemaRepository);
                problem.Content = new Dictionary<string, IOpenApiMediaType>
                {
                    ["application/problem+json"] = new OpenApiMediaType { Schema = schema, Example = ExampleOf(number) },
                };
            }
        }

        if (HttpMethods.IsPost(context.ApiDescription.HttpMethod ?? "") && metadata.OfType<IdempotentAttribute>().Any())
        {
            (operation.Parameters ??= []).Add(new OpenApiParameter
            {
                Name = IdempotencyFilter.Header,
                In = ParameterLocation.Header,
                Description = "A unique value of 1 to 128 characters. A retry within 24 h gets the original response. "
                    + "If the first request failed with 500 or was interrupted, the retry gets 409 with the code outcome-unknown.",
                Schema = new OpenApiSchema { Type = JsonSchemaType.String, MaxLength = 128 },
            });
        }
    }

    /// <summary>A problem as it is answered with a status.</summary>
    private static JsonObject ExampleOf(int status)
    {
        var code = status switch
        {
            400 => "invalid", 401 => "no-key", 403 => "forbidden", 404 => "not-found", 409 => "conflict", 412 => "changed", 413 => "too-large", 415 => "media-type", 422 => "key-reused", 429 => "rate",
            500 => "internal", 502 => "unknown", 503 => "unavailable", _ => "refused",
        };
        return new JsonObject
        {
            ["type"] = Refusals.TypeOf(code), ["title"] = Refusals.TitleOf(status, code), ["status"] = status,
            ["detail"] = "What went wrong, and how to fix it.", ["code"] = code,
        };
    }

    private static void Add(OpenApiOperation operation, int status) =>
        operation.Responses!.TryAdd(status.ToString(CultureInfo.InvariantCulture), new OpenApiResponse { Description = Refusals.TitleOf(status) });
}

/// <summary>Marks the endpoints behind the <see cref="IdempotencyFilter"/>.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class IdempotentAttribute : Attribute;
