using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Dashboard.Pages.Timeline;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Incidents;

public sealed class IncidentTrackerTests
{
    private readonly IncidentTracker tracker = new([], 0, TestClock.Start);
    private Observation seen = new(TestClock.Start, TimeSpan.FromSeconds(10), []);

    private Incident Only => Assert.Single(tracker.Incidents);

    private List<NeedsYou> Items => tracker.ActionItems(seen);

    [Fact]
    public void Another_kind_of_failure_reopens_no_incident()
    {
        Run(30, ConditionTable.Stalls.On("a", "a stalled", ""));
        Run(130, Down("a"));

        Assert.Equal(2, Assert.Single(tracker.Open).Id);
    }

    [Theory]
    [InlineData("full-syncs", "stalls", 2, 2)]
    [InlineData("full-syncs", "stalls", 1, 1)]
    [InlineData("stalls", "errors-rose", 1, 2)]
    [InlineData("server-down", "server-down", 2, 2)]
    [InlineData("server-down", "link-down", 2, 2)]
    [InlineData("server-down", "link-down", 1, 1)]
    [InlineData("server-down", "cluster-fail", 2, 1)]
    [InlineData("client-errors", "client-errors", 2, 2)]
    [InlineData("keyless-load", "saturated", 2, 2)]
    public void Two_servers_share_an_incident_only_if_one_explains_the_other(string first, string second, ushort shard, int incidents)
    {
        string[] servers = ["a", "b"];
        seen = seen with { Shards = servers.ToLookup(name => name, name => new ShardId(name == "a" ? (ushort)1 : shard)) };

        Run(60, ConditionTable.Of(first).On("a", "", ""));
        Run(300, ConditionTable.Of(first).On("a", "", ""), ConditionTable.Of(second).On("b", "", ""));

        Assert.Equal(incidents, tracker.Open.Count());
    }

    [Theory]
    [InlineData(20)]
    [InlineData(200)]
    public void An_outage_is_not_dated_back_to_a_failure_that_had_ended(int up)
    {
        Run(150, Down("a"));
        Run(up);
        var began = seen.Now + seen.Elapsed;
        Run(30, Down("a") with { Impact = Impact.Outage }, Down("b") with { Impact = Impact.Outage });

        var outage = Assert.Single(tracker.Open);
        Assert.Equal((2, began, 2, 0), (outage.Id, outage.Since, outage.Servers.Count, outage.Recurrences));
    }

    [Theory]
    [InlineData("server-down", "a")]
    [InlineData("cluster-fail", "b")]
    public void An_outage_that_a_failover_has_ended_hides_no_later_one(string kind, string server)
    {
        Run(20, Down("a") with { Impact = Impact.Outage });
        Run(90, Down("a"));
        Run(20, ConditionTable.Of(kind).On(server, "fails", "") with { Impact = Impact.Outage }, Down("a"));

        Assert.Equal(2, Only.Revision);
    }

    [Fact]
    public void The_story_keeps_its_cause_after_that_has_ended()
    {
        var echo = ConditionTable.ShardsUnavailable.On("", "The cluster is down", "");
        Run(130, Down("a"), echo);
        Run(90, echo);
        Run(20);

        Assert.Equal(("a is down. Also: The cluster is down.", true), (IncidentText.Happened(Only), Only.IsRecovering));
    }

    [Fact]
    public void An_open_incident_hides_neither_another_server_nor_a_worse_state()
    {
        Run(200, Down("a"));
        Run(130, Down("a"), Down("b"));
        Assert.Equal(2, Only.Revision);
        Assert.Contains("Also: b is down.", Only.Detail, StringComparison.Ordinal);

        Run(10, Down("a"), Down("b") with { Impact = Impact.Outage });
        Assert.Equal((3, IncidentSeverity.Critical, "b is down (1 more affected)"), (Only.Revision, Only.AnnouncedSeverity, Only.Title));
    }

    [Fact]
    public void An_outage_does_not_join_the_incident_of_a_server_that_has_just_recovered()
    {
        Run(150, Down("a"));
        Run(20);
        Run(30, Down("b") with { Impact = Impact.Outage });

        Assert.Equal(["a is down", "b is down"], tracker.Incidents.Select(incident => incident.Title));
    }

    [Fact]
    public void A_shortage_that_began_during_an_overload_belongs_to_its_incident()
    {
        var shortage = ConditionTable.CapacityShort.On("", "more primaries", "");
        Run(140, ConditionTable.Saturated.On("a", "a is hot", ""), shortage);
        Run(140, shortage);

        Assert.Equal(("more primaries", 2), (Only.Title, Only.Conditions.Count));
    }

    [Fact]
    public void A_saturation_that_has_lasted_and_then_wanders_is_one_message()
    {
        var moving = ConditionTable.Saturated.On("", "Saturation keeps moving", "");
        Run(150, ConditionTable.Saturated.On("a", "a is hot", ""));
        Run(10);
        Run(100, moving, ConditionTable.Saturated.On("b", "b is hot", ""));
        Run(150, moving, ConditionTable.Saturated.On("c", "c is hot", ""));

        Assert.Equal((IncidentState.Open, 1, 0), (Only.State, Only.Revision, Only.Reopenings));
    }

    [Fact]
    public void Unrelated_troubles_are_separate_incidents()
    {
        Run(1800, Down("a"));
        Run(130, Down("a"), Down("b"), ConditionTable.Saturated.On("a", "a is hot", ""));

        Assert.Equal(["a is down", "b is down", "a is hot"], tracker.Open.Select(incident => incident.Title));
    }

    [Theory]
    [InlineData(20, 40, 1)]
    [InlineData(150, 400, 3)]
    public void What_keeps_returning_is_one_incident_that_says_so(int down, int up, int messages)
    {
        while (seen.Now < TestClock.Start.AddMinutes(40))
        {
            Run(down, Down("a"));
            Run(up);
        }

        Assert.Equal((IncidentState.Open, messages), (Only.State, Only.Revision));
        Assert.Contains("It keeps returning", Only.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0.3, 0.3)]
    [InlineData(0.02, 0.05, Traits = ["Tier", "Slow"])]
    [InlineData(0.001, 0.1, Traits = ["Tier", "Slow"])]
    public void A_hundred_flapping_servers_give_few_incidents_and_messages(double fails, double recovers)
    {
        var (random, isDown, revisions) = (new Random(5), new bool[100], new Dictionary<long, int>());
        while (seen.Now < TestClock.Start.AddHours(2))
        {
            isDown = Array.ConvertAll(isDown, down => down ? random.NextDouble() > recovers : random.NextDouble() < fails);
            Run(10, [.. Enumerable.Range(0, 100).Where(n => isDown[n]).Select(n => Down($"n{n}"))]);
            tracker.Incidents.ToList().ForEach(incident => revisions[incident.Id] = incident.Revision);
        }

        Assert.InRange(revisions.Count, 1, 2 * IncidentMatcher.MaxPerKind);
        Assert.InRange(revisions.Values.Sum(), 1, 30);
    }

    [Fact]
    public void A_silence_delays_the_message_of_its_server_only()
    {
        seen = seen with { Silences = [new Silence(1, "a", default, "ann", "upgrade")] };
        Run(300, Down("a"));
        Assert.Equal((0, true, 0), (Only.Revision, Only.Silenced, Items.Count));

        Run(300, Down("a"), Down("b"));
        Assert.Equal((1, "b is down"), (Only.Revision, Assert.Single(Items).Title));

        seen = seen with { Silences = [] };
        Run(10, Down("a"), Down("b"));
        Assert.Equal(2, Only.Revision);
    }

    [Theory]
    [InlineData("errors-rose", "stalls", 2)]
    [InlineData("full-syncs", "stalls", 2)]
    [InlineData("link-down", "server-down", 2)]
    [InlineData("loading", "link-down", 1)]
    public void A_further_trouble_of_a_server_is_announced_unless_it_is_an_effect(string first, string second, int messages)
    {
        Run(300, ConditionTable.Of(first).On("a", "", ""));
        Run(300, ConditionTable.Of(first).On("a", "", ""), ConditionTable.Of(second).On("a", "", ""));

        Assert.Equal(messages, tracker.Incidents.Sum(incident => incident.Revision));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void A_stall_within_a_silence_is_announced_afterwards_only_if_more_follow(bool isPast, int messages)
    {
        var stall = ConditionTable.Stalls.On("a", "a stalled", "") with { IsPast = true };
        seen = seen with { Silences = [new Silence(1, "a", default, "ann", "upgrade")] };
        Run(20, stall);
        seen = seen with { Silences = [] };
        Run(30, stall with { IsPast = isPast });

        Assert.Equal(messages, Only.Revision);
    }

    [Fact]
    public void No_silence_covers_a_loss_of_data()
    {
        seen = seen with { Silences = [new Silence(1, null, default, "ann", "upgrade")] };
        Run(10, ConditionTable.DataLost.On("a", "lost", ""));
        Run(7200);

        Assert.Equal((1, "data-loss"), (Only.Revision, Assert.Single(Items).Kind));
    }

    [Fact]
    public void What_cannot_be_checked_does_not_end()
    {
        Run(130, Down("a"));
        seen = seen with { IsUnknown = _ => true };
        Run(600);

        Assert.Equal(IncidentState.Open, Only.State);
    }

    [Fact]
    public void A_notice_is_listed_without_an_incident()
    {
        Run(70, ConditionTable.CpuUnknown.On("a", "No CPU on a", ""), ConditionTable.CpuUnknown.On("b", "No CPU on b", ""));

        Assert.Equal("No CPU on a (1 more affected)", Assert.Single(Items).Title);
        Assert.Empty(tracker.Incidents);
    }

    [Theory]
    [InlineData(50.0, 0L, "error-rate")]
    [InlineData(5.0, 90_000_000L, "replica-lag")]
    public void An_advisory_shows_only_in_the_metric_once_it_has_lasted(double errors, long lag, string kind)
    {
        Condition[] holding = [.. AdvisoryConditions.OfClients("a", new(1000, null, null, null, errors, ReplicationLagBytes: lag))];
        Run(200, holding);
        Assert.Empty(tracker.Lasting(seen));

        Run(120, holding);
        Assert.Equal([new LastingCondition(kind, "a", "", Impact.None, null)], tracker.Lasting(seen));
        Assert.Empty(tracker.Incidents);
        Assert.Empty(Items);
    }

    [Fact]
    public void The_metric_follows_an_outage_that_a_failover_ends()
    {
        Run(20, Down("a") with { Impact = Impact.Outage });
        Assert.Equal(Impact.Outage, Assert.Single(tracker.Lasting(seen)).Impact);

        Run(10, Down("a"));
        Assert.Equal(Impact.Degraded, Assert.Single(tracker.Lasting(seen)).Impact);
    }

    [Fact]
    public void After_a_restart_an_incident_is_listed_only_once_it_is_seen_again()
    {
        Run(130, Down("a"));
        var restarted = new IncidentTracker(tracker.Incidents, 1, seen.Now);
        Assert.Empty(restarted.ActionItems(seen));

        restarted.Observe(seen with { Conditions = [] });
        restarted.Observe(seen);
        Assert.Equal(0, Assert.Single(restarted.Incidents).Recurrences);
        Assert.Single(restarted.ActionItems(seen));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public void A_connection_limit_hides_no_outage(string failing)
    {
        var limit = ConditionTable.ConnectionLimit.On("a", "a is at maxclients", "");
        Run(10, limit);
        Run(20, limit, Down(failing) with { Impact = Impact.Outage });
        Assert.Equal((2, 2), (tracker.Open.Count(), tracker.Open.Sum(incident => incident.Revision)));
    }

    [Theory]
    [InlineData("server-down", 2)]
    [InlineData("too-few-replicas", 2)]
    [InlineData("cluster-fail", 2)]
    [InlineData("shards-unavailable", 1)]
    public void A_second_outage_is_announced_at_once_unless_the_first_explains_it(string kind, int messages)
    {
        var first = Down("a") with { Impact = Impact.Outage };
        Run(20, first);
        Run(messages == 2 ? 20 : 300, first, ConditionTable.Of(kind).On("b", "b fails", "") with { Impact = Impact.Outage });
        Assert.Equal(messages, Only.Revision);
    }

    [Fact]
    public void The_effects_of_a_failed_primary_join_its_incident_rather_than_an_earlier_one_of_their_server()
    {
        var refusals = ConditionTable.ClientErrors.On("a", "a answers NOREPLICAS", "");
        var errors = ConditionTable.ClientErrors.On("c", "c answers CLUSTERDOWN", "");
        var echo = ConditionTable.ClusterFail.On("a", "a reports a failed cluster", "") with { Impact = Impact.Outage };
        string[] primaries = ["a", "b", "c"];
        seen = seen with { Shards = primaries.ToLookup(name => name, name => new ShardId(name[0])) };
        Run(60, refusals);
        Run(10, refusals, errors);
        Run(60, refusals, errors, echo, Down("b") with { Impact = Impact.Outage });

        var incidents = tracker.Incidents.OrderBy(incident => incident.Id);
        Assert.Equal([("client-errors", 1), ("server-down", 3)], incidents.Select(incident => (incident.Kind, incident.Conditions.Count)));
    }

    [Theory]
    [InlineData("a", false, 1)]
    [InlineData("a", true, 2)]
    [InlineData("b-replica", true, 1)]
    public void A_failed_primary_explains_local_errors_only_in_its_own_shard(string server, bool isLocal, int incidents)
    {
        string[] servers = ["a", "b", "b-replica"];
        seen = seen with { Shards = servers.ToLookup(name => name, name => new ShardId(name[0])) };
        var outage = Down("b") with { Impact = Impact.Outage };
        Run(60, outage);
        Run(60, outage, ConditionTable.ClientErrors.On(server, "Clients get errors", "") with { IsLocal = isLocal });

        Assert.Equal(incidents, tracker.Incidents.Count());
    }

    [Fact]
    public void A_repeated_flush_does_not_grow_its_incident_without_bound()
    {
        for (var flush = 0; flush < 300; flush++)
        {
            Run(10, ConditionTable.DataLost.On("a", "lost", "") with { Instance = $"{flush}" });
        }

        Assert.Equal((202, TestClock.Start.AddSeconds(10)), (Only.Conditions.Count, Only.Since));
    }

    [Fact]
    public void An_incident_names_the_plan_that_waits_now_and_none_once_it_has_gone()
    {
        Run(120, ConditionTable.PlanWaiting.On("", "Plan aaaa needs approval", ""));
        Run(10, ConditionTable.PlanWaiting.On("", "Plan bbbb needs approval", ""));
        var (title, lastSeen) = (Only.Title, seen.Now);

        Run(30);

        Assert.Equal("Plan bbbb needs approval", title);
        Assert.Equal(("A plan was waiting for an operator", lastSeen), (Only.Title, Only.OverAt));
    }

    [Theory]
    [InlineData(30, 1)]
    [InlineData(0, 3)]
    public void A_plan_that_has_gone_asks_for_no_approval_after_a_restart(int secondsGone, int polls)
    {
        Run(120, ConditionTable.PlanWaiting.On("", "Plan aaaa needs approval", ""));
        Run(secondsGone);
        var restarted = new IncidentTracker(tracker.Incidents, 1, seen.Now);

        for (var poll = 0; poll < polls; poll++)
        {
            restarted.Observe(seen = seen with { Now = seen.Now.AddSeconds(5), Elapsed = TimeSpan.FromSeconds(5), Conditions = [] });
        }

        Assert.Equal("A plan was waiting for an operator", Assert.Single(restarted.Open).Title);
    }

    [Fact]
    public void A_waiting_plan_blames_no_work_of_a_server_and_shades_no_chart()
    {
        Run(120, ConditionTable.PlanWaiting.On("", "Plan aaaa needs approval", ""));
        var compiling = new ServerExplanation("a", 0.1, new(100, 1, 0, 0), [new(CauseKind.Keyless, 0.9) { Command = "compiling" }], []);
        double?[] values = [0.1];
        var view = new TimelineView(300, [TestClock.Start], [new("a", values, values, values, values, values)], [], [], [Only]);

        Assert.Empty(new IncidentReport(Only, [], compiling, [], null, "").Causes);
        Assert.Empty(TimelineCharts.Of(view, null, _ => 0)[0].Chart.Spans);
    }

    private static Condition Down(string server) => ConditionTable.ServerDown.On(server, $"{server} is down", "");

    private void Run(int seconds, params Condition[] holding)
    {
        for (var end = seen.Now.AddSeconds(seconds); seen.Now < end;)
        {
            tracker.Observe(seen = seen with { Now = seen.Now + seen.Elapsed, Conditions = holding });
        }
    }
}
