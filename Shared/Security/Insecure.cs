namespace ShardConsole.Shared.Security;

/// <summary>The risks that an operator has accepted with --insecure. Both programs refuse to start with any other.</summary>
/// <param name="ClearText">Connections beyond loopback need no TLS.</param>
/// <param name="NoPassword">A client port beyond loopback needs no password.</param>
public readonly record struct Insecure(bool ClearText, bool NoPassword)
{
    public const string Flag = "--insecure";

    private const string ClearTextWord = "clear-text";
    private const string NoPasswordWord = "no-password";

    /// <summary>Reads a comma-separated list. An unknown word accepts nothing.</summary>
    public static Insecure Parse(string list) => new(Words(list).Contains(ClearTextWord), Words(list).Contains(NoPasswordWord));

    /// <summary>One error for each unknown word of the list.</summary>
    public static IEnumerable<string> Problems(string list) => Words(list).Except([ClearTextWord, NoPasswordWord])
        .Select(word => $"{Flag} {word} is not a risk that can be accepted. Use {ClearTextWord}, {NoPasswordWord} or both.");

    private static string[] Words(string list) => list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
