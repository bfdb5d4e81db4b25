using System.Collections;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.Options;

namespace ShardConsole.ControlPlane.Api.Answers;

/// <summary>Answers a list with the rows of a spreadsheet where ?format=csv asks for them. What is no list, and what was refused, stays as it is.</summary>
internal sealed class CsvFilter(IOptions<JsonOptions> json) : IEndpointFilter
{
    /// <summary>Whether the caller asks for it.</summary>
    public static bool IsAskedFor(HttpRequest request) => HttpMethods.IsGet(request.Method) && string.Equals(request.Query["format"], "csv", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a response of this type can be written as CSV.</summary>
    public static bool HasRows(Type response) => response.IsAssignableTo(typeof(IPage)) || ElementOf(response) is not null;

    /// <inheritdoc/>
    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var answer = await next(context);
        return IsAskedFor(context.HttpContext.Request) && RowsOf(answer is IValueHttpResult result ? result.Value : answer) is var (type, rows)
            ? Results.Text(CsvTable.Write(type, rows, json.Value.SerializerOptions), "text/csv; charset=utf-8")
            : answer;
    }

    private static (Type Type, IEnumerable Rows)? RowsOf(object? value) => value switch
    {
        IPage page => (page.RowType, page.Rows),
        IEnumerable rows and not string => ElementOf(value.GetType()) is { } type ? (type, rows) : null,
        _ => null,
    };

    private static Type? ElementOf(Type list) =>
        list.GetInterfaces().Append(list).FirstOrDefault(i => i.IsGenericType && i.GetGenericTypeDefinition() == typeof(IEnumerable<>))?.GetGenericArguments()[0] is { IsClass: true } type && type != typeof(string) ? type : null;
}
