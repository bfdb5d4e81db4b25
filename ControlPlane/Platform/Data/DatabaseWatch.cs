using System.Collections.Concurrent;
using System.Data.Common;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Platform.Data;

/// <summary>The database has been unusable since a moment of real time.</summary>
internal sealed record DatabaseOutage(DateTimeOffset Since, string Reason);

/// <summary>Polls PostgreSQL, so that the console and the API can report an outage at once. Not registered with SQLite.</summary>
/// <param name="probe">Returns why the database is unusable, or null.</param>
internal sealed partial class DatabaseWatch(
    Func<CancellationToken, Task<string?>> probe, TimeProvider realTime, ILogger<DatabaseWatch> log) : BackgroundService
{
    public const string Unavailable = "The control plane's database is unavailable.";

    private const int MaxLogged = 1000;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, bool> logged = new();
    private volatile DatabaseOutage? outage;

    /// <summary>Raised when an outage begins or ends. Handlers must not block.</summary>
    public event Action? Changed;

    /// <summary>Null while the database is usable.</summary>
    public DatabaseOutage? Outage => outage;

    /// <summary>Whether an exception comes from an outage, also one that the poll has not seen yet.</summary>
    public bool Explains(Exception? failure) => failure is DbException database
        ? database.IsTransient || database.SqlState == WriteFence.Refused || outage is not null
        : failure is not null && Explains(failure.InnerException);

    /// <summary>False for a message that was already logged during this outage.</summary>
    public bool IsNews(string message) => logged.Count < MaxLogged ? logged.TryAdd(message, true) : !logged.ContainsKey(message);

    public async Task PollAsync(CancellationToken cancellation)
    {
        var (reason, before) = (await probe(cancellation), outage);
        outage = reason is null ? null : new DatabaseOutage(before?.Since ?? realTime.GetUtcNow(), reason);
        if (before is null && reason is not null)
        {
            Began(log, reason);
            Changed?.Invoke();
        }
        else if (before is not null && reason is null)
        {
            logged.Clear();
            Ended(log, Math.Round((realTime.GetUtcNow() - before.Since).TotalSeconds));
            Changed?.Invoke();
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Interval, realTime);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            await PollAsync(stopping);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The database is unavailable ({Reason}); no move starts until it is back")]
    private static partial void Began(ILogger logger, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "The database is back after {Seconds} s")]
    private static partial void Ended(ILogger logger, double seconds);
}
