using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;

namespace ShardConsole.Components.Explorer;

/// <summary>Collects the faults of one exploration, including every logged error.</summary>
internal sealed partial class FaultLog : ILoggerProvider, ILogger
{
    private readonly ConcurrentDictionary<string, string> found = [];
    private readonly HashSet<string> read = [];

    /// <summary>The page or route that is being explored.</summary>
    public string Place { get; set; } = "";

    public IEnumerable<string> All => found.Select(fault => $"FAULT {fault.Value}: {fault.Key}").Order(StringComparer.Ordinal);

    public void Add(string fault) => found.TryAdd(fault, Place);

    /// <summary>Checks a text that a person reads.</summary>
    public void Read(string? text)
    {
        if (text is not null && read.Add(text) && Unreadable().Match(text) is { Success: true } match)
        {
            Add($"“{match.Value}” in: {text[Math.Max(0, match.Index - 80)..Math.Min(text.Length, match.Index + 80)]}");
        }
    }

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    // An error boundary logs its exception as a warning.
    public void Log<TState>(LogLevel level, EventId id, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (level >= LogLevel.Error || (IsEnabled(level) && exception is not null))
        {
            Add($"{formatter(state, exception)} {exception}");
        }
    }

    public void Dispose()
    {
    }

    [GeneratedRegex("""
        \bNaN\b | Infinity | ∞
        | (?<![\w-])[-−]\d[\d.]*\s(?:[kMGT]?B\b(?!/|\sa)|keys|millicores?|cores?|ops/s|ms\b|s\b|min\b)  # a negative size, rate or duration
        | \b(?:System|Microsoft|ShardConsole)\.[A-Z]\w+ | [A-Z]\w+\s\{\s\w+\s=\s | [a-z]`\d\[              # a type or a record
        | \b0001-01-01 | Jan\s(?:0001|1970) | 9\D?223\D?372 | 2\D147\D483\D64                              # a default or an overflow
        | \b(?:at|of|to|is|by|reach|about)\s–(?:[\s.,)]|$)                                                 # an unknown within a sentence
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Unreadable();
}
