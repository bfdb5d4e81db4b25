using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace ShardConsole.ControlPlane.Api.OpenApi;

/// <summary>
/// Gives a type one component for each way that it is used. A response has all its fields and may gain more in a later version. A
/// request may omit any field but add none, so a type that serves as both also gets "XInput". OpenAPI 3.0 cannot make a reference
/// nullable, and validators disagree on the workaround with allOf, so a field that can be null refers to "NullableX".
/// </summary>
internal sealed class SchemaVariants : IDocumentFilter
{
    private const string NullablePrefix = "Nullable";

    public static OpenApiSchemaReference NullableOf(OpenApiSchemaReference schema) => new(NullablePrefix + schema.Reference.Id);

    public static void AllowNull(OpenApiSchema schema)
    {
        schema.Type |= JsonSchemaType.Null;
        if (schema.Enum is { Count: > 0 } values)
        {
            schema.Enum = [.. values, JsonNullSentinel.JsonNull];
        }
    }

    public void Apply(OpenApiDocument swaggerDoc, DocumentFilterContext context)
    {
        var operations = swaggerDoc.Paths.Values.SelectMany(path => path.Operations!.Values).ToList();
        var components = new Components(context.SchemaRepository.Schemas);
        foreach (var body in operations.SelectMany(o => o.Responses!.Values).SelectMany(response => Bodies(response.Content)))
        {
            body.Schema = components.Resolve(body.Schema, isRequest: false);
        }

        foreach (var body in operations.SelectMany(o => Bodies(o.RequestBody?.Content)))
        {
            body.Schema = components.Resolve(body.Schema, isRequest: true);
        }

        foreach (var parameter in operations.SelectMany(o => o.Parameters ?? []).OfType<OpenApiParameter>())
        {
            parameter.Schema = components.Resolve(parameter.Schema, isRequest: true);
        }

        swaggerDoc.Components!.Schemas = components.Used;
    }

    private static IEnumerable<OpenApiMediaType> Bodies(IDictionary<string, IOpenApiMediaType>? content) =>
        content?.Values.OfType<OpenApiMediaType>() ?? [];

    private sealed class Components(Dictionary<string, IOpenApiSchema> byType)
    {
        private readonly HashSet<string> responseObjects = [];

        public Dictionary<string, IOpenApiSchema> Used { get; } = [];

        /// <summary>Copies a schema and adds the components that it refers to. Responses go first, and get the plain names.</summary>
        public IOpenApiSchema? Resolve(IOpenApiSchema? schema, bool isRequest) => schema switch
        {
            null => null,
            OpenApiSchemaReference reference => new OpenApiSchemaReference(Add(reference.Reference.Id!, isRequest)),
            _ => Copy(schema, isRequest),
        };

        private string Add(string id, bool isRequest)
        {
            var isNullable = !byType.ContainsKey(id);
            var type = isNullable ? id[NullablePrefix.Length..] : id;
            if (!isRequest && byType[type].Type == JsonSchemaType.Object)
            {
                responseObjects.Add(type);
            }

            // The name is reserved first, because a type may contain itself.
            var name = isRequest && responseObjects.Contains(type) ? $"{id}Input" : id;
            if (!Used.TryAdd(name, byType[type]))
            {
                return name;
            }

            var component = Copy(byType[type], isRequest);
            if (isNullable)
            {
                AllowNull(component);
            }

            Used[name] = component;
            return name;
        }

        private OpenApiSchema Copy(IOpenApiSchema schema, bool isRequest)
        {
            var copy = (OpenApiSchema)schema.CreateShallowCopy();
            copy.ReadOnly &= isRequest;
            copy.Items = Resolve(schema.Items, isRequest);
            copy.AdditionalProperties = Resolve(schema.AdditionalProperties, isRequest);
            if (schema.Properties is not { Count: > 0 } fields)
            {
                return copy;
            }

            copy.Properties = fields.ToDictionary(field => field.Key, field => Resolve(field.Value, isRequest)!);
            copy.AdditionalPropertiesAllowed = !isRequest;
            if (isRequest)
            {
                copy.Required = null;
                copy.Properties.Values.OfType<OpenApiSchema>().Where(ReadsNullAsOmitted).ToList().ForEach(AllowNull);
            }

            return copy;
        }

        private static bool ReadsNullAsOmitted(OpenApiSchema field) =>
            field is { Type: JsonSchemaType.Array or JsonSchemaType.String, Format: null };
    }
}
