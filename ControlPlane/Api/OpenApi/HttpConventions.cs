using Microsoft.OpenApi;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Operations;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace ShardConsole.ControlPlane.Api.OpenApi;

/// <summary>Adds the parameters, headers and media types that no handler's signature shows.</summary>
internal sealed class HttpConventions : IOperationFilter
{
    public void Apply(OpenApiOperation operation, OperationFilterContext context)
    {
        var api = context.ApiDescription;
        var metadata = api.ActionDescriptor.EndpointMetadata;
        foreach (var parameter in metadata.OfType<QueryParameter>())
        {
            var schema = context.SchemaGenerator.GenerateSchema(parameter.Type, context.SchemaRepository);
            Annotations.Restrict(schema, parameter.Values ?? []);
            AddParameter(operation, ParameterLocation.Query, parameter.Name, parameter.Description, schema);
        }

        if (metadata.OfType<FileUpload>().Any())
        {
            operation.RequestBody = Upload();
        }

        if (api.HttpMethod == HttpMethods.Get && api.SupportedResponseTypes.Any(r => r.Type is { } type && CsvFilter.HasRows(type)))
        {
            AddParameter(operation, ParameterLocation.Query, "format", "Default: json.", Text("json", "csv"));
            operation.Responses!["200"].Content!["text/csv"] = new OpenApiMediaType();
        }

        if (api.SupportedResponseTypes.Any(r => r.StatusCode == StatusCodes.Status202Accepted && r.Type == typeof(OperationView)))
        {
            AddParameter(operation, ParameterLocation.Header, "Prefer", "Returns 202 with an operation at once.", Text("respond-async"));
        }

        if (operation.Responses!.ContainsKey("304"))
        {
            AddParameter(operation, ParameterLocation.Header, "If-None-Match", "An ETag. The response is 304 if it is current.", Text());
            AddHeader(operation, "ETag", "The version of the resource.", "200", "304");
        }

        if (operation.Parameters?.Any(p => p.Name == "cursor") == true)
        {
            AddHeader(operation, "Link", "The next page, if there is one (RFC 8288).", "200");
        }

        AddHeader(operation, "Location", "The path of the resource or operation, if it has one.", "201", "202");
        AddHeader(operation, "Retry-After", "Seconds to wait before a retry.", "429", "503");
        DescribeRawBodies(operation);
    }

    // The generator gives every media type of a response the schema of its JSON.
    private static void DescribeRawBodies(OpenApiOperation operation)
    {
        foreach (var (type, body) in operation.Responses!.Values.Where(r => r.Content is not null).SelectMany(r => r.Content!))
        {
            if (type is not ("application/json" or "application/problem+json"))
            {
                ((OpenApiMediaType)body).Schema = type is "text/csv" or "application/x-ndjson" ? Text() : Binary();
            }
        }
    }

    private static OpenApiRequestBody Upload()
    {
        var form = new OpenApiSchema
        {
            Type = JsonSchemaType.Object,
            Properties = new Dictionary<string, IOpenApiSchema> { ["file"] = Binary() },
        };
        return new OpenApiRequestBody
        {
            Required = true,
            Content = new Dictionary<string, IOpenApiMediaType>
            {
                ["multipart/form-data"] = new OpenApiMediaType { Schema = form },
                ["application/octet-stream"] = new OpenApiMediaType { Schema = Binary() },
            },
        };
    }

    private static void AddParameter(OpenApiOperation operation, ParameterLocation at, string name, string text, IOpenApiSchema schema) =>
        (operation.Parameters ??= []).Add(new OpenApiParameter { Name = name, In = at, Description = text, Schema = schema });

    private static void AddHeader(OpenApiOperation operation, string name, string text, params string[] statuses)
    {
        foreach (var response in operation.Responses!.Where(r => statuses.Contains(r.Key)).Select(r => (OpenApiResponse)r.Value))
        {
            response.Headers ??= new Dictionary<string, IOpenApiHeader>();
            response.Headers[name] = new OpenApiHeader { Description = text, Schema = Text() };
        }
    }

    private static OpenApiSchema Text(params string[] values)
    {
        var schema = new OpenApiSchema { Type = JsonSchemaType.String };
        Annotations.Restrict(schema, values);
        return schema;
    }

    private static OpenApiSchema Binary() => new() { Type = JsonSchemaType.String, Format = "binary" };
}
