using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.Unit.ControlPlane.Sharding.Incidents;

/// <summary>Routine opens no incident, and each trouble that needs a person opens one.</summary>
public sealed class OrdinaryCacheTests
{
    private readonly OrdinaryCache cache = new(seed: 1);

    private Incident Only => Assert.Single(cache.Tracker.Incidents);

    [Theory]
    [InlineData(0, 1)]
    [InlineData(99_000, 0)]
    public void A_shard_that_returns_empty_has_lost_its_keys_unless_they_expired(int expired, int losses)
    {
        var server = cache.Servers[0];
        server.Permanent = 0;
        cache.Run(5);
        server.IsUp = false;
        cache.Run(180);
        (server.IsUp, server.Run, server.Expiring, server.Fields) = (true, 1, 900, $"aof_enabled:1 expired_keys:{expired}");
        cache.Run(5);

        Assert.Equal(losses, cache.Tracker.Open.Count(incident => incident.NeedsAcknowledgement));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2, Traits = ["Tier", "Slow"])]
    [InlineData(3, Traits = ["Tier", "Slow"])]
    public void The_routine_requires_no_action(int seed)
    {
        var (day, random) = (new OrdinaryCache(seed), new Random(seed));
        void RollingRestart()
        {
            day.Servers.Except(day.Primaries).ToList().ForEach(day.Restart);
            foreach (var primary in day.Primaries.ToList())
            {
                day.FailOver(primary);
                day.Restart(primary);
            }
        }

        void Deploy()
        {
            day.Raise(day.Primaries, -0.4, 20);
            day.Raise(day.Primaries, 0.5, 10);
        }

        void Resync() => day.Resync(day.Servers.First(server => !server.IsPrimary));
        void Scan() => day.Primaries.ToList().ForEach(primary => day.Raise([primary], 0.5, 30));
        void Burst() => day.Raise(day.Primaries, 0.56, 15);
        Action[] routine = [RollingRestart, Resync, Deploy, Scan, Burst, day.RestartControlPlane];
        random.Shuffle(routine);
        foreach (var step in routine)
        {
            day.Run(random.Next(10, 90));
            step();
        }

        Assert.Empty(day.Tracker.Incidents);
        Assert.Empty(day.Listed);
    }

    [Fact]
    public void Viral_keys_that_a_policy_relieves_require_no_action_unless_the_relief_takes_minutes()
    {
        for (var round = 0; round < 9; round++)
        {
            cache.Raise([cache.Servers[0]], 0.52, 30);
            cache.Plans.Add(OrdinaryCache.PlanFor(cache.Servers[0].Id, PlanState.Running));
            cache.Raise([cache.Servers[0]], 0.52, 20);
            cache.Plans.Clear();
            cache.Run(100);
        }

        Assert.Empty(cache.Listed);

        cache.Plans.Add(OrdinaryCache.PlanFor(cache.Servers[0].Id, PlanState.Running));
        cache.Raise(cache.Servers[..2], 0.52, 300);
        Assert.Equal((2, null), (Only.Servers.Count, Only.ResolvedAt));
        Assert.Contains("Plan 7c1e is running", Only.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_plan_that_waits_for_a_person_shares_the_incident_of_its_overload()
    {
        cache.Plans.Add(OrdinaryCache.PlanFor(cache.Servers[0].Id, PlanState.Proposed));
        cache.Raise([cache.Servers[0]], 0.52, 70);
        Assert.Equal(("plan-waiting", 1), (Only.Kind, Only.Revision));

        cache.Plans[0] = cache.Plans[0] with { Id = "a203ffff" };
        cache.Raise([cache.Servers[0]], 0.52, 230);
        Assert.Equal(("saturated", IncidentSeverity.Critical, 2), (Only.Kind, Only.Severity, Only.Revision));
    }

    [Theory]
    [InlineData(0.47, "saturated")]
    [InlineData(0.28, "overload")]
    public void Doubled_traffic_is_one_message_even_right_after_a_burst(double rise, string kind)
    {
        cache.Raise(cache.Primaries, 0.56, 15);
        cache.Run(20);
        cache.Raise(cache.Primaries, rise, 280);
        Assert.Equal((kind, 3, 1), (Only.Kind, Only.Servers.Count, Only.Revision));

        cache.Run(90);
        Assert.Equal(IncidentState.Resolved, Only.State);
    }

    [Fact]
    public void A_leak_is_one_incident_from_the_evictions_until_writes_fail()
    {
        void Leak() => Array.ForEach(cache.Servers, s => (s.Expiring, s.Permanent) = (Math.Max(0, s.Expiring - 2000), s.Permanent + 300));

        cache.Run(60);
        cache.Run(120, Leak);
        Assert.Equal(("cache-displaced", IncidentSeverity.Warning, 1), (Only.Kind, Only.Severity, Only.Revision));

        cache.Run(160, Leak);
        Assert.Equal(("memory-full", IncidentSeverity.Critical, 2), (Only.Kind, Only.Severity, Only.Revision));
    }

    [Fact]
    public void A_replica_that_stays_down_is_one_message_across_a_restart()
    {
        cache.Servers[4].IsUp = false;
        cache.Run(130);
        cache.RestartControlPlane();
        cache.Run(300);

        Assert.Equal(("server-down", IncidentSeverity.Warning, 1), (Only.Kind, Only.Severity, Only.Revision));
        Assert.Equal(["Node 127.0.0.1:7005 is down"], cache.Listed);
    }

    [Fact]
    public void An_outage_opens_after_three_polls()
    {
        cache.Servers[0].IsUp = false;
        cache.Run(15);

        Assert.Equal(("server-down", IncidentSeverity.Critical), (Only.Kind, Only.Severity));
    }

    [Theory]
    [InlineData(true, "Its slots are not served. Last seen")]
    [InlineData(false, "Its slots are not served. No replica can take over: 127.0.0.1:7004 is down too.")]
    public void An_outage_names_the_replica_that_cannot_take_over(bool isReplicaUp, string detail)
    {
        cache.Run(5);
        (cache.Servers[0].IsUp, cache.Servers[3].IsUp) = (false, isReplicaUp);
        cache.Run(20);

        Assert.StartsWith(detail, Only.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Refused_requests_open_at_once_but_our_own_refused_pings_do_not()
    {
        cache.Run(5);
        cache.Servers[0].Fields = "errorstat_LOADING:count=7 cmdstat_ping:calls=9,rejected_calls=7";
        cache.Servers[1].RefusedReads = 7;
        cache.Run(5);

        Assert.Equal("Clients get errors on 127.0.0.1:7002", Only.Title);
    }

    [Theory]
    [InlineData(1, 99_000, "rdb_last_load_keys_loaded:0", "restarted empty")]
    [InlineData(1, 40_000, "rdb_last_load_keys_loaded:40000", "outdated file")]
    [InlineData(0, 10, "cmdstat_flushall:calls=1", "FLUSHALL")]
    [InlineData(1, 99_000, "rdb_last_load_keys_loaded:99000", null)]
    [InlineData(0, 10, "", null)]
    public void Lost_keys_stay_an_incident(int run, int left, string fields, string? cause)
    {
        cache.Run(5);
        (cache.Servers[0].Run, cache.Servers[0].Expiring, cache.Servers[0].Fields) = (run, left, fields);
        cache.Run(200);

        Assert.Equal(cause is null ? 0 : 1, cache.Tracker.Open.Count());
        Assert.All(cache.Tracker.Open, loss => Assert.Contains(cause!, loss.Detail, StringComparison.Ordinal));
    }

    [Fact]
    public void Saturation_that_moves_to_another_primary_each_minute_sends_one_message()
    {
        Array.ForEach([0, 1, 2, 0, 2, 2], primary => cache.Raise([cache.Servers[primary]], 0.53, 60));

        var incident = Assert.Single(cache.Tracker.Incidents);
        Assert.Equal(1, incident.Revision);
        Assert.Equal("Saturation keeps moving", incident.Title);
        Assert.Contains("It is now on 127.0.0.1:7003.", incident.Detail, StringComparison.Ordinal);
        Assert.Matches(@"reached \S+ after 127\.0\.0\.1:700[12]", incident.Detail);
    }

    [Fact]
    public void Saturation_that_stays_on_its_second_primary_is_not_said_to_keep_moving()
    {
        cache.Raise([cache.Servers[0]], 0.53, 20);
        cache.Raise([cache.Servers[1]], 0.53, 400);

        var incident = Assert.Single(cache.Tracker.Incidents);
        Assert.Equal(1, incident.Revision);
        Assert.EndsWith("127.0.0.1:7002 is running out of CPU", incident.Title, StringComparison.Ordinal);
        Assert.DoesNotContain(incident.Conditions, condition => condition.Subject.Length == 0);
    }

    [Theory]
    [InlineData(40)]
    [InlineData(100)]
    [InlineData(140)]
    [InlineData(180)]
    public void Saturation_that_wanders_at_any_pace_gives_no_false_all_clear(int seconds)
    {
        Array.ForEach([0, 1, 2, 0, 1, 2], primary => cache.Raise([cache.Servers[primary]], 0.53, seconds));

        var incident = Assert.Single(cache.Tracker.Incidents);
        Assert.Equal((null, 0), (incident.ResolvedAt, incident.Reopenings));
    }

    [Fact]
    public void A_failover_to_an_empty_replica_loses_keys()
    {
        cache.Run(5);
        (cache.Servers[3].Expiring, cache.Servers[3].Permanent) = (1, 0);
        cache.FailOver(cache.Servers[0]);

        Assert.Equal("Keys were lost on 127.0.0.1:7004", Only.Title);
    }
}
