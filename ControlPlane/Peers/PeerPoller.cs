using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Peers;

/// <summary>Polls the peers of --peers, each on its own, so that a slow one delays no other. Each round reads the file.</summary>
internal sealed partial class PeerPoller(
    ControlPlaneOptions options, Func<Peer, HttpMessageHandler> connect, TimeProvider time, ILogger<PeerPoller> log) : BackgroundService
{
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly Dictionary<Peer, (PeerClient Client, Task Poll)> polls = [];
    private IReadOnlyList<Peer> peers = [];
    private volatile IReadOnlyList<PeerClient> clients = [];
    private volatile string? problem;

    public ClusterList Current => new([.. clients.Select(client => client.Entry)], problem);

    /// <summary>Starts a request to each peer that has none under way, and returns those requests.</summary>
    public IReadOnlyList<Task> StartRound(CancellationToken stopping)
    {
        ReadFile();
        foreach (var gone in polls.Keys.Except(peers).Where(peer => polls[peer].Poll.IsCompleted).ToList())
        {
            polls[gone].Client.Dispose();
            polls.Remove(gone);
        }

        var started = new List<Task>();
        foreach (var peer in peers.Where(peer => polls.GetValueOrDefault(peer).Poll is not { IsCompleted: false }))
        {
            var (client, last) = polls.GetValueOrDefault(peer);
            if (last?.Exception is { } failure)
            {
                // A new client forgets the last response, which would otherwise pass for current.
                LogFailed(log, failure, peer.Name);
                client.Dispose();
                client = null;
            }

            client ??= new PeerClient(peer, connect, time);
            polls[peer] = (client, client.PollAsync(stopping));
            started.Add(polls[peer].Poll);
        }

        clients = [.. peers.Select(peer => polls[peer].Client)];
        return started;
    }

    public override void Dispose()
    {
        base.Dispose();
        foreach (var client in clients)
        {
            client.Dispose();
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, time, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (options.Peers.Length > 0)
        {
            StartRound(stopping);
            await timer.WaitForNextTickAsync(stopping);
        }
    }

    private void ReadFile()
    {
        try
        {
            (peers, problem) = (PeerFile.Read(options.Peers), null);
        }
        catch (StartupException e)
        {
            var message = $"{e.Message} The previous peers stay.";
            if (message != problem)
            {
                LogFile(log, message);
            }

            problem = message;
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "{Problem}")]
    private static partial void LogFile(ILogger logger, string problem);

    [LoggerMessage(Level = LogLevel.Error, Message = "Polling the peer {Name} failed")]
    private static partial void LogFailed(ILogger logger, Exception exception, string name);
}
