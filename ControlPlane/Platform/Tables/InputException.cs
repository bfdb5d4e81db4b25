namespace ShardConsole.ControlPlane.Platform.Tables;

/// <summary>A user's file cannot be read. The message is one line, and safe to print.</summary>
/// <param name="line">The line at fault, from 1; 0 for the file as a whole.</param>
/// <param name="problem">Starts in lower case and has no full stop.</param>
internal sealed class InputException(long line, string problem)
    : Exception(line > 0 ? $"line {line}: {problem}." : $"{char.ToUpperInvariant(problem[0])}{problem[1..]}.")
{
    /// <summary>The message with the file's name in front.</summary>
    public string In(string path) => line > 0 ? $"{path}, {Message}" : $"{path}: {Message}";
}
