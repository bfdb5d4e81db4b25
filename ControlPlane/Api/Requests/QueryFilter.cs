using System.Reflection;
using ShardConsole.ControlPlane.Api.Answers;

namespace ShardConsole.ControlPlane.Api.Requests;

/// <summary>
/// Refuses a query parameter that an endpoint does not have, as fields of a body are: of a misspelt filter nobody would know that every row was answered. Texts of the address are
/// held to what those of a body are, see <see cref="BodyFault.InText"/>.
/// </summary>
internal static class QueryFilter
{
    private const string Format = "format";

    /// <summary>For a group's endpoints; what they take is read once, from their handlers.</summary>
    public static EndpointFilterDelegate Of(EndpointFilterFactoryContext endpoint, EndpointFilterDelegate next)
    {
        string[] known = [.. endpoint.MethodInfo.GetParameters().Where(IsText).Select(p => p.Name!)];
        return context =>
        {
            var request = context.HttpContext.Request;
            var strange = request.Query.Keys.FirstOrDefault(k => !known.Contains(k, StringComparer.OrdinalIgnoreCase) && !(HttpMethods.IsGet(request.Method) && k.Equals(Format, StringComparison.OrdinalIgnoreCase)));
            if (strange is null)
            {
                var texts = request.Query.Select(q => (q.Key, Text: q.Value.ToString())).Concat(request.RouteValues.Select(r => (r.Key, Text: r.Value as string ?? "")));
                var wrong = texts.Select(t => (t.Key, Problem: BodyFault.InText(t.Text))).FirstOrDefault(t => t.Problem is not null);
                return wrong.Problem is null ? next(context) : ValueTask.FromResult<object?>(Refusals.Invalid(wrong.Key, wrong.Problem));
            }

            var there = known.Where(k => !request.RouteValues.ContainsKey(k)).ToList();
            return ValueTask.FromResult<object?>(Refusals.Invalid(strange, $"Unknown parameter{(there.Count > 0 ? $"; the valid ones are {string.Join(", ", there)}" : "")}."));
        };
    }

    // As the framework decides what comes from the address: strings, and what can be parsed from one.
    private static bool IsText(ParameterInfo parameter)
    {
        var type = Nullable.GetUnderlyingType(parameter.ParameterType) ?? parameter.ParameterType;
        type = type.IsArray ? type.GetElementType()! : type;
        return type == typeof(string) || type.IsEnum || type.GetMember("TryParse", BindingFlags.Public | BindingFlags.Static).Length > 0;
    }
}
