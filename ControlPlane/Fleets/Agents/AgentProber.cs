using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Fleets.Agents;

/// <summary>Times a request to each node's client port about once a second, since a node cannot see what waits in its sockets.</summary>
/// <param name="validate">Judges the nodes' certificates; null for the system's trust.</param>
internal sealed partial class AgentProber(
    IFleet fleet, AgentMeters meters, RemoteCertificateValidationCallback? validate, TimeProvider time, ILogger<AgentProber> log)
    : BackgroundService
{
    // Unlike PING, it needs no password.
    private static readonly byte[] Request = "*1\r\n$5\r\nRESET\r\n"u8.ToArray(), Reply = "+RESET\r\n"u8.ToArray();

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1), LongestWait = TimeSpan.FromMinutes(1);

    /// <summary>A port that is closed to the control plane is not tried more often.</summary>
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMinutes(1);

    // All nodes are probed at once, so that each can be judged by the others.
    private TaskCompletionSource round = NewRound();

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, time, stoppingToken);

    private static TaskCompletionSource NewRound() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var punctuality = new Punctuality(time);
        var runs = new Dictionary<string, Task>();
        while (true)
        {
            await Task.Delay(Period * (RandomNumberGenerator.GetInt32(50, 150) / 100.0), time, stopping);
            Interlocked.Exchange(ref round, NewRound()).SetResult();
            await Task.WhenAll(runs.Values.Where(run => run.IsCompleted));
            runs = runs.Where(run => !run.Value.IsCompleted).ToDictionary();
            foreach (var node in fleet.State.Nodes.Where(node => node.Health == NodeHealth.Alive && !runs.ContainsKey(node.RunId)))
            {
                if (node.Account is not null && meters.ClientsOf(node.Id) is { } clients)
                {
                    runs[node.RunId] = FollowAsync(node, clients.Tls, punctuality, stopping);
                }
            }
        }
    }

    private async Task FollowAsync(FleetNode node, bool isTls, Punctuality punctuality, CancellationToken stopping)
    {
        for (var failures = 0; IsRunning(node); failures++)
        {
            try
            {
                await ProbeAsync(node, isTls, punctuality, stopping);
            }
            catch (Exception e) when (e is IOException or SocketException or AuthenticationException or TimeoutException)
            {
                await Task.Delay(failures == 0 ? Period : PauseAfterFailure, time, stopping);
                if (failures == 1 && IsRunning(node))
                {
                    NotProbed(log, node.Member.Name, e.Message);
                }
            }
        }
    }

    private bool IsRunning(FleetNode node) => fleet.State.Find(node.Id) is { IsServing: true } now && now.RunId == node.RunId;

    private async Task ProbeAsync(FleetNode node, bool isTls, Punctuality punctuality, CancellationToken stopping)
    {
        Task LimitedAsync(Task step) => step.WaitAsync(LongestWait, time, stopping);

        var (address, reply) = (fleet.State.Find(node.Id)?.Member.Addresses ?? node.Member.Addresses, new byte[Reply.Length]);
        using var client = new TcpClient { NoDelay = true };
        await LimitedAsync(client.ConnectAsync(address.Host, address.ClientPort, stopping).AsTask());
        await using Stream stream = isTls ? new SslStream(client.GetStream(), false, validate) : client.GetStream();
        await LimitedAsync(stream is SslStream tls ? tls.AuthenticateAsClientAsync(address.Host) : Task.CompletedTask);

        // The first request includes the node's setup of the connection.
        for (var isFirst = true; isFirst || IsRunning(node); isFirst = false)
        {
            var (from, sent) = (time.GetUtcNow(), punctuality.Running);
            await stream.WriteAsync(Request, stopping);
            await LimitedAsync(stream.ReadExactlyAsync(reply, stopping).AsTask());
            if (!reply.SequenceEqual(Reply))
            {
                throw new IOException("The node refused the connection.");
            }

            if (!isFirst)
            {
                meters.AddProbe(new(node.Id, from, time.GetUtcNow(), (punctuality.Running - sent).TotalMilliseconds, punctuality.IsLate));
            }

            await round.Task.WaitAsync(stopping);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The round trip to the client port of {Node} is unknown: {Reason}")]
    private static partial void NotProbed(ILogger logger, string node, string reason);
}
