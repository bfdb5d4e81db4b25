using System.Collections.Immutable;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using JobPace = ShardConsole.ControlPlane.Core.Planning.JobPace;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

/// <summary>Jobs from a source of 2.5 GB in 512 segments.</summary>
public sealed class JobStallTests
{
    private const string Source = "used_memory:2500000000 used_memory_dataset:2300000000";

    private const string Held = $"{Source} cmdstat_exec:calls=1,usec=1 cmdstat_evalsha:calls=1,usec=1";

    private static readonly MovePolicy Policy = new(true, false, "default", TimeSpan.FromMinutes(1));

    private readonly Dictionary<ulong, MoveSize> sizes = [];
    private NodeSetup setup = new(MigrationDialect.Export, SlotStats.Enabled) { IoThreads = 1, NodeTimeoutMs = 15_000, FreesLazily = true };
    private (string Source, string Target) info = (Source, "");
    private long segmentBytes = 4_400_000;
    private long sampledBytes = 2_250_000_000;
    private double acceptedMs;
    private ClusterView view = null!;
    private Ledger ledger = null!;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Jobs_are_sized_and_spaced_by_their_stall(int seed)
    {
        var random = new Random(seed);
        segmentBytes = 1000;
        Queue([.. Enumerable.Range(0, 60).Select(_ => (long)Math.Pow(10, 2 + (3.3 * random.NextDouble())))]);

        var jobs = new List<SlotJob>();
        for (var tick = 0; tick < 1000 && ledger.Open.Any(); tick++)
        {
            jobs.AddRange(Run().Start);
            ledger = ledger.With(ledger.Jobs.SelectMany(job => job).Select(move => move.Enter(MigrationPhase.Done, 0, "")));
            view = view with { At = view.At.AddMilliseconds(200) };
        }

        Assert.Equal(60 * 16, jobs.Sum(job => job.Slots.Count));
        Assert.InRange(jobs.Count, 2, 30);
        Assert.All(jobs.Where(job => job.Slots.Count > 16), job => Assert.InRange(job.Keys, 0, 80_000));
        Assert.All(jobs.Zip(jobs.Skip(1)), pair => Assert.True(pair.Second.SentUnixMs - pair.First.SentUnixMs > 0.015 * pair.First.Keys));
    }

    [Theory]
    [InlineData(660_000, 15_000, 0, "Copying")]
    [InlineData(670_000, 15_000, 0, "longer than approved")]
    [InlineData(2_400_000, 15_000, 3700, "Copying")]
    [InlineData(2_400_000, 15_000, 3500, "longer than approved")]
    [InlineData(2_600_000, 15_000, 9000, "Raise it to at least 16000")]
    [InlineData(900_000, null, 9000, "cluster-node-timeout of 5.0 s")]
    [InlineData(200_000, 1000, 0, "300 ms to delete 200,000 keys")]
    public void A_long_stall_needs_consent_and_stays_far_from_the_node_timeout(long keys, int? timeoutMs, double accepted, string expected)
    {
        (setup, acceptedMs) = (setup with { NodeTimeoutMs = timeoutMs }, accepted);
        Queue(keys, 10);

        Assert.Single(Run().Start);

        Assert.Contains(expected, ledger.Moves[1].Log[^1].Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, true, "", 1, 30)]
    [InlineData(false, true, "latest_fork_usec:90000", 1, 90)]
    [InlineData(false, true, "latest_fork_usec:9000000", 1, 300)]
    [InlineData(false, false, "", 1, 600)]
    [InlineData(true, false, "", 4_000_000, 30)]
    public void The_stall_follows_the_engine_the_fork_and_big_values(bool isRedis, bool isLazy, string fork, long keys, double expectedMs)
    {
        setup = setup with { Dialect = isRedis ? MigrationDialect.Import : MigrationDialect.Export, FreesLazily = isLazy };
        (info.Source, segmentBytes) = ($"{Source} {fork}", 200_000_000);
        Queue(keys);

        Assert.Equal(expectedMs, Assert.Single(Run().Start).Expected!.LongestMs, 0.1);
    }

    [Theory]
    [InlineData(4200, 4_400_000, "", false)]
    [InlineData(3300, 4_400_000, "", true)]
    [InlineData(4200, 2_000_000, "", true)]
    [InlineData(4200, 4_400_000, "used_memory_dataset:0", true)]
    public void Keys_are_weighed_only_if_what_the_samples_miss_may_not_fit(long limitMb, long estimate, string other, bool weighs)
    {
        (info, segmentBytes) = (($"{Source} {other}", $"{Source} maxmemory:{limitMb}000000"), estimate);
        Queue(300_000);
        sizes.Clear();

        Assert.Equal(weighs, Assert.Single(Run().Measure).Weigh);
    }

    [Theory]
    [InlineData(1900, 0, false, null)]
    [InlineData(2100, 0, false, "did not answer for 2.1 s")]
    [InlineData(2100, 400, false, null)]
    [InlineData(100, 0, true, "took over as primary")]
    public void Harm_at_a_handover_halts_the_moves_once(double silenceMs, double usualMs, bool hasFailedOver, string? expected)
    {
        Queue(80_000);
        var job = Run().Start[0] with { HandedOverUnixMs = view.At.ToUnixTimeMilliseconds(), UsualRoundTripMs = usualMs };
        var move = ledger.Moves[1] with { Job = hasFailedOver ? job with { Source = "former" } : job };

        var halted = StallRules.Review(ledger, [move], view, (_, _) => silenceMs);
        var resumed = StallRules.Review(ledger, [halted.Moves[1]], view, (_, _) => null);

        Assert.Contains(expected ?? "no halt", halted.Record.Halt?.Reason ?? "no halt", StringComparison.Ordinal);
        Assert.Equal((null, silenceMs), (resumed.Record.Halt, resumed.Moves[1].Job!.StallMs));
    }

    [Fact]
    public void Sizes_that_are_only_averages_spare_no_weighing()
    {
        (info.Target, sampledBytes) = ($"{Source} maxmemory:4200000000", 0);
        Queue(300_000);
        sizes.Clear();

        Assert.True(Assert.Single(Run().Measure).Weigh);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Held_jobs_are_sized_to_the_usual_stall(int seed)
    {
        var random = new Random(seed);
        (info.Source, segmentBytes) = (Held, random.Next(10_000, 4_000_000));
        Queue([.. Enumerable.Repeat((long)random.Next(1000, 10_000), 100)]);
        var segment = StallRates.Of(view.Shards[0].Primary, view, ledger.Record).For(sizes[1].Keys, segmentBytes);

        var job = Assert.Single(Run().Start);

        Assert.InRange(job.Expected!.LongestMs, Math.Max(segment.LongestMs, 170), 230);
        Assert.Equal(job.Expected.LongestMs + 1000, job.Hold!.DeadlineMs, 1.0);
        Assert.Equal(job.Expected.LongestMs, job.Expected.TotalMs);
    }

    [Theory]
    [InlineData(80_000_000, 0, "writes are held, because it runs transactions and scripts")]
    [InlineData(90_000_000, 0, "would hold its writes for about 1.0 s to move 10 keys, which is longer than approved")]
    [InlineData(900_000_000, 9500, "writes are held")]
    [InlineData(1_000_000_000, 99_000, "and the limit is 10 s")]
    public void A_long_hold_needs_consent_and_has_a_limit(long bytes, double accepted, string expected)
    {
        (info.Source, segmentBytes, acceptedMs) = (Held, bytes, accepted);
        Queue(10);

        Run();

        Assert.Contains(expected, ledger.Moves[1].Log[^1].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void After_a_job_has_outlasted_its_hold_the_next_is_weighed_and_smaller()
    {
        (info.Source, segmentBytes) = (Held, 1_000_000);
        Queue([.. Enumerable.Repeat(10L, 30)]);
        var first = Run().Start[0] with { Report = new() { OutlastedHold = true } };
        var failed = ledger.Jobs.Single().Select(move => move.Enter(MigrationPhase.Preparing, 0, "") with { Job = first });
        ledger = StallRules.Review(ledger, [.. failed], view, (_, _) => null);
        view = view with { At = view.At.AddMinutes(1) };

        Assert.True(Assert.Single(Run().Measure).Weigh);
        sizes.Keys.ToList().ForEach(id => sizes[id] = new MoveSize(10, segmentBytes));
        Assert.Equal((110, 50), (first.Keys, Assert.Single(Run().Start).Keys));
    }

    [Fact]
    public void A_slow_server_gets_smaller_jobs()
    {
        Queue([.. Enumerable.Repeat(9900L, 30)]);
        var first = Run().Start[0] with { HandedOverUnixMs = view.At.ToUnixTimeMilliseconds() };
        var done = ledger.Jobs.Single().Select(move => move.Enter(MigrationPhase.Done, 0, "") with { Job = first });

        ledger = StallRules.Review(ledger, [.. done], view, (_, _) => 120 + (4 * first.Expected!.DeleteMs));
        view = view with { At = view.At.AddMinutes(1) };

        Assert.Equal(first.Keys / 2, Run().Start[0].Keys);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void The_estimate_is_near_what_the_scheduler_takes_and_the_copy_rate_is_learned(int seed)
    {
        var random = new Random(seed);
        var (rate, keys) = (1e6 * Math.Pow(40, random.NextDouble()), random.Next(1000, 30_000));
        Queue([.. Enumerable.Repeat((long)keys, random.Next(100, 200))]);
        var (began, moves) = (view.At, ledger.Open.Select(m => new Move(m.Number, m.Segment, m.From, m.To, 0, segmentBytes, "")).ToList());
        for (; ledger.Open.Any(); view = view with { At = view.At.AddSeconds(0.5) })
        {
            if (Run().Start is [var job])
            {
                view = view with { At = view.At.AddSeconds(job.Bytes / rate) };
                job = job with { HandedOverUnixMs = view.At.ToUnixTimeMilliseconds() };
                var done = ledger.Jobs.Single().Select(move => move.Enter(MigrationPhase.Done, 0, "") with { Job = job });
                ledger = StallRules.Review(ledger, [.. done], view, (_, _) => null);
            }
        }

        var stall = StallRates.Of(view.Shards[0].Primary, view, ledger.Record).For(keys, segmentBytes);
        var rates = new MoveCosts(view, ledger.Record, LoadReadings.None).CopyRates();
        var estimate = JobPace.Seconds(moves, ledger.Record.Limits, moves.ToDictionary(move => move.Segment, _ => stall), rates);
        Assert.InRange(estimate / (view.At - began).TotalSeconds, 0.7, 1.4);
    }

    [Theory]
    [InlineData("", 100_000, 150)]
    [InlineData("cmdstat_hset:calls=9,usec=9", 100_000, 350)]
    [InlineData("cmdstat_hset:calls=9,usec=9", 100, 1)]
    public void Only_small_collections_are_freed_within_the_stall(string commands, long keys, double expectedMs)
    {
        info = ($"{Source} {commands}", "");
        Queue(keys);

        Assert.Equal(expectedMs, StallRates.Of(view.Shards[0].Primary, view, ledger.Record).For(keys, 200_000_000).DeleteMs, 0.1);
    }

    [Theory]
    [InlineData(40e6, 0, 70)]
    [InlineData(1e6, 0, 240)]
    [InlineData(40e6, 500, 570)]
    public void A_copy_is_cancelled_only_when_it_has_been_stuck_for_long_at_its_sources_rate(double rate, int copiesFor, int cancelledAt)
    {
        Queue(1000);
        var source = view.Shards[0].Primary;
        ledger = ledger with { Record = ledger.Record with { CopyRates = ledger.Record.CopyRates.Add(source.Id, rate) } };
        var job = Run().Start[0];
        var listed = MoveCheckTests.Poll(
            info.Source, info.Target, setup, "", new EngineJob("1", job.Slots, false, "", "", 0, 0) { IsLive = true });
        var (moves, second) = (ledger.Jobs.Single(), 0);
        while (moves[0].Job!.Stop is null && second < 1000)
        {
            second += 10;
            var poll = view with { Topology = listed, At = view.At.AddSeconds(second) };
            moves = [.. new JobFollower(moves, poll, Policy, null, new JobCounts(null, Math.Min(second, copiesFor))).Run().Moves];
        }

        Assert.Equal(cancelledAt, second);
    }

    [Theory]
    [InlineData(640, false, false)]
    [InlineData(660, false, true)]
    [InlineData(660, true, false)]
    public void Longer_round_trips_hold_the_next_job_unless_the_plan_is_their_remedy(double waitMs, bool isBusy, bool holds)
    {
        Queue(10);
        var before = new ClientFigures(100, 0.01, 0.01, 0.01) { MaxRoundTripMs = 50 };
        var trend = new ClientTrend(view.Shards[0].Primary, [before], before with { MaxRoundTripMs = waitMs }, isBusy, IsFull: false);

        var objections = ClientRules.Undisturbed(new(view.Topology, Policy, view.Shards[0], view.Shards[1]) { Clients = [trend] });

        Assert.Equal(holds, objections.Single() is not null);
    }

    [Theory]
    [InlineData(1, 5, 900, 1)]
    [InlineData(20, 90, 200, 1)]
    [InlineData(300, 100, 400, 1)]
    [InlineData(1, 100, 30_000, 4)]
    [InlineData(1, 100, -20, 1)]
    public void Noise_and_forks_teach_little(double forkMs, double deleteMs, double measuredMs, double factor) =>
        Assert.Equal(factor, StallRates.Learn(1, new("a", 1, forkMs, deleteMs, 15_000), measuredMs));

    private void Queue(params long[] keys)
    {
        var topology = MoveCheckTests.Poll(info.Source, info.Target, setup);
        (view, var record) = ClusterView.Of(topology, new ClusterRecord(""), SlotLayout.Even(1024), DateTimeOffset.UnixEpoch.AddDays(1));
        ledger = new Ledger(record, view.Layout, ImmutableSortedDictionary<ulong, SlotMove>.Empty);
        foreach (var (i, count) in keys.Index())
        {
            var move = new StartMigration("plan", i + 1, new SegmentId((ushort)i), view.Shards[0].Id, view.Shards[1].Id, "test", "");
            (ledger, var answer) = MoveRequests.Start(ledger, view, Policy, move with { AcceptedStallMs = acceptedMs }, 0);
            sizes[answer.Id] = new MoveSize(count, null);
        }
    }

    private Schedule Run()
    {
        var schedule = new JobScheduler(ledger, view, Policy, sizes, _ => segmentBytes)
        {
            WhyHeld = _ => null,
            SampledBytesOf = _ => sampledBytes,
        }.Run();
        ledger = schedule.Ledger;
        return schedule;
    }
}
