using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Health.Core;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Core.Planning;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Incidents;

/// <summary>Three primaries with a replica each, full under volatile-lru. Their replies go through the product's conditions.</summary>
internal sealed class OrdinaryCache(int seed)
{
    private const int PollSeconds = 5;

    private static readonly FleetCapabilities Can = FleetCapabilities.All with { HasPrimaries = true };

    private readonly Random random = new(seed);
    private readonly ScoreBoard calm = new ClusterCase { Nodes = 3, Shards = 3, Threshold = 840 }.Loaded(470, 470, 470).Board();
    private LimitConditions limits = new();
    private Dictionary<int, PrimaryMark> marks = [];
    private Topology? topology;
    private EpisodeLog episodes = EpisodeLog.Empty;

    /// <summary>Servers n and n + 3 form a shard.</summary>
    public CacheServer[] Servers { get; } = [.. Enumerable.Range(0, 6).Select(number => new CacheServer(number))];

    public IncidentTracker Tracker { get; private set; } = new([], 0, TestClock.Start);

    public DateTimeOffset Now { get; private set; } = TestClock.Start;

    public List<StoredPlan> Plans { get; } = [];

    /// <summary>The titles of all that was ever under "Action required".</summary>
    public HashSet<string> Listed { get; } = [];

    public IEnumerable<CacheServer> Primaries => Servers.Where(server => server.IsPrimary);

    public static StoredPlan PlanFor(NodeId server, PlanState state) => new(
        "7c1e94d0", state, 1, PlanWorld.Of("It is hot.", 2),
        new PlanFindings(1000, 1.5, 1.1, 30, 0, 0.9, null, null, [new(server.ToString(), 0.99, 0.65)], [], ""), null, [], []);

    public void Run(int seconds, Action? eachPoll = null)
    {
        for (var end = Now.AddSeconds(seconds); Now < end;)
        {
            Now = Now.AddSeconds(PollSeconds);
            eachPoll?.Invoke();
            var state = Poll();
            var board = calm with
            {
                MadeAt = Now,
                Members = [.. state.Nodes.Select(node => new MemberLoad(node.Member, node.IsServing, node.Use)
                {
                    IsPrimary = node.Replicas.Any(FleetNode.Leads),
                    LatestMillicores = node.Use.CpuMillicores,
                    Evicts = node.Evicts,
                })],
            };
            episodes = Overloads.Of(board, PollSeconds, episodes);
            (var losses, marks) = DataLoss.Find(marks, state);
            var seen = new Observation(Now, TimeSpan.FromSeconds(PollSeconds),
            [
                .. losses, .. HealthCheck.Of(state, Can, isResponding: true).Conditions, .. PlanConditions.OfPlans(Plans, state),
                .. new LoadConditions(state, board, episodes, new Relief(Plans, state, 0.7), ClusterTerms.OwnNodes, _ => null).Find(),
                .. limits.Observe(state, ClusterTerms.OwnNodes),
            ]);
            Tracker.Observe(seen);
            Listed.UnionWith(Tracker.ActionItems(seen).Select(item => item.Title));
        }
    }

    public void Raise(IEnumerable<CacheServer> servers, double cpu, int seconds)
    {
        servers.ToList().ForEach(server => server.ExtraCpu = cpu);
        Run(seconds);
        Array.ForEach(Servers, server => server.ExtraCpu = 0);
    }

    public void Restart(CacheServer replica)
    {
        replica.IsUp = false;
        Run(random.Next(5, 20));
        (replica.IsUp, replica.Run, replica.Evicted) = (true, replica.Run + 1, 0);
        Resync(replica);
    }

    public void Resync(CacheServer replica)
    {
        replica.IsLoading = true;
        Run(random.Next(6, 15));
        replica.IsLoading = false;
        Run(random.Next(5, 15));
    }

    public void FailOver(CacheServer primary)
    {
        (primary.IsPrimary, Servers[(primary.Number + 3) % 6].IsPrimary) = (false, true);
        Run(PollSeconds);
    }

    public void RestartControlPlane()
    {
        Now = Now.AddSeconds(30);
        (Tracker, limits, topology) = (new([.. Tracker.Incidents], Tracker.Incidents.Count(), Now), new(), null);
    }

    private FleetState Poll()
    {
        List<NodeSnapshot> answers = [.. Servers.Where(server => server.IsUp).Select(server => server.Answer(Servers, Now, random))];

        // Merging is slow, and needed only when a role has changed.
        Server Polled(Server server) => server with { Earlier = server.Latest, Now = answers.Find(answer => answer.Self.Id == server.Id) };
        topology = topology?.Servers.All(server => server.Now?.View == Polled(server).Now?.View) == true
            ? topology with { Servers = [.. topology.Servers.Select(Polled)] } : Topology.Merge(answers, new HashSet<string>(), topology)!;
        var shards = Primaries.Select(p => new ShardInfo(p.Shard, [.. Servers.Where(s => s.Shard == p.Shard).Select(s => s.Id)], p.Id));
        var map = calm.Map with { Shards = [.. shards.OrderBy(shard => shard.Id)] };
        return FleetState.Unknown with { Map = map, Nodes = [.. Servers.Zip(topology.Servers, NodeOf)], AnsweredAt = Now };
    }

    private FleetNode NodeOf(CacheServer server, Server polled)
    {
        var member = new Member(server.Id, server.Name, "", new(1000, CacheServer.MaxMemory, 0, 0), new NodeAddresses("h", 1, 0, 0, 0));
        var cpu = (server.IsPrimary ? 0.47 : 0.1) + server.ExtraCpu + (0.06 * (random.NextDouble() - 0.5));
        var role = new ReplicaStatus(server.Shard, server.IsPrimary ? ReplicaRole.Leader : ReplicaRole.Follower, 1, server.Id, 0, 0, 0, 0);
        return new FleetNode(
            member, polled.HealthAt(Now), new(1000 * cpu, CacheServer.MaxMemory, 0, 0), 0, "", [role], new Dictionary<NodeId, int>(), Now)
        {
            RunId = $"{server.Number}-{server.Run}",
            Problems = [.. ServerConditions.ProblemsOf(polled, topology!)],
            Vitals = polled.Now?.Info.VitalsAt(Now),
            Evicts = polled.Latest?.Info.IsFullByDesign == true,
        };
    }
}
