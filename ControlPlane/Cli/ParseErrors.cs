using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;

namespace ShardConsole.ControlPlane.Cli;

/// <summary>Turns an error of the command-line parser into one line for the user.</summary>
internal static class ParseErrors
{
    /// <summary>The parser continues with a .NET type name here, and has no hook for its messages.</summary>
    private const string TypeClause = " as expected type '";

    /// <summary>Null if the command line is valid.</summary>
    public static string? First(ParseResult result) =>
        result.Errors is [var error, ..] ? Describe(error) : NumbersWithComma(result.RootCommandResult).FirstOrDefault();

    // The parser takes a comma for a thousands separator, and so reads 250,5 as 2505.
    private static IEnumerable<string> NumbersWithComma(CommandResult command) =>
    [
        .. from option in command.Children.OfType<OptionResult>()
           where option.Option is Option<double> or Option<double?>
           from token in option.Tokens
           where token.Value.Contains(',', StringComparison.Ordinal)
           select $"{option.Option.Name} {token.Value} has a comma. Use a point for decimals, and no thousands separator.",
        .. command.Children.OfType<CommandResult>().SelectMany(NumbersWithComma),
    ];

    private static string Describe(ParseError error)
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
