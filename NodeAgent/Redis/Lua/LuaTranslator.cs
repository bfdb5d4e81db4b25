using System.Text;
using System.Text.RegularExpressions;

namespace ShardConsole.NodeAgent.Redis.Lua;

/// <summary>
/// Rewrites Lua 5.1 source so that Lua 5.4 gives it the same meaning. Line numbers are kept, and invalid source stays invalid.
/// <list type="bullet">
/// <item>Integer literals become floats: 5.1 has no integers, so its arithmetic never wraps around.</item>
/// <item>Operands of ".." go through __text, which formats numbers as 5.1 does: "5", not "5.0".</item>
/// <item>Escapes that 5.1 does not know lose their backslash, as they do there.</item>
/// </list>
/// </summary>
internal sealed partial class LuaTranslator
{
    /// <summary>The longest source. Compiling cannot be interrupted.</summary>
    public const int MaxSourceBytes = 1 << 20;

    // Lua rejects deeper nesting.
    private const int MaxDepth = 200;

    /// <summary>The tokens that bind less tightly than "..", or are no part of an expression.</summary>
    private static readonly HashSet<string> Separators =
    [
        .. "and break do else elseif end for function if in local or repeat return then until while == ~= <= >= < > = , ;".Split(' '),
    ];

    private readonly List<byte> output = [];
    private readonly Stack<Operand> outer = new();
    private Operand operand = Operand.None;

    // Where the last token ends in the output, and whether it could be the last of an operand.
    private int lastEnd;
    private bool isComplete;

    /// <exception cref="LuaErrorException">The source is too long.</exception>
    public static byte[] Translate(ReadOnlySpan<byte> source)
    {
        if (source.Length > MaxSourceBytes)
        {
            throw new LuaErrorException($"script of {source.Length} bytes exceeds the limit of {MaxSourceBytes} bytes");
        }

        var translator = new LuaTranslator();
        for (var token = Token().Match(Encoding.Latin1.GetString(source)); token.Success; token = token.NextMatch())
        {
            if (translator.outer.Count > MaxDepth)
            {
                return source.ToArray();
            }

            translator.Add(token);
        }

        translator.EndOperand(isConcatenated: false);
        return [.. translator.output];
    }

    private void Add(Match token)
    {
        var text = token.Value;
        if (token.Groups["blank"].Success)
        {
            output.AddRange(Encoding.Latin1.GetBytes(text));
            return;
        }

        var isString = token.Groups["string"].Success;
        var isNumber = token.Groups["number"].Success;
        var isName = char.IsAsciiLetter(text[0]) || text[0] == '_';
        var closes = text is ")" or "]" or "}";
        var separates = text == ".." || Separators.Contains(text);

        // A name after a complete operand begins the next statement.
        if (separates || closes || (isName && isComplete))
        {
            EndOperand(isConcatenated: text == "..");
        }

        if (closes)
        {
            operand = outer.Count > 0 ? outer.Pop() : Operand.None;
        }
        else if (!separates)
        {
            operand = operand.Start < 0 ? operand with { Start = output.Count, IsLiteral = isString } : operand with { IsLiteral = false };
        }

        if (text is "(" or "[" or "{")
        {
            outer.Push(operand);
            operand = Operand.None;
        }

        output.AddRange(Encoding.Latin1.GetBytes(isNumber ? AsFloat(text) : isString && text[0] != '[' ? Unescape(text) : text));
        lastEnd = output.Count;
        isComplete = closes || isString || isNumber || text == "..." || (isName && !separates && text != "not");
    }

    private void EndOperand(bool isConcatenated)
    {
        if ((isConcatenated || operand.FollowsConcat) && operand is { Start: >= 0, IsLiteral: false })
        {
            output.Insert(lastEnd, (byte)')');
            output.InsertRange(operand.Start, " __text("u8);
        }

        operand = Operand.None with { FollowsConcat = isConcatenated };
    }

    private static string AsFloat(string number) =>
        number.All(char.IsAsciiDigit) ? number + ".0"
        : number is ['0', 'x' or 'X', _, ..] && number[2..].All(char.IsAsciiHexDigit) ? number + "p0"
        : number;

    private static string Unescape(string literal) =>
        Escape().Replace(literal, m => "abfnrtv\\\"'\r\n0123456789".Contains(m.Value[1]) ? m.Value : m.Value[1..]);

    // An unfinished string or comment takes the rest of the source, so nothing is scanned twice.
    [GeneratedRegex(
        """
        (?<blank> [\x20\t-\r]+ | --\[(?<level>=*)\[ .*? (?:\]\k<level>\]|\z) | --[^\r\n]* )
        | (?<string> \[(?<level>=*)\[ .*? (?:\]\k<level>\]|\z) | "(?>(?:[^"\\]+|\\.)*)"? | '(?>(?:[^'\\]+|\\.)*)'? )
        | (?<number> \.?[0-9][0-9.]*(?:[eE][-+]?)?[0-9A-Za-z_]* )
        | [A-Za-z_][0-9A-Za-z_]* | \.{1,3} | [=~<>]= | .
        """,
        RegexOptions.Singleline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Token();

    [GeneratedRegex(@"\\.", RegexOptions.Singleline)]
    private static partial Regex Escape();

    /// <summary>The expression that is being read at one level of brackets, as far as it binds more tightly than "..".</summary>
    /// <param name="Start">Its offset in the output; negative before its first token.</param>
    /// <param name="IsLiteral">It is one string literal, and needs no conversion.</param>
    private readonly record struct Operand(int Start, bool FollowsConcat, bool IsLiteral)
    {
        public static readonly Operand None = new(-1, false, false);
    }
}
