using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Meta;

namespace ShardConsole.NodeAgent.Redis.Commands.Functions;

/// <summary>
/// Hands this node's <see cref="LibraryFile"/> to the meta group once the cluster has reached the level. It runs at every start, also
/// without a file, since the meta group waits for every member. Any step may be repeated after a crash.
/// </summary>
internal sealed partial class LibraryImport(
    INodeView view, LibraryFile file, LibraryCache cache, LibraryExchange exchange, TimeProvider clock, ILogger<LibraryImport> log)
    : BackgroundService
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan DiskRetryDelay = TimeSpan.FromSeconds(30);

    /// <summary>Connects the cache, with the file's libraries if they are still in use. Call before the ports open.</summary>
    public void Prepare()
    {
        var libraries = file.Read(out var damage);
        cache.Connect(exchange, file.IsInUse ? libraries : null);
        if (damage is not null)
        {
            Damaged(log, damage);
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        for (var change = view.NextChange; view.CommandLevel < LibraryCommand.FirstLevel; change = view.NextChange)
        {
            await change.WaitAsync(stoppingToken);
        }

        while (true)
        {
            try
            {
                await ImportAsync(stoppingToken);
                return;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                Failed(log, e.Message);
                await Task.Delay(DiskRetryDelay, clock, stoppingToken);
            }
        }
    }

    private async Task ImportAsync(CancellationToken cancellation)
    {
        // The import allows changes, so by then neither this process nor a restarted one may run the file's libraries.
        file.Retire();
        cache.StopUsingFile();
        var import = new ImportLibraries(view.Self, file.Read(out _));
        var answer = await exchange.RequestAsync(knownVersion: long.MaxValue, import);
        while (!answer.Accepted)
        {
            await Task.Delay(RetryDelay, clock, cancellation);
            answer = await exchange.RequestAsync(knownVersion: long.MaxValue, import);
        }

        file.MarkImported();
        if (answer.Detail is { } conflicts)
        {
            Conflicts(log, conflicts, file.ImportedPath);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "{Damage}")]
    private static partial void Damaged(ILogger logger, string damage);

    [LoggerMessage(Level = LogLevel.Error, Message = "Cannot hand this node's function libraries to the cluster; retrying. {Reason}")]
    private static partial void Failed(ILogger logger, string reason);

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "Function libraries differed between nodes: {Conflicts}. Check FUNCTION LIST WITHCODE; this node's code is in {Path}")]
    private static partial void Conflicts(ILogger logger, string conflicts, string path);
}
