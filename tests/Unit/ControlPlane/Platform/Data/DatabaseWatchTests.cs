using Microsoft.Extensions.Logging;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Platform.Data;

public sealed class DatabaseWatchTests
{
    [Fact]
    public async Task A_repeated_error_is_logged_once_per_outage()
    {
        var (time, lines) = (TestClock.Real(), new Lines());
        string? cause = null;
        using var factory = new LoggerFactory([lines]);
        using var watch = new DatabaseWatch(_ => Task.FromResult(cause), time, factory.CreateLogger<DatabaseWatch>());
        var log = new OutageLogger<DatabaseWatchTests>(factory, watch);

        foreach (var next in new[] { "refused", "starting up", null, "refused" })
        {
            cause = next;
            await watch.PollAsync(default);
            log.Log(LogLevel.Error, default, "retrying", null, (text, _) => text);
            time.Advance(TimeSpan.FromSeconds(2));
        }

        const string Began = "The database is unavailable (refused); no move starts until it is back";
        Assert.Equal([Began, "retrying", "The database is back after 4 s", "retrying", Began, "retrying"], lines.All);
    }

    private sealed class Lines : ILoggerProvider, ILogger
    {
        public List<string> All { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter) =>
            All.Add(formatter(state, exception));

        public void Dispose()
        {
        }
    }
}
