using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.OpenApi;
using ShardConsole.ControlPlane.Api.Answers;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace ShardConsole.ControlPlane.Api.OpenApi;

/// <summary>Describes the fields of a type as the API writes them: which are always present, and which can be null.</summary>
internal sealed class FieldSchemas : ISchemaFilter
{
    public void Apply(IOpenApiSchema schema, SchemaFilterContext context)
    {
        if (schema is not OpenApiSchema { Type: JsonSchemaType.Object, Properties: { Count: > 0 } fields } owner)
        {
            return;
        }

        var nullability = new NullabilityInfoContext();
        owner.Required = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var property in context.Type.GetProperties())
        {
            var name = property.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name
                ?? JsonNamingPolicy.CamelCase.ConvertName(property.Name);
            if (!fields.TryGetValue(name, out var field))
            {
                continue;
            }

            var declared = nullability.Create(property);
            var isOmittable = property.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: not JsonIgnoreCondition.Never };
            var writesNull = declared.ReadState == NullabilityState.Nullable && !isOmittable;
            Annotations.Restrict(field, property);
            fields[name] = Describe(field, declared, writesNull || UnknownFields.CanBeNull(context.Type, property.Name));
            if (!isOmittable)
            {
                owner.Required.Add(name);
            }
        }
    }

    private static IOpenApiSchema Describe(IOpenApiSchema schema, NullabilityInfo declared, bool isNullable)
    {
        if (schema is OpenApiSchemaReference reference)
        {
            return isNullable ? SchemaVariants.NullableOf(reference) : reference;
        }

        var inline = (OpenApiSchema)schema;
        inline.Type &= ~JsonSchemaType.Null;

        // ApiJson writes NaN and infinity as null, and no type says which numbers are always finite.
        if (isNullable || inline.Type == JsonSchemaType.Number)
        {
            SchemaVariants.AllowNull(inline);
        }

        inline.Description = inline.Description?.Replace("NaN", "null", StringComparison.Ordinal);
        if ((declared.ElementType ?? declared.GenericTypeArguments.LastOrDefault()) is not { } element)
        {
            return inline;
        }

        var hasNulls = element.ReadState == NullabilityState.Nullable;
        if (inline.Items is { } items)
        {
            inline.Items = Describe(items, element, hasNulls);
        }

        if (inline.AdditionalProperties is { } values)
        {
            inline.AdditionalProperties = Describe(values, element, hasNulls);
        }

        return inline;
    }
}
