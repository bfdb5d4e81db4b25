namespace ShardConsole.ControlPlane.Platform.Data;

/// <summary>Logs each message once per outage of the database. The retries of the background loops would flood the log.</summary>
internal sealed class OutageLogger<T>(ILoggerFactory factory, DatabaseWatch watch) : ILogger<T>
{
    private readonly ILogger inner = factory.CreateLogger<T>();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (logLevel < LogLevel.Warning || watch.Outage is null || watch.IsNews($"{formatter(state, exception)} {exception?.Message}"))
        {
            inner.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
