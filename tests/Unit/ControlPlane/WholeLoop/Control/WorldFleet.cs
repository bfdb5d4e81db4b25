using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

/// <summary>Presents a <see cref="ControlWorld"/> as a Valkey Cluster with slot statistics.</summary>
internal sealed class WorldFleet : IFleet
{
    public const string ClusterId = "c0ffee00c0ffee00";

    /// <summary>The weight of a poll in an account's moving means.</summary>
    private const double Weight = 0.22;

    private readonly ControlWorld world;
    private readonly DrawnCluster cluster;
    private readonly List<(StartMigration Request, WorldMove Move)> moves = [];
    private long sequence;

    public WorldFleet(ControlWorld world)
    {
        (this.world, cluster) = (world, world.Situation.Cluster);
        var nodes = cluster.Capacities.Select((cpu, server) => new FleetNode(
            new(NodeOf(server), $"p{server:00}", "", new(cpu, (long)(3 * cluster.ServerBytes), 0, 0), new($"host{server}", 1, 0, 0, 0)),
            NodeHealth.Alive, new(0, 0, 0, 0), 1, "", [new(ShardOf(server), ReplicaRole.Leader, 0, NodeOf(server), 0, 0, 0, 0)],
            new Dictionary<NodeId, int>(), Now)).ToList();
        var map = new ShardMap { Shards = [.. nodes.Select(node => new ShardInfo(node.Replicas[0].Shard, [node.Id], node.Id))] };
        State = new(ClusterId, map, nodes, MigrationLimits.Default with { RetainSeconds = 0 }, false, "", default, [], Now)
        {
#if !EARLIER_COMMIT
            Stalls = cluster.Bytes.Index().ToDictionary(
                segment => new SegmentId((ushort)segment.Index),
                s => new MoveStall(
                    "", s.Item / CopyCost.BytesPerKey, CopyCost.ForkMs(cluster.ServerBytes), CopyCost.DeleteMs(s.Item), 15_000)),
#endif
        };
        ShowMoves();
    }

    public event Action? Changed;

    public FleetState State { get; private set; }

    public FleetCapabilities Capabilities { get; } =
        new(true, false) { CountsCommands = false, RetainsCopies = false, HasPrimaries = true };

    private DateTimeOffset Now => ControlCase.Zero.AddSeconds(world.Second);

    public Task<IReadOnlyList<FleetAnswer>> StartMovesAsync(IReadOnlyList<StartMigration> requests, CancellationToken cancellation)
    {
        var first = moves.Count + 1;
        moves.AddRange(requests.Select(request => (request, world.Move(request.Segment.Value, request.To.Value - 1))));
        ShowMoves();
        return Task.FromResult<IReadOnlyList<FleetAnswer>>([.. requests.Select((_, i) => FleetAnswer.Accept((ulong)(first + i)))]);
    }

    public Task<FleetAnswer> ChangeMoveAsync(
        ulong migration, MoveChange change, string by, string reason, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public Task<FleetAnswer> SetHaltAsync(SetHalt request, CancellationToken cancellation) => throw new NotSupportedException();

    public Task<FleetAnswer> SetLimitsAsync(MigrationLimits limits, CancellationToken cancellation) => throw new NotSupportedException();

    public void ShowMoves()
    {
        var migrations = moves.Select((move, i) => new MigrationStatus(
            (ulong)i + 1, move.Request.PlanHash, move.Request.MoveNumber, move.Request.Segment, move.Request.From, move.Request.To,
            move.Move.IsDone ? MigrationPhase.Done : MigrationPhase.Shadowing, false, 0, 0, 0, 0, 0, 0, 0, []));
        var map = State.Map with { Epoch = (ulong)world.Score.Moves + 1, Owners = [.. world.Owners.Select(ShardOf)] };
        State = State with { Map = map, Migrations = [.. migrations] };
        Changed?.Invoke();
    }

    /// <summary>The reports of the servers that answer this poll.</summary>
    public List<LoadReport> Poll()
    {
        var (nodes, reports) = (State.Nodes.ToArray(), new List<LoadReport>());
        sequence++;
        foreach (var own in Enumerable.Range(0, world.Owners.Length).GroupBy(s => world.Owners[s]).Where(own => world.Answers[own.Key]))
        {
            var node = nodes[own.Key] = Measured(nodes[own.Key], world.Used[own.Key], own.Sum(segment => cluster.Bytes[segment]));
            var gaps = own.Where(segment => double.IsNaN(world.Served[segment])).ToList();
            var (loads, status) =
                (own.Except(gaps).Select(LoadOf), new NodeStatus(0, 0, node.Use, 1, default, false, [.. node.Replicas], []));
            const int Ms = 1000 * ControlWorld.PollSeconds;
            reports.Add(new(ClusterId, node.Id, 1, sequence, Now.ToUnixTimeMilliseconds() - Ms, Ms, [.. loads], [], status)
            {
                Polled = new((long)RequestsOf(node.Use.CpuMillicores), gaps.Select(s => new SegmentId((ushort)s)).ToHashSet()),
            });
        }

        State = State with { Nodes = nodes, AnsweredAt = Now };
        return reports;
    }

    private static NodeId NodeOf(int server) => new((ulong)server + 1);

    private static ShardId ShardOf(int server) => new((ushort)(server + 1));

    private static double RequestsOf(double millicores) => 1000 * ControlWorld.PollSeconds * millicores / SimulatedLoad.MicrosPerRequest(1);

    private SegmentLoad LoadOf(int segment)
    {
        var (requests, bytes) = (RequestsOf(world.Served[segment]), cluster.Bytes[segment]);
        var micros = (long)(requests * SimulatedLoad.MicrosPerRequest(1));
        return new(new((ushort)segment), 0, 0, (long)(160 * requests), (long)(280 * requests), micros, 0, 0, 0,
            bytes / CopyCost.BytesPerKey, bytes);
    }

    private FleetNode Measured(FleetNode node, (double All, double Keyless) used, long bytes)
    {
        var (slots, before) = (used.All - used.Keyless, node.Account?.Cpu);
        var cpu =
            new CpuParts(double.Lerp(before?.Slots ?? slots, slots, Weight), double.Lerp(before?.Keyless ?? 0, used.Keyless, Weight), 0);
        var limits = new LimitSources(LimitSource.Stated, LimitSource.Maxmemory, LimitSource.Assumed);
        return node with
        {
            Use = new(used.All, bytes, 0, 0),
            HeardAt = Now,
            Account = new(node.Host, limits) { Cpu = cpu, LastingKeyless = cpu.Keyless },
        };
    }
}
