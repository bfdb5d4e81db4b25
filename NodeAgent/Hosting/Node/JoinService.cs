using ShardConsole.NodeAgent.Coordination.Replicas;
using ShardConsole.NodeAgent.Membership;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Replication.Drivers;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>
/// A node with an empty folder asks the leader of the meta group, which gossip names, to be taken as a member, until it has a genesis. So does one that was told to found where
/// there is a cluster already: its disk was replaced, say, and it was started as before. That it has the cluster's key is proven by the connection.
/// </summary>
internal sealed partial class JoinService : BackgroundService
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Refusals, a minute's worth, after which the holder of this node's name has certainly run beside it. Without this limit a node with a duplicate name would wait, and replace the
    /// member at that member's next restart.
    /// </summary>
    private const int MaxNameRefusals = 120;

    /// <summary>Unanswered requests, 20 seconds' worth, after which the silence is reported.</summary>
    private const int MaxUnanswered = 40;

    private const string NoQuorum = "Its meta group has no leader. Start the members that are down. If most of them are lost for good, see \"shardconsole node recover --help\".";

    private readonly NodeHost host;
    private readonly IMembership membership;
    private readonly PeerHub hub;
    private readonly FoundingService founding;
    private readonly TimeProvider time;
    private readonly ILogger<JoinService> log;
    private int nameRefusals;
    private int unanswered;

    public JoinService(
        NodeHost host, IMembership membership, PeerHub hub, FoundingService founding, ReplicaDriver replicas, TimeProvider time, ILogger<JoinService> log)
    {
        (this.host, this.membership, this.hub, this.founding, this.time, this.log) = (host, membership, hub, founding, time, log);
        replicas.JoinAnswered += OnAnswer;
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (host.Genesis is null)
            {
                var view = membership.View;
                if (view.MetaLeader() is { Node: var leader } && leader != hub.Self)
                {
                    var request = new JoinRequest(view.Members[hub.Self].Meta.Member, Founding.FormatVersion)
                    {
                        Level = MetaCommand.NewestLevel, MayReplace = Volatile.Read(ref nameRefusals) < MaxNameRefusals,
                    };
                    _ = hub.Send(leader, PeerLane.Control, PeerFrameKind.Replicas, request.Encode());
                }

                if (view.Members.Values.Any(m => m.IsReachable && m.Meta.ClusterId.Length > 0) && Interlocked.Increment(ref unanswered) == MaxUnanswered)
                {
                    Report(NoQuorum);
                }

                await Task.Delay(Pause, time, stoppingToken);
            }
        }
        catch (OperationCanceledException)
        {
            // The node stops.
        }
    }

    private void OnAnswer(JoinAnswer answer)
    {
        if (host.Genesis is not null)
        {
            return;
        }

        Volatile.Write(ref unanswered, 0);
        if (answer.Error == NameClaims.NameTaken)
        {
            Interlocked.Increment(ref nameRefusals);
        }

        if (answer.Accepted)
        {
            (founding.JoinedCluster, host.JoinRefusal) = (answer.ClusterId, "");
        }
        else
        {
            Report(answer.Detail);
        }
    }

    private void Report(string refusal)
    {
        if (host.JoinRefusal != refusal)
        {
            host.JoinRefusal = refusal;
            Refused(log, refusal);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The cluster refused this node: {Detail}")]
    private static partial void Refused(ILogger logger, string detail);
}
