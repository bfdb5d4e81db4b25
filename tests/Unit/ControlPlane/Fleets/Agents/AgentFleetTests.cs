using System.Net;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Agents;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Members;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Fleets.Agents;

public sealed class AgentFleetTests : IDisposable
{
    private readonly TestDatabase database = new();
    private readonly FakeAgents agents = new();
    private readonly Microsoft.Extensions.Time.Testing.FakeTimeProvider real = TestClock.Real();

    public void Dispose()
    {
        agents.Dispose();
        database.Dispose();
    }

    [Fact]
    public async Task From_one_seed_all_members_are_found_and_seen()
    {
        var fleet = Fleet();

        Assert.Null(await fleet.PollAsync(default));
        Assert.Null(await fleet.PollAsync(default));

        Assert.Equal(["n1 Alive", "n2 Alive"], fleet.State.Nodes.Select(n => $"{n.Member.Name} {n.Health}"));
        Assert.Equal((Reports.N1, Reports.N2), (fleet.State.LeaderOf(Reports.S1), fleet.State.LeaderOf(Reports.S2)));
        Assert.Equal((Reports.Cluster, 64), (database.Folder.ClusterId, database.Folder.SegmentCount));
    }

    [Fact]
    public async Task A_cluster_other_than_the_folders_is_refused_in_one_line()
    {
        Assert.Null(database.Folder.Bind("c-0", 64));

        var problem = await Fleet().PollAsync(default);

        Assert.Contains("c-0", problem, StringComparison.Ordinal);
        Assert.Contains("c-1", problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nodes_that_have_all_moved_are_found_at_the_address_in_a_report()
    {
        var fleet = Fleet();
        await fleet.PollAsync(default);
        var moved = Reports.Members.Select(m => m with { Addresses = m.Addresses with { Host = "::1", AdminPort = m.Addresses.AdminPort + 100 } }).ToList();
        agents.Silent.UnionWith([7301, 7302]);
        agents.Cluster = Reports.ClusterState(epoch: 2) with { Members = [.. moved] };
        fleet.Reported(Reports.Report(Reports.N2, 1, real.GetUtcNow()) with { Status = Reports.Status(Reports.N2) with { Addresses = moved[1].Addresses } });

        await fleet.PollAsync(default);
        await fleet.PollAsync(default);

        Assert.Equal(moved, fleet.State.Nodes.Select(n => n.Member));
    }

    [Fact]
    public async Task A_recovered_cluster_is_followed_and_its_old_nodes_are_ignored_from_then_on()
    {
        var (fleet, recovered) = (Fleet(), ClusterLineage.Successor(Reports.Cluster, 1));
        await fleet.PollAsync(default);

        agents.Cluster = Reports.ClusterState(epoch: 1_000_000_000) with { ClusterId = recovered };
        Assert.Null(await fleet.PollAsync(default));
        agents.Cluster = Reports.ClusterState();
        Assert.Null(await fleet.PollAsync(default));

        Assert.Equal((recovered, recovered), (fleet.State.ClusterId, database.Folder.ClusterId));
    }

    [Fact]
    public async Task A_node_behind_does_not_turn_the_map_back()
    {
        var fleet = Fleet();
        agents.Cluster = Reports.ClusterState(epoch: 5);
        await fleet.PollAsync(default);
        agents.Cluster = Reports.ClusterState(epoch: 4);

        await fleet.PollAsync(default);

        Assert.Equal(5UL, fleet.State.Map.Epoch);
    }

    [Fact]
    public async Task A_node_that_is_silent_is_what_the_others_say_of_it()
    {
        var fleet = Fleet();
        await fleet.PollAsync(default);
        await fleet.PollAsync(default);
        agents.Silent.Add(7302);
        agents.Gossip = [new GossipView(Reports.N2, "n2", "dead", 1, 1, 1, new NodeUse(0, 0, 0, 0), 0)];
        real.Advance(TimeSpan.FromSeconds(6));

        await fleet.PollAsync(default);

        Assert.Equal([NodeHealth.Alive, NodeHealth.Dead], fleet.State.Nodes.Select(n => n.Health));
    }

    [Fact]
    public async Task When_no_member_answers_any_more_where_it_was_the_seeds_are_asked_again()
    {
        var fleet = Fleet(["127.0.0.1:7399"]);
        await fleet.PollAsync(default);
        await fleet.PollAsync(default);
        agents.Silent.UnionWith([7301, 7302]);
        real.Advance(TimeSpan.FromSeconds(6));
        await fleet.PollAsync(default);
        Assert.DoesNotContain(NodeHealth.Alive, fleet.State.Nodes.Select(n => n.Health));

        await fleet.PollAsync(default);

        Assert.Equal(NodeHealth.Alive, fleet.State.Find(Reports.N2)!.Health);
    }

    [Fact]
    public async Task A_report_keeps_a_node_alive_between_two_looks()
    {
        var fleet = Fleet();
        await fleet.PollAsync(default);
        await fleet.PollAsync(default);
        real.Advance(TimeSpan.FromSeconds(6));

        fleet.Reported(Reports.Report(Reports.N2, 1, TestClock.Start));

        Assert.Equal([NodeHealth.Unknown, NodeHealth.Alive], fleet.State.Nodes.Select(n => n.Health == NodeHealth.Suspect ? NodeHealth.Unknown : n.Health));
    }

    [Fact]
    public async Task A_change_goes_to_the_node_that_leads_the_meta_group()
    {
        var fleet = Fleet();
        await fleet.PollAsync(default);
        agents.MetaPort = 7302;
        var wanted = 0;
        fleet.PollWanted += () => wanted++;

        Assert.Equal([FleetAnswer.Accept(42)], await fleet.StartMovesAsync([Move(1)], default));
        Assert.Equal([(7301, "POST /v1/migrations"), (7302, "POST /v1/migrations")], agents.Changes);
        Assert.Equal(1, wanted);
        Assert.All(agents.Keys, k => Assert.Equal("secret", k));
    }

    [Fact]
    public async Task Many_moves_are_started_with_one_request()
    {
        var fleet = Fleet();
        await fleet.PollAsync(default);

        var answers = await fleet.StartMovesAsync([Move(1), Move(2), Move(3)], default);

        Assert.Equal([1, 2, 3], answers.Select(a => (int)a.Id));
        Assert.Equal([(7301, "POST /v1/migrations/batch")], agents.Changes);
    }

    [Theory]
    [InlineData(7301, true)]
    [InlineData(7302, false)]
    public async Task They_are_started_one_by_one_where_the_node_is_older_or_does_not_lead(int metaPort, bool older)
    {
        var fleet = Fleet();
        await fleet.PollAsync(default);
        (agents.MetaPort, agents.IsOlder) = (metaPort, older);

        var answers = await fleet.StartMovesAsync([Move(1), Move(2)], default);

        Assert.Equal([FleetAnswer.Accept(agents.Answer.MigrationId), FleetAnswer.Accept(agents.Answer.MigrationId)], answers);
        Assert.Equal(2, agents.Changes.Count(c => c == (metaPort, "POST /v1/migrations")));
    }

    [Theory]
    [InlineData("unavailable")]
    [InlineData("unknown")]
    public async Task A_change_that_meets_a_change_of_the_meta_groups_leader_is_asked_of_the_next_one_as_the_same_request(string error)
    {
        var fleet = Fleet();
        await fleet.PollAsync(default);
        agents.Answer = new MetaAnswer(false, 0, error, "The leadership changed.");
        var asked = fleet.ChangeMoveAsync(12, MoveChange.Cancel, "ann", "why", default);
        Assert.False(asked.IsCompleted);

        agents.Answer = new MetaAnswer(true, 12, null, null);
        real.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(FleetAnswer.Accept(12), await asked);
        Assert.Equal(2, agents.Requests.Count);
        Assert.Equal(32, Assert.Single(agents.Requests.Distinct()).Length);
    }

    [Fact]
    public async Task A_refusal_of_the_meta_group_comes_back_as_it_is()
    {
        var fleet = Fleet();
        await fleet.PollAsync(default);
        agents.Answer = new MetaAnswer(false, 0, "same-shard", "Segment 4 is on s-01 already.");

        Assert.Equal(FleetAnswer.Refuse(FleetRefusal.SameShard, agents.Answer.Detail), await fleet.SetHaltAsync(new SetHalt(true, "ann", ""), default));
    }

    [Fact]
    public async Task Limits_and_halt_are_as_they_were_changed_at_once_and_an_older_look_does_not_turn_them_back()
    {
        var fleet = Fleet();
        await fleet.PollAsync(default);
        var limits = MigrationLimits.Default with { RetainSeconds = 7 };
        agents.Answered = path => Assert.True(path != AdminRoutes.Cluster || fleet.SetLimitsAsync(limits, default).IsCompletedSuccessfully);
        await fleet.PollAsync(default);
        agents.Answered = _ => { };
        Assert.Equal(limits, fleet.State.Limits);

        await fleet.SetHaltAsync(new SetHalt(true, "ann", ""), default);
        Assert.Equal((true, "ann", TestClock.Start), (fleet.State.Halted, fleet.State.HaltedBy, fleet.State.HaltedAt));

        await fleet.PollAsync(default);
        Assert.Equal((false, agents.Cluster.Limits), (fleet.State.Halted, fleet.State.Limits));
    }

    [Fact]
    public async Task A_look_finds_a_committed_migrations_segment_at_its_new_owner()
    {
        var fleet = Fleet();
        await fleet.PollAsync(default);
        agents.Cluster = Reports.ClusterState(epoch: 5);
        agents.Answered = path => agents.Cluster = path == AdminRoutes.Migrations ? Reports.ClusterState(epoch: 6) : agents.Cluster;

        await fleet.PollAsync(default);

        Assert.Equal(6UL, fleet.State.Map.Epoch);
    }

    [Fact]
    public async Task Members_and_replicas_are_changed_where_the_meta_group_is_led()
    {
        var fleet = Fleet();
        await fleet.PollAsync(default);

        await fleet.ChangeMemberAsync(Reports.N2, MemberChange.Drain, "ann", "old", default);
        await fleet.ChangeMemberAsync(Reports.N2, MemberChange.CancelDrain, "ann", "", default);
        await fleet.ChangeMemberAsync(Reports.N2, MemberChange.Leave, "ann", "", default);
        await fleet.ReplaceReplicaAsync(GroupId.Meta, new ReplaceReplica(Reports.N1, Reports.N2, "ann", ""), default);
        await fleet.CancelReplicasAsync(7, "ann", "", default);
        await fleet.TransferLeaderAsync(Reports.S1, new TransferLeader(Reports.N1, Reports.N2, "ann", ""), default);

        Assert.Equal(
            ["nodes/0000000000000012/drain", "nodes/0000000000000012/undrain", "nodes/0000000000000012/leave", "shards/meta/replicas", "replicas/7/cancel", "shards/s-01/leader"],
            agents.Changes.Select(c => c.What["POST /v1/".Length..]));
    }

    [Fact]
    public async Task Every_node_is_asked_to_compare_what_it_leads_and_silent_ones_do_not_stop_it()
    {
        var fleet = Fleet();
        await fleet.PollAsync(default);
        await fleet.PollAsync(default);

        Assert.Equal([Reports.S1, Reports.S2], await fleet.CompareAsync(null, "ann", "", default));
        Assert.True((await fleet.DropOrphanAsync(new SegmentId(3), "ann", "", default)).Accepted);
        agents.Silent.Add(7301);
        real.Advance(TimeSpan.FromSeconds(6));
        await fleet.PollAsync(default);
        Assert.Equal([Reports.S2], await fleet.CompareAsync(null, "ann", "", default));

        // The other one answers, and has no such orphan.
        Assert.Equal("no-orphan", (await fleet.DropOrphanAsync(new SegmentId(3), "ann", "", default)).Code);
        agents.Silent.Add(7302);
        Assert.Equal("unavailable", (await fleet.DropOrphanAsync(new SegmentId(3), "ann", "", default)).Code);
    }

    [Fact]
    public async Task A_check_that_is_requested_during_an_election_starts_at_the_new_leader()
    {
        var fleet = Fleet();
        await fleet.PollAsync(default);
        await fleet.PollAsync(default);
        agents.Silent.Add(7301);

        var begun = fleet.CompareAsync(null, "ann", "", default);
        agents.Silent.Clear();
        real.Advance(TimeSpan.FromMilliseconds(200));

        Assert.Equal([Reports.S1, Reports.S2], await begun.WaitAsync(Patience.Limit));
    }

    [Theory]
    [InlineData(HttpStatusCode.Conflict, "no-orphan")]
    [InlineData(HttpStatusCode.ServiceUnavailable, "unavailable")]
    [InlineData(HttpStatusCode.GatewayTimeout, "unknown")]
    public async Task A_failed_drop_says_whether_it_may_have_run(HttpStatusCode status, string code)
    {
        agents.DropStatus = status;

        Assert.Equal(code, (await Fleet().DropOrphanAsync(new SegmentId(3), "ann", "", default)).Code);
    }

    [Fact]
    public async Task What_nodes_say_of_replicas_and_their_equality_is_in_the_snapshot_and_outlives_them()
    {
        var fleet = Fleet();
        agents.Replicas = [MemberWorld.Change(7, GroupId.Of(Reports.S1), [0x11], [0x12])];
        await fleet.PollAsync(default);
        await fleet.PollAsync(default);

        Assert.Equal(7UL, Assert.Single(fleet.State.ReplicaChanges).Id);
        Assert.Equal([(Reports.S1, Reports.N1, 5L), (Reports.S2, Reports.N2, 5L)], fleet.State.Integrity.Shards.Select(s => (s.Shard, s.Leader, s.NextUnixMs)));
        agents.Silent.Add(7302);
        real.Advance(TimeSpan.FromSeconds(6));
        await fleet.PollAsync(default);
        Assert.Equal((default, 5UL), (fleet.State.Integrity.Shards[1].Leader, fleet.State.Integrity.Shards[1].Last!.Index));
    }

    [Fact]
    public async Task Ended_migrations_are_fetched_once_and_stay()
    {
        var fleet = Fleet();
        await fleet.PollAsync(default);
        agents.Migrations = [Migration(3, MigrationPhase.Shadowing, 30), Migration(2, MigrationPhase.Done, 50), Migration(1, MigrationPhase.Aborted, 40)];
        await fleet.PollAsync(default);
        agents.Migrations = [Migration(4, MigrationPhase.Preparing, 60), Migration(3, MigrationPhase.Done, 61)];
        await fleet.PollAsync(default);

        Assert.Equal([(1UL, MigrationPhase.Aborted), (2, MigrationPhase.Done), (3, MigrationPhase.Done), (4, MigrationPhase.Preparing)], fleet.State.Migrations.Select(m => (m.Id, m.Phase)));
        Assert.Equal(["?after=0", "?after=0", "?after=50"], agents.Queries);

        // Who runs no more and is not told of is gone.
        agents.Migrations = [];
        await fleet.PollAsync(default);
        Assert.Equal([1UL, 2, 3], fleet.State.Migrations.Select(m => m.Id));

        static MigrationStatus Migration(ulong id, MigrationPhase phase, ulong index) =>
            new(id, "p", 1, new SegmentId(1), Reports.S1, Reports.S2, phase, false, 0, 0, 0, 0, 0, 0, 0, [new PhaseEntry(phase, 1, "", index, "")]);
    }

    [Fact]
    public async Task Without_any_node_a_change_is_unavailable()
    {
        var answer = await Fleet(seeds: []).ChangeMoveAsync(1, MoveChange.Cancel, "ann", "", default);

        Assert.Equal((false, "unavailable"), (answer.Accepted, answer.Code));
    }

    [Fact]
    public async Task Gossip_updates_migrations_only_while_the_meta_leader_is_unreachable()
    {
        var fleet = Fleet();
        var copying = new MigrationStatus(7, "h", 1, default, Reports.S1, Reports.S2, MigrationPhase.Shadowing, false, 1, 100, 9, 900, 50, 0, 0, []);
        MigrationRow Row() => MigrationRows.Of(Assert.Single(fleet.State.Migrations), fleet.State, TestClock.Model(real));
        agents.Cluster = agents.Cluster with { MetaReplicas = [Reports.N1] };
        agents.Migrations = [copying];
        agents.Gossiped = new GossipedMigrations(Reports.N1, 2500, [new(7, MigrationPhase.Verifying, 900)], false);
        await fleet.PollAsync(default);
        await fleet.PollAsync(default);
        Assert.Equal((copying, null), (fleet.State.Migrations[0] with { Log = copying.Log }, Row().GossipAgeSeconds));

        // The other node has no replica of the meta group, so its own list is empty.
        agents.Silent.Add(7301);
        agents.Migrations = [];
        await fleet.PollAsync(default);
        Assert.Equal((MigrationPhase.Verifying, 900, 0, 2.5), (Row().Status.Phase, Row().Status.CopiedBytes, Row().Status.BytesPerSecond, Row().GossipAgeSeconds));
        Assert.Equal(MigrationPhase.Shadowing, fleet.State.Migrations[0].Phase);

        agents.Silent.Add(7302);
        real.Advance(TimeSpan.FromSeconds(2));
        await fleet.PollAsync(default);
        Assert.Equal(4.5, Row().GossipAgeSeconds);

        // A new leader has no progress until the source reports to it.
        agents.Silent.Clear();
        agents.Migrations = [copying with { CopiedBytes = 0, TotalBytes = 0 }];
        await fleet.PollAsync(default);
        Assert.Equal((100, 900, null), (Row().Status.CopiedBytes, Row().Status.TotalBytes, Row().GossipAgeSeconds));
    }

    private static StartMigration Move(int number) => new("h", number, new SegmentId((ushort)number), Reports.S1, Reports.S2, "ann", "why");

    private AgentFleet Fleet(string[]? seeds = null)
    {
        var options = new FleetOptions { ChangeMs = 1000 };
        return new AgentFleet(
            new AgentClient(new HttpClient(agents, disposeHandler: false), new ClusterKey("secret"), options), seeds ?? ["127.0.0.1:7301"], options, database.Folder, real,
            NullLogger<AgentFleet>.Instance);
    }

    /// <summary>Two nodes at ports 7301 and 7302, without a network.</summary>
    private sealed class FakeAgents : HttpMessageHandler
    {
        private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

        public ClusterState Cluster { get; set; } = Reports.ClusterState();

        public HashSet<int> Silent { get; } = [];

        public GossipView[] Gossip { get; set; } = [];

        public ReplicaChangeStatus[] Replicas { get; set; } = [];

        public MigrationStatus[] Migrations { get; set; } = [];

        /// <summary>Null stands for a version without that route.</summary>
        public GossipedMigrations? Gossiped { get; set; }

        /// <summary>What happens behind the answer to a question.</summary>
        public Action<string> Answered { get; set; } = _ => { };

        /// <summary>With what migrations were asked for.</summary>
        public List<string> Queries { get; } = [];

        public HttpStatusCode? DropStatus { get; set; }

        public int MetaPort { get; set; } = 7301;

        /// <summary>They do not know that moves can be started together.</summary>
        public bool IsOlder { get; set; }

        public MetaAnswer Answer { get; set; } = new(true, 42, null, null);

        public List<(int Port, string What)> Changes { get; } = [];

        public List<string> Keys { get; } = [];

        /// <summary>Names of the requests for changes.</summary>
        public List<string> Requests { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var port = request.RequestUri!.Port;
            Keys.Add(string.Join(',', request.Headers.GetValues(AdminRoutes.KeyHeader)));
            if (Silent.Contains(port))
            {
                throw new HttpRequestException("refused");
            }

            var node = port == 7301 ? Reports.N1 : Reports.N2;
            if (request.Method == HttpMethod.Get)
            {
                if (request.RequestUri.AbsolutePath == AdminRoutes.Migrations)
                {
                    Queries.Add(request.RequestUri.Query);
                }

                var reply = Reply(HttpStatusCode.OK, request.RequestUri.AbsolutePath switch
                {
                    AdminRoutes.State => new NodeState(node, "", 1, 1, "1.0", Reports.Status(node), [.. Gossip]),
                    AdminRoutes.Cluster => Cluster,
                    AdminRoutes.Replicas => Replicas,
                    GossipedMigrations.Route when Gossiped is not null => Gossiped,
                    AdminRoutes.Integrity => new NodeIntegrity(
                        [new ShardIntegrity(port == 7301 ? Reports.S1 : Reports.S2, true, "", 5, new CheckReport(5, 1, 2, "period", CheckOutcome.Equal, "", [], [], 1, 2, 3, 4, 0, 0, []), [])], [], 1, 0, 0, 0),
                    _ => (object)Migrations,
                });
                Answered(request.RequestUri.AbsolutePath);
                return reply;
            }

            if (request.RequestUri.AbsolutePath == AdminRoutes.Checks)
            {
                return Reply(HttpStatusCode.Accepted, new CheckAnswer([port == 7301 ? Reports.S1 : Reports.S2]));
            }

            if (DropStatus is { } status)
            {
                return Task.FromResult(new HttpResponseMessage(status));
            }

            Changes.Add((port, $"{request.Method} {request.RequestUri.AbsolutePath}"));
            if (request.RequestUri.AbsolutePath == AdminRoutes.StartMigrations && (IsOlder || port == MetaPort))
            {
                return IsOlder ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.NotFound)) : Reply(HttpStatusCode.Accepted, new StartedMigrations(
                    [.. JsonSerializer.Deserialize<StartMigrations>(request.Content!.ReadAsStream(cancellationToken), Json)!.Moves.Select(m => new MetaAnswer(true, (ulong)m.MoveNumber, null, null))]));
            }

            Requests.Add(JsonSerializer.Deserialize<ChangeMigration>(request.Content!.ReadAsStream(cancellationToken), Json)!.RequestId);
            return port == MetaPort
                ? Reply(Answer.Accepted ? HttpStatusCode.Accepted : HttpStatusCode.Conflict, Answer)
                : Reply(HttpStatusCode.MisdirectedRequest, new NotMetaLeader(Reports.N2, $"127.0.0.1:{MetaPort}"));
        }

        private static Task<HttpResponseMessage> Reply(HttpStatusCode status, object body) =>
            Task.FromResult(new HttpResponseMessage(status) { Content = new StringContent(JsonSerializer.Serialize(body, body.GetType(), Json)) });
    }
}
