using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>
/// With --if-removed rejoin, lets a node start again on the volume of a member that has left. The node exits, and its next start sets the
/// old folder aside and joins as a new member.
/// </summary>
internal sealed partial class Rejoin(
    NodeHost host, NodeOptions options, IHostApplicationLifetime lifetime, TimeProvider time, ILogger<Rejoin> log) : BackgroundService
{
    public const string Choice = "rejoin";

    private const string Marker = "removed";

    /// <summary>A node that leaves later is being scaled away, and must not come back before it is stopped.</summary>
    private const int WatchedSeconds = 60;

    /// <summary>Call before the store is opened. Only the latest old folder is kept.</summary>
    /// <exception cref="StartupException">The folder cannot be renamed.</exception>
    public static void SetAside(NodeOptions options)
    {
        var folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(options.Data));
        if (options.IfRemoved != Choice || !File.Exists(Path.Combine(folder, Marker)))
        {
            return;
        }

        var aside = $"{folder}.{Marker}";
        try
        {
            if (File.Exists(Path.Combine(aside, Marker)))
            {
                Directory.Delete(aside, recursive: true);
            }

            Directory.Move(folder, aside);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"{folder} belongs to a node that has left, and cannot be renamed: {e.Message} Empty it yourself.");
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        for (var second = 0; options.IfRemoved == Choice && host.WasRestarted && second < WatchedSeconds; second++)
        {
            if (await timer.WaitForNextTickAsync(stoppingToken) && host.HasLeft)
            {
                await File.WriteAllTextAsync(Path.Combine(options.Data, Marker), "", stoppingToken);
                Exiting(log, options.Data);
                Environment.ExitCode = StartupException.ExitCode;
                lifetime.StopApplication();
                return;
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Folder} belongs to a node that has left. The next start joins as a new member")]
    private static partial void Exiting(ILogger logger, string folder);
}
