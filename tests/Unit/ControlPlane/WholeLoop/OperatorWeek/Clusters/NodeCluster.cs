using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Sharding.Scaling;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Clusters;

/// <summary>Our own nodes: the simulated fleet. A node's number is its id.</summary>
internal sealed class NodeCluster : ModelCluster
{
    // A migration enters one phase at a time: the copy, the verification, the cut-over, and the rollback window.
    private static readonly double[] PhaseSeconds = [0.5, WeekShape.Step.TotalSeconds - 1.5, 0.5, 0.5];

    private readonly HashSet<ulong> begun = [];
    private ObservedFleet port = null!;

    public NodeCluster(WeekShape shape, TimeProvider time)
        : base(shape, time)
    {
        var options = new SimulatedOptions
        {
            Nodes = shape.Size,
            Segments = WeekShape.Segments,
            ShardsPerNode = shape.ShardsPerNode,
            NodeCpuMillicores = WeekShape.Millicores,
            NodeGigabytes = 6,
        };
        Fleet = new SimulatedFleet(options, MigrationLimits.Default, time);
        for (var segment = 0; segment < WeekShape.Segments; segment++)
        {
            Fleet.Resize(new SegmentId((ushort)segment), shape.BytesOf(segment));
        }

        var shards = Fleet.Genesis.Map.Shards;
        var owners = Enumerable.Range(0, WeekShape.Segments).Select(segment => shards[segment % shards.Length].Id.Value);
        Fleet.Begin(Fleet.Keep() with { Owners = [.. owners] });
    }

    public SimulatedFleet Fleet { get; }

    public override IReadOnlyList<int> Servers => [.. Fleet.Members.Select(member => (int)member.Id.Value)];

    public override int InFlight => Copying.Count(move => !move.Paused)
        + Fleet.State.ReplicaChanges.Count(change => change.Phase is not (ReplicaPhase.Done or ReplicaPhase.Cancelled));

    public override IReadOnlyList<int> Retained =>
        [.. Fleet.State.Migrations.Where(move => move.Phase == MigrationPhase.Retaining).Select(move => (int)move.Segment.Value)];

    private IEnumerable<MigrationStatus> Copying =>
        Fleet.State.Migrations.Where(move => begun.Contains(move.Id) && move.Phase.TakesPlace());

    public override string NameOf(int server) => $"n{server:000}";

    public override NodeId IdOf(int server) => new((ulong)server);

    public override int NumberOf(NodeId node) => (int)node.Value;

    public override int ShardOf(int segment) => Fleet.State.Map.Owners[segment].Value;

    public override int LeaderOf(int segment) => (int)Fleet.State.Map.Find(Fleet.State.Map.Owners[segment])!.PreferredLeader.Value;

    public bool IsUp(NodeId node) => !Down.Contains((int)node.Value);

    public override Dictionary<string, string?> Flags(Mode mode) => new() { ["Fleet:Kind"] = "simulated" };

    public override void Register(IServiceCollection services) =>
        services.AddSingleton(Fleet).AddSingleton<IFleet>(port = new ObservedFleet(this));

    public override Task OpenAsync(WeekPlane plane) => Task.CompletedTask;

    public override async Task PollAsync(WeekPlane plane, double[] rates)
    {
        port.Publish();
        var map = Fleet.State.Map with { Shards = [.. Fleet.State.Map.Shards.Select(Elected)] };
        (await ReportAsync(plane, map, rates)).ForEach(Fleet.Reported);

        // Shows the reports in the fleet's state, and moves nothing on.
        Fleet.Begin(null);
        port.Publish();
    }

    public override Task WorkAsync(WeekPlane plane)
    {
        var isBusy = InFlight > 0 || Fleet.State.Migrations.Any(move => move.Phase == MigrationPhase.Preparing);
        foreach (var seconds in isBusy ? PhaseSeconds : [WeekShape.Step.TotalSeconds])
        {
            Fleet.Advance(seconds);
        }

        // The control plane sees the result with its next poll.
        ObserveMigrations();
        return Task.CompletedTask;
    }

    /// <summary>A migration starts with its copy. A rollback needs no concurrency slot, so it starts with its request.</summary>
    public void ObserveMigrations()
    {
        foreach (var move in Fleet.State.Migrations.Where(move =>
            (move.Base != 0 || move.Log.Any(entry => entry.Phase == MigrationPhase.Shadowing)) && begun.Add(move.Id)).ToList())
        {
            var (kind, noun) = move.Base == 0 ? (StartKind.Migration, "migration") : (StartKind.Rollback, "rollback");
            Starts.Add(new Start(kind, $"{noun} {move.Id} of segment {move.Segment} from {move.From} to {move.To}")
            {
                Plan = move.PlanHash,
                Segments = [move.Segment.Value],
                Route = RouteOf(move.From.Value, move.To.Value, Copying.Select(m => ((int)m.Segment.Value, (int)m.To.Value))),
                Receivers = [.. Fleet.State.Map.Find(move.To)!.Replicas.Select(node => (int)node.Value)],
            });
        }
    }

    public override void Idle(TimeSpan time)
    {
        Fleet.Advance(time.TotalSeconds);
        Fleet.Advance(0);
    }

    public override int Provision()
    {
        Assert.True(Fleet.AddNodeAsync("", default).IsCompletedSuccessfully);
        port.Publish();
        Provisioner.Forget(Servers.Max());
        return Servers.Max();
    }

    public override Task<Progress> JoinAsync(IReadOnlyList<IReadOnlyList<Newcomer>> shards) =>
        new NodeMembership(port, Time).JoinAsync(shards, default);

    public override Task<Progress> RemoveAsync(IReadOnlyList<Newcomer> servers, IReadOnlyDictionary<ShardId, int> copies) =>
        new NodeMembership(port, Time).RemoveAsync(servers, copies, default);

    private ShardInfo Elected(ShardInfo shard) =>
        IsUp(shard.PreferredLeader) ? shard : shard with { PreferredLeader = shard.Replicas.FirstOrDefault(IsUp, shard.PreferredLeader) };
}
