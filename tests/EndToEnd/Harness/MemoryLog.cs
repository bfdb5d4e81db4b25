using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>Keeps the last entries of a host that runs in the test process.</summary>
internal sealed class MemoryLog : ILoggerProvider, ILogger
{
    private const int MaxEntries = 200;

    private readonly ConcurrentQueue<string> entries = new();

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(LogLevel level, EventId id, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        entries.Enqueue($"{TimeProvider.System.GetUtcNow():HH:mm:ss.fff} {level}: {formatter(state, exception)} {exception}");
        if (entries.Count > MaxEntries)
        {
            entries.TryDequeue(out _);
        }
    }

    public override string ToString() => string.Join('\n', entries);

    public void Dispose()
    {
    }
}
