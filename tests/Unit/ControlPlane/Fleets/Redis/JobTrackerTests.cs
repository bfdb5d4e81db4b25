using System.Text.Json;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

/// <summary>A job of 30,000 keys from its start to its verification. Its hold has a deadline of 1 s, and runs out at 5 s.</summary>
public sealed class JobTrackerTests
{
    private const long Keys = 30_000;

    private static readonly NodeSetup Setup = new(MigrationDialect.Export, SlotStats.Enabled);
    private static readonly EngineJob Running = new("1", SlotSet.Parse("0"), false, "snapshotting", "", 0, 0) { IsLive = true };

    [Theory]
    [InlineData(true, "", "", 0, true)]
    [InlineData(true, "", "", -1, false)]
    [InlineData(true, "", "", 1, false)]
    [InlineData(true, "", "expired_keys:1", -1, true)]
    [InlineData(true, "", "expired_keys:1", -2, false)]
    [InlineData(true, "", "expired_keys:1", 1, false)]
    [InlineData(false, "", "", -1, false)]
    [InlineData(false, "cmdstat_set:calls=500,usec=500", "", 500, true)]
    [InlineData(false, "cmdstat_set:calls=500,usec=500", "", 501, false)]
    [InlineData(false, "cmdstat_set:calls=500,usec=500", "", -1, false)]
    [InlineData(false, "cmdstat_lpop:calls=9,usec=9 evicted_keys:7", "", -16, true)]
    [InlineData(false, "cmdstat_lpop:calls=9,usec=9 evicted_keys:6", "", -16, false)]
    [InlineData(false, "cmdstat_del:calls=1,usec=300", "", -1000, true)]
    [InlineData(false, "cmdstat_flushall:calls=1,usec=300", "", -1000, false)]
    [InlineData(false, "cmdstat_lpop:calls=9,usec=9 run_id:restarted", "", -1, false)]
    [InlineData(false, "cmdstat_lpop:calls=9,usec=9 total_commands_processed:0", "", -1, false)]
    [InlineData(false, "run_id:restarted", "", 0, true)]
    public void Only_what_the_servers_did_between_the_counts_explains_a_difference(
        bool isHeld, string onSource, string onTarget, long difference, bool passes)
    {
        var tracker = Tracker(isHeld);

        tracker.Add(Gone(onSource), Owner(Keys + difference, onTarget), 100);

        Assert.Equal((true, passes), (tracker.HasEnded, KeyBalance.Of(tracker.Report, tracker.Report.Target!).Passed));
    }

    [Theory]
    [InlineData(false, "", true)]
    [InlineData(true, "", false)]
    [InlineData(true, "+eval", true)]
    public void The_targets_writes_to_other_slots_explain_nothing(bool areSlotsIdle, string other, bool passes)
    {
        var tracker = Tracker(isHeld: true);
        var activity = KeyActivity.Of(Info($"cmdstat_lpop:calls=99,usec=99 {other}"));
        var sample = new KeyCount(Keys - 16, activity) { AreSlotsIdle = areSlotsIdle };

        Assert.Equal(passes, KeyBalance.Of(tracker.Report, sample).Passed);
    }

    [Fact]
    public void The_source_is_counted_again_until_the_handover()
    {
        const string Deleted = "cmdstat_lpop:calls=900,usec=900";
        var tracker = Tracker(isHeld: false);

        tracker.Add(Copying(Deleted) with { Sample = new(Keys - 5, KeyActivity.Of(Info(Deleted))) }, Importing(), 50);
        tracker.Add(Gone(Deleted), Owner(Keys - 21), 60);

        Assert.Equal(new(Keys - 5, Keys - 21, 0), KeyBalance.Of(tracker.Report, tracker.Report.Target!));
    }

    [Theory]
    [InlineData(true, "+exec +eval", 1000, null)]
    [InlineData(true, "+JSON.GET", 100, null)]
    [InlineData(true, "", 1001, "for over 1.0 s")]
    [InlineData(true, "+set", 100, "Another client may have unpaused it")]
    [InlineData(true, "role:slave", 100, "failed over")]
    [InlineData(false, "+set +exec", 99_000, null)]
    [InlineData(false, "+exec +eval", 100, "The source now runs transactions and scripts")]
    [InlineData(false, "+msetex", 100, "The source now runs MSETEX")]
    public void A_job_that_could_lose_writes_is_cancelled(bool isHeld, string onSource, double elapsedMs, string? expected)
    {
        var tracker = Tracker(isHeld);

        var action = tracker.Add(Copying(onSource), Importing(), elapsedMs);

        Assert.Equal((expected is null ? JobAction.None : JobAction.Cancel, false), (action, tracker.HasEnded));
        Assert.Contains(expected ?? "goes on", tracker.Stop?.Reason ?? "goes on", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("8.8.0", 0, true, true)]
    [InlineData("8.8.0", 1, true, true)]
    [InlineData("8.12.0", 0, false, true)]
    [InlineData("8.12.0", 1, false, false)]
    public void A_rejected_command_fails_a_job_unless_the_server_began_again(string version, int retries, bool cancels, bool fails)
    {
        var info = EngineDefectTests.Info($"redis_version:{version} run_id:1 total_commands_processed:9 unexpected_error_replies:16");
        var topology = MoveCheckTests.Poll("", "", Setup, "", Running with { Retries = retries });
        var target = new RedisShard(new ShardId(2), topology.Servers[1] with { Now = topology.Servers[1].Now! with { Info = info } }, []);

        var objection = HandoverRules.NothingRejected(new(null!, Job(isHeld: true), null, target, new(0, null), false)).Single();

        Assert.Equal((cancels, fails), (JobGuard.WhyStop(Job(isHeld: true), null, null, info) is not null, objection is not null));
    }

    [Fact]
    public void The_hold_lasts_until_a_source_that_cancelled_too_late_has_given_up_the_slots()
    {
        var tracker = Tracker(isHeld: true);
        tracker.Add(Copying(), Importing(), 1100);

        tracker.Add(Copying() with { Live = [] }, Importing(), 1110);
        tracker.Add(Copying() with { Live = [] }, Owner(Keys), 1120);
        Assert.False(tracker.HasEnded);
        tracker.Add(Gone(), Owner(Keys), 1130);

        Assert.True(tracker is { HasEnded: true, IsInDoubt: false, Report.WasHeldThroughout: true });
    }

    [Theory]
    [InlineData(900, false, false)]
    [InlineData(1100, true, false)]
    [InlineData(15_100, true, true)]
    public void A_source_that_has_not_heard_of_the_handover_is_held_until_its_node_timeout(double sinceMs, bool holds, bool hasEnded)
    {
        var tracker = Tracker(isHeld: false);
        tracker.Add(Copying(), Owner(Keys), 7000);

        var action = tracker.Add(Copying(), Owner(Keys), 7000 + sinceMs);

        Assert.Equal((holds, hasEnded, hasEnded), (action == JobAction.Hold, tracker.HasEnded, tracker.IsInDoubt));
    }

    [Fact]
    public void A_hold_is_not_ended_while_its_job_may_still_hand_over()
    {
        var tracker = Tracker(isHeld: true);

        Assert.Equal(JobAction.Cancel, tracker.Add(from: null, Importing(), 100));
        Assert.True(tracker is { HasEnded: true, IsInDoubt: true });
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(4000L, false)]
    [InlineData(5000L, true)]
    public void A_handover_that_is_seen_after_the_hold_is_judged_by_the_servers_record(long? durationMs, bool objects)
    {
        var tracker = Tracker(isHeld: true);
        tracker.Add(Gone("+set +exec +eval"), Owner(Keys), 5000);
        var topology = MoveCheckTests.Poll("", "", Setup, "", Running with { IsLive = false, State = "success", MostMs = durationMs });
        var view = ClusterView.Of(topology, new ClusterRecord(""), SlotLayout.Even(64), default).View;
        var job = Job(isHeld: true) with { Report = tracker.Report };

        var objections = HandoverRules.WritesProtected(new(view, job, view.Shards[0], view.Shards[1], new(0, null), false));

        Assert.Equal(objects, objections.Any());
    }

    [Fact]
    public void A_job_that_the_last_release_stored_opens_and_tolerates_no_loss()
    {
        const string Stored = """
            {"slots":"0","source":"a","target":"b","replicas":[],"sentUnixMs":1,"keys":30000,"bytes":9,
             "sourceBefore":{"runId":"1","expired":3,"evicted":4},"targetBefore":{"runId":"1","expired":0,"evicted":0},
             "expected":{"server":"a","keys":30000,"forkMs":2,"deleteMs":45,"nodeTimeoutMs":15000}}
            """;

        var job = JsonSerializer.Deserialize<SlotJob>(Stored, JsonSerializerOptions.Web)!;

        Assert.Equal((new KeyActivity("1", 3, 4), 45, null), (job.SourceBefore, job.Expected!.LongestMs, job.Hold));
        Assert.Null(job.SourceBefore!.Until(KeyActivity.Of(Info(""))));
    }

    [Fact]
    public void A_job_whose_handover_was_not_seen_says_that_it_was_verified_late()
    {
        var unseen = Job(isHeld: false) with { Verification = new(751, 912, 161) };
        var seen = unseen with { Report = new JobReport { Target = new KeyCount(912, null) } };

        Assert.StartsWith("Verified late", HandoverRules.Describe(unseen), StringComparison.Ordinal);
        Assert.StartsWith("Verified at the handover", HandoverRules.Describe(seen), StringComparison.Ordinal);
    }

    private static ServerInfo Info(string fields) =>
        EngineDefectTests.Info($"valkey_version:9.1.0 role:master run_id:1 total_commands_processed:5 +get {fields}");

    private static SlotJob Job(bool isHeld) => new(MigrationDialect.Export, Running.Slots, "a", "b", [], 0, Keys, 0)
    {
        Hold = isHeld ? new WriteHold("runs transactions and scripts", 1000) : null,
        TargetBefore = KeyActivity.Of(Info("")),
    };

    private static JobTracker Tracker(bool isHeld) => new(Job(isHeld), Setup, new KeyCount(Keys, KeyActivity.Of(Info(""))));

    private static JobReading Copying(string fields = "") => new(Info(fields), OwnsSlots: true) { Live = [Running] };

    private static JobReading Importing() => new(Info(""), OwnsSlots: false) { Live = [Running] };

    private static JobReading Gone(string fields = "") => new(Info(fields), OwnsSlots: false);

    private static JobReading Owner(long keys, string fields = "") =>
        new(Info(fields), OwnsSlots: true) { Sample = new KeyCount(keys, KeyActivity.Of(Info(fields))) };
}
