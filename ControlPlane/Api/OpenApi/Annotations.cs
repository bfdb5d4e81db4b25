using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace ShardConsole.ControlPlane.Api.OpenApi;

/// <summary>
/// Applies the data annotations that the generator ignores. A string's values are those of its <see cref="EnumDataTypeAttribute"/> and
/// <see cref="AllowedValuesAttribute"/>, less those of its <see cref="DeniedValuesAttribute"/>. Handlers do their own validation.
/// </summary>
internal sealed class Annotations : IParameterFilter
{
    public static void Restrict(IOpenApiSchema? schema, ICustomAttributeProvider? member)
    {
        var attributes = member?.GetCustomAttributes(inherit: true) ?? [];
        var names = attributes.OfType<EnumDataTypeAttribute>().SelectMany(a => Enum.GetNames(a.EnumType));
        var values = names.Select(JsonNamingPolicy.CamelCase.ConvertName)
            .Concat(attributes.OfType<AllowedValuesAttribute>().SelectMany(a => a.Values.OfType<string>()))
            .Except(attributes.OfType<DeniedValuesAttribute>().SelectMany(a => a.Values.OfType<string>()));
        Restrict(schema, [.. values]);
    }

    public static void Restrict(IOpenApiSchema? schema, IReadOnlyList<string> values)
    {
        if (values.Count > 0 && schema is OpenApiSchema text)
        {
            text.Enum = [.. values.Select(value => (JsonNode)value)];
        }
    }

    public void Apply(IOpenApiParameter parameter, ParameterFilterContext context)
    {
        Restrict(parameter.Schema, context.ParameterInfo);
        ((OpenApiParameter)parameter).Required |= context.ParameterInfo?.IsDefined(typeof(RequiredAttribute)) == true;
    }
}
