namespace ShardConsole.ControlPlane.Platform.Tables;

/// <summary>What a reader assumed or skipped. Equal warnings are reported once, with their first line and how many more.</summary>
internal sealed class InputWarnings
{
    private const int MaxKinds = 20;

    private readonly OrderedDictionary<string, (long Line, long Count, long Last)> kinds = new(StringComparer.Ordinal);
    private long dropped;

    /// <param name="line">From 1; 0 for the file as a whole.</param>
    /// <param name="text">Starts in lower case and has no full stop.</param>
    public void Add(long line, string text)
    {
        if (kinds.TryGetValue(text, out var known))
        {
            kinds[text] = (known.Line, known.Count + (line == known.Last ? 0 : 1), line);
        }
        else if (kinds.Count < MaxKinds)
        {
            kinds.Add(text, (line, 1, line));
        }
        else
        {
            dropped++;
        }
    }

    public IReadOnlyList<string> ToList()
    {
        var lines = kinds.Select(kind => kind.Value switch
        {
            (0, _, _) => $"{kind.Key}.",
            (var line, 1, _) => $"line {line}: {kind.Key}.",
            var (line, count, _) => $"line {line} and {count - 1} more: {kind.Key}.",
        });
        return [.. dropped > 0 ? lines.Append($"{dropped} more warnings are not shown.") : lines];
    }
}
