using System.CommandLine.Parsing;
using System.Text.RegularExpressions;

namespace ShardConsole.ControlPlane.Cli;

/// <summary>Turns an error of the command-line parser into one line for the user.</summary>
internal static class ParseErrors
{
    /// <summary>The parser continues with a .NET type name here, and has no hook for its messages.</summary>
    private const string TypeClause = " as expected type '";

    public static string Describe(ParseError error)
    {
        // A misplaced redis:// address may hold a password.
        var message = Regex.Replace(error.Message, "://.*@", "://***@");
        var clause = message.LastIndexOf(TypeClause, StringComparison.Ordinal);
        var type = error.SymbolResult switch
        {
            OptionResult result => result.Option.ValueType,
            ArgumentResult result => result.Argument.ValueType,
            _ => null,
        };
        if (clause < 0 || type is null)
        {
            return message;
        }

        return $"{message[..clause]}. Use {ValidValues(Nullable.GetUnderlyingType(type) ?? type)}.";
    }

    private static string ValidValues(Type type)
    {
        if (type.IsEnum)
        {
            return $"one of {string.Join(", ", Enum.GetNames(type).Order(StringComparer.Ordinal))}";
        }

        return Type.GetTypeCode(type) switch
        {
            TypeCode.Int32 or TypeCode.Int64 => "a whole number",
            TypeCode.UInt64 => "a positive whole number",
            TypeCode.Double => "a number, such as 1.5",
            _ => "another value",
        };
    }
}
