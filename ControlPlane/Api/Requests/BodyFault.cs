using System.Collections;
using System.Text.Json;

namespace ShardConsole.ControlPlane.Api.Requests;

/// <summary>What JSON lets through and no request has a use for: null between the entries of a list, a number that no word of a field has, and control characters. Nothing behind the endpoints expects them.</summary>
/// <param name="Field">The field of the body, also where the fault is deeper in it.</param>
internal sealed record BodyFault(string Field, string Problem)
{
    /// <summary>The first fault of a body; null where it has none.</summary>
    public static BodyFault? In(object body) =>
        (from property in body.GetType().GetProperties()
         let problem = MayHold(property.PropertyType) ? Of(property.GetValue(body)) : null
         where problem is not null
         select new BodyFault(JsonNamingPolicy.CamelCase.ConvertName(property.Name), problem)).FirstOrDefault();

    /// <summary>Null, or what is wrong with a text: control characters beside tabs and ends of lines would reach logs, terminals and the arguments of programs.</summary>
    public static string? InText(string text) =>
        text.FirstOrDefault(c => char.IsControl(c) && c is not ('\t' or '\n' or '\r'), ' ') is var control and not ' ' ? $"The control character U+{(int)control:X4} is not allowed." : null;

    // Lists of numbers are long and cannot have it.
    private static bool MayHold(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>)
        ? type.GetGenericArguments()[0] is { IsPrimitive: false }
        : type == typeof(string) || (Nullable.GetUnderlyingType(type) ?? type) is { IsEnum: true };

    private static string? Of(object? value) => value switch
    {
        Enum word when !Enum.IsDefined(word.GetType(), word) => $"{word} is not one of {string.Join(", ", Enum.GetNames(word.GetType()).Select(JsonNamingPolicy.CamelCase.ConvertName))}.",
        string text => InText(text),
        null => null,
        IEnumerable entries => entries.Cast<object?>().Select(e => e is null ? "The list must not contain null." : Of(e)).FirstOrDefault(p => p is not null),
        _ => OwnAssemblies.All.Contains(value.GetType().Assembly) ? In(value)?.Problem : null,
    };
}
