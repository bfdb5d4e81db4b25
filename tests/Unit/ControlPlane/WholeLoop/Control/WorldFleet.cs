using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

/// <summary>Presents a <see cref="ControlWorld"/> as a Valkey Cluster with slot statistics.</summary>
internal sealed class WorldFleet : IFleet, IWorldEngine
{
    public const string ClusterId = "c0ffee00c0ffee00";

    private readonly ControlWorld world;
    private readonly WorldCluster cluster;
    private readonly WorldReports reports;
    private readonly CopyJobs jobs;
    private readonly List<(StartMigration Request, WorldMove Move)> moves = [];

    public WorldFleet(ControlWorld world)
    {
        (this.world, cluster, reports, jobs) = (world, world.Cluster, new(world, ClusterId), new(world));
        var memory = (long)(3 * cluster.ServerBytes);
        var nodes = cluster.Capacities.Select((cpu, server) => new FleetNode(
            new(NodeOf(server), $"p{server:00}", "", new(cpu, memory, 0, 0), new($"host{server}", 1, 0, 0, 0)),
            NodeHealth.Alive, new(0, 0, 0, 0), 1, "", [], new Dictionary<NodeId, int>(), Now)).ToList();
        State = new(ClusterId, new ShardMap(), nodes, MigrationLimits.Default with { RetainSeconds = 0 }, false, "", default, [], Now)
        {
            Stalls = cluster.Bytes.Index().ToDictionary(
                segment => new SegmentId((ushort)segment.Index),
                s => new MoveStall(
                    "", s.Item / CopyCost.BytesPerKey, CopyCost.ForkMs(cluster.ServerBytes), CopyCost.DeleteMs(s.Item), 15_000)),
        };
        ShowMoves();
    }

    public event Action? Changed;

    public FleetState State { get; private set; }

    public FleetCapabilities Capabilities { get; } =
        new(true, false) { CountsCommands = false, RetainsCopies = false, HasPrimaries = true };

    public IFleet Fleet => this;

    public bool IsMoving => jobs.IsMoving;

    private DateTimeOffset Now => world.Now;

    public void Move(int segment, int toShard) => jobs.Queue(segment, toShard);

    public IEnumerable<int> StartCopies()
    {
        jobs.Start();
        return jobs.Servers;
    }

    public void Advance(int seconds, double[] utilisation)
    {
        if (jobs.Advance(utilisation))
        {
            ShowMoves();
        }
    }

    public List<LoadReport> Poll()
    {
        var (nodes, polled) = (State.Nodes.ToArray(), new List<LoadReport>());
        foreach (var server in Enumerable.Range(0, nodes.Length).Where(server => world.Answers[server]))
        {
            nodes[server] = reports.Measure(nodes[server], server, Now);
            polled.Add(reports.Of(nodes[server], server, Now));
        }

        State = State with { Nodes = nodes, AnsweredAt = Now };
        return polled;
    }

    public Task<IReadOnlyList<FleetAnswer>> StartMovesAsync(IReadOnlyList<StartMigration> requests, CancellationToken cancellation)
    {
        var first = moves.Count + 1;
        moves.AddRange(requests.Select(request => (request, jobs.Queue(request.Segment.Value, request.To.Value - 1))));
        ShowMoves();
        return Task.FromResult<IReadOnlyList<FleetAnswer>>([.. requests.Select((_, i) => FleetAnswer.Accept((ulong)(first + i)))]);
    }

    public Task<FleetAnswer> ChangeMoveAsync(
        ulong migration, MoveChange change, string by, string reason, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public Task<FleetAnswer> SetHaltAsync(SetHalt request, CancellationToken cancellation) => throw new NotSupportedException();

    public Task<FleetAnswer> SetLimitsAsync(MigrationLimits limits, CancellationToken cancellation) => throw new NotSupportedException();

    private void ShowMoves()
    {
        var migrations = moves.Select((move, i) => new MigrationStatus(
            (ulong)i + 1, move.Request.PlanHash, move.Request.MoveNumber, move.Request.Segment, move.Request.From, move.Request.To,
            move.Move.IsDone ? MigrationPhase.Done : MigrationPhase.Shadowing, false, 0, 0, 0, 0, 0, 0, 0, []));
        var map = State.Map with
        {
            Epoch = (ulong)(world.Score.Moves + 1),
            Owners = [.. world.Owners.Select(ShardOf)],
            Shards = [.. Enumerable.Range(0, cluster.Servers).Select(i => new ShardInfo(ShardOf(i), [NodeOf(i)], NodeOf(i)))],
        };
        State = State with
        {
            Map = map,
            Migrations = [.. migrations],
            Nodes = [.. State.Nodes.Select(node => node with { Replicas = [.. WorldReports.ReplicasOf(node.Id, map)] })],
        };
        Changed?.Invoke();
    }

    private static NodeId NodeOf(int server) => new((ulong)server + 1);

    private static ShardId ShardOf(int shard) => new((ushort)(shard + 1));
}
