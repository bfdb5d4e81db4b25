using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.LocalCluster;

/// <summary>
/// Keeps the local nodes running: starts them, takes over those that still run after this program was killed, starts one that ended
/// again, and stops all of them when the program stops.
/// </summary>
internal sealed partial class LocalClusterSupervisor(
    LocalClusterOptions options, LocalClusterFile file, string dataFolder, IServer server, IHostApplicationLifetime lifetime,
    TimeProvider realTime, ILoggerFactory loggers) : BackgroundService, INodeStarter
{
    private readonly ILogger log = loggers.CreateLogger<LocalClusterSupervisor>();
    private readonly Lock gate = new();
    private readonly Dictionary<string, CancellationTokenSource> stops = [];
    private readonly List<Task> keeping = [];
    private LocalClusterFile cluster = file;
    private CancellationToken stoppingAll = new(canceled: true);

    // Held by the node that is being replaced because this program has another address now: the others serve meanwhile.
    private readonly SemaphoreSlim replacing = new(1, 1);

    private bool IsStopping => lifetime.ApplicationStopping.IsCancellationRequested;

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    /// <summary>Ignores the host's timeout, which a stalled request may have used up. Stopping a node has its own limit.</summary>
    public override Task StopAsync(CancellationToken cancellationToken) => base.StopAsync(CancellationToken.None);

    private async Task WorkAsync(CancellationToken stopping)
    {
        await StartedAsync(stopping);
        var controlPlane = ControlPlaneAddress();
        var moved = cluster.ControlPlane != controlPlane;
        lock (gate)
        {
            cluster = cluster with { ControlPlane = controlPlane };
            cluster.Save(dataFolder);
            stoppingAll = stopping;
            foreach (var node in cluster.Running)
            {
                Keep_NeedsLock(node, moved);
            }
        }

        await WaitAsync(Timeout.InfiniteTimeSpan, stopping);
        Task[] last;
        lock (gate)
        {
            last = [.. keeping];
        }

        await Task.WhenAll(last);
        foreach (var stop in stops.Values)
        {
            stop.Dispose();
        }
    }

    /// <inheritdoc/>
    public Task<(string? Name, string? Problem)> AddNodeAsync(string zone, CancellationToken cancellation)
    {
        lock (gate)
        {
            if (stoppingAll.IsCancellationRequested)
            {
                return Task.FromResult<(string?, string?)>((null, "The local cluster is starting or stopping. Try again."));
            }

            if (cluster.Running.Count >= LocalClusterOptions.MaxNodes)
            {
                return Task.FromResult<(string?, string?)>((null, $"The local cluster has {cluster.Running.Count} nodes (limit {LocalClusterOptions.MaxNodes}). Decommission one first."));
            }

            (cluster, var node) = cluster.WithOneMore(options, zone);
            cluster.Save(dataFolder);
            Keep_NeedsLock(node, moved: false);
            return Task.FromResult<(string?, string?)>((node.Name, null));
        }
    }

    /// <inheritdoc/>
    public async Task<bool> RetireNodeAsync(string name, CancellationToken cancellation)
    {
        CancellationTokenSource? stop;
        lock (gate)
        {
            if (!stops.TryGetValue(name, out stop))
            {
                return false;
            }

            cluster = cluster.WithLeft(name);
            cluster.Save(dataFolder);
        }

        // Outside of the lock: what waits for it goes on here.
        await stop.CancelAsync();
        return true;
    }

    private void Keep_NeedsLock(LocalNode node, bool moved)
    {
        var stop = CancellationTokenSource.CreateLinkedTokenSource(stoppingAll);
        stops[node.Name] = stop;
        keeping.Add(Task.Run(() => SteadyWork.KeepAsync(run => KeepRunningAsync(node, cluster.ControlPlane, moved, run), log, realTime, stop.Token), CancellationToken.None));
    }

    private async Task KeepRunningAsync(LocalNode node, string controlPlane, bool moved, CancellationToken stopping)
    {
        var nodeLog = loggers.CreateLogger(node.Name);
        var pause = TimeSpan.FromSeconds(options.RestartSeconds);
        var patience = TimeSpan.FromSeconds(options.StopSeconds);
        var running = NodeProcess.Find(node.PidFile(dataFolder), node.Folder(dataFolder));

        // The file has the new address before the nodes do, so after a kill in between only the command line is right.
        var replaces = running is not null && (running.Arguments is { } arguments ? !arguments.Contains(controlPlane) : moved);
        if (replaces)
        {
            await replacing.WaitAsync(stopping);
            await running!.StopAsync(patience);
            running.Dispose();
            running = null;
        }

        for (var failures = 0; !stopping.IsCancellationRequested; failures++)
        {
            var startedAt = realTime.GetTimestamp();
            if ((running ?? Start(node, controlPlane, nodeLog)) is not { } process)
            {
                return;
            }

            running = null;
            Running(log, node.Name, process.Id, process.Adopted ? "already running" : "started", node.ClientPort);
            try
            {
                if (replaces)
                {
                    replaces = false;
                    await Task.WhenAny(ServingAsync(node, stopping), process.WaitForExitAsync(stopping));
                    replacing.Release();
                }

                await process.WaitForExitAsync(stopping);
                if (process.ExitCode == StartupException.ExitCode)
                {
                    // The node's own line, just above in the log, says what is wrong; trying again would say it for ever.
                    if (node.Joined)
                    {
                        CannotJoin(log, node.Name);
                        return;
                    }

                    CannotStart(log, node.Name);
                    Environment.ExitCode = StartupException.ExitCode;
                    lifetime.StopApplication();
                    return;
                }

                // Ctrl+C reaches the nodes too.
                if (IsStopping)
                {
                    return;
                }

                Ended(log, node.Name, process.ExitCode is { } code ? $"code {code}" : "an unknown code");
            }
            catch (OperationCanceledException)
            {
                await process.StopAsync(patience);
                return;
            }
            finally
            {
                process.Dispose();
            }

            if (realTime.GetElapsedTime(startedAt) > TimeSpan.FromMinutes(1))
            {
                failures = 0;
            }

            await WaitAsync(pause * Math.Pow(2, Math.Min(failures, 4)), stopping);
        }
    }

    /// <summary>Null: the system cannot start the program, and no try would be better. That is told, and this program ends.</summary>
    private NodeProcess? Start(LocalNode node, string controlPlane, ILogger nodeLog)
    {
        try
        {
            return NodeProcess.Start(options.NodeProgram, node.Arguments(options, Current(), dataFolder, controlPlane), line => Forward(nodeLog, NodeLine.Of(line)));
        }
        catch (StartupException e)
        {
            Said(nodeLog, LogLevel.Critical, e.Message);
            CannotStart(log, node.Name);
            Environment.ExitCode = StartupException.ExitCode;
            lifetime.StopApplication();
            return null;
        }
    }

    /// <summary>Ends when the node serves, or when it has had its time: the next one is replaced then in any case.</summary>
    private async Task ServingAsync(LocalNode node, CancellationToken stopping)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(2) };
        var (began, limit) = (realTime.GetTimestamp(), TimeSpan.FromSeconds(options.ServingSeconds));
        while (!stopping.IsCancellationRequested && realTime.GetElapsedTime(began) < limit)
        {
            try
            {
                using var answer = await http.GetAsync(new Uri($"http://{options.Bind}:{node.AdminPort}{AdminRoutes.Health}"), stopping);
                if (answer.IsSuccessStatusCode)
                {
                    return;
                }
            }
            catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
            {
                // It is still starting.
            }

            await WaitAsync(TimeSpan.FromMilliseconds(200), stopping);
        }
    }

    private LocalClusterFile Current()
    {
        lock (gate)
        {
            return cluster;
        }
    }

    private static async Task WaitAsync(TimeSpan time, CancellationToken stopping)
    {
        try
        {
            await Task.Delay(time, stopping);
        }
        catch (OperationCanceledException)
        {
            // The loop's condition ends it.
        }
    }

    private string ControlPlaneAddress() =>
        server.Features.Get<IServerAddressesFeature>()!.Addresses.First()
            .Replace("://0.0.0.0", "://127.0.0.1", StringComparison.Ordinal).Replace("://[::]", "://127.0.0.1", StringComparison.Ordinal);

    private async Task StartedAsync(CancellationToken cancellation)
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var onStarted = lifetime.ApplicationStarted.Register(started.SetResult);
        await started.Task.WaitAsync(cancellation);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "{Node} {How}, process {Pid}, client port {Port}")]
    private static partial void Running(ILogger logger, string node, int pid, string how, int port);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Node} exited with {ExitCode}; restarting it")]
    private static partial void Ended(ILogger logger, string node, string exitCode);

    [LoggerMessage(Level = LogLevel.Critical, Message = "{Node} cannot start; stopping")]
    private static partial void CannotStart(ILogger logger, string node);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Node} cannot start; the cluster continues without it")]
    private static partial void CannotJoin(ILogger logger, string node);

    // Nodes that stop together warn that they have lost each other and the control plane.
    private void Forward(ILogger logger, NodeLine line) =>
        Said(logger, IsStopping && line.Level == LogLevel.Warning ? LogLevel.Debug : line.Level, line.Text);

    [LoggerMessage(Message = "{Text}")]
    private static partial void Said(ILogger logger, LogLevel level, string text);
}
