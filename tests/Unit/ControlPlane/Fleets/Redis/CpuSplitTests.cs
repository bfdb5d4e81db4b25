using System.Collections.Immutable;
using MathNet.Numerics.Distributions;
using ShardConsole.ControlPlane.Fleets.Accounts.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class CpuSplitTests
{
    private static readonly ImmutableArray<NodeEntry> Self =
        [.. NodeEntry.ParseAll($"{new string('a', 40)} 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-16383")];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Tenants_that_pipeline_are_told_from_those_that_do_not(int seed)
    {
        var random = new Random(seed);
        var tenants = Enumerable.Range(0, 12).Select(_ =>
            (Rate: 200 + (4000 * random.NextDouble()), Depth: random.GetItems([1, 4, 8, 16], 1)[0], Size: random.Next(23, 90))).ToList();
        var (fit, error) = (new RoundTripFit(), 0.0);
        for (var poll = 0; poll < 30; poll++)
        {
            var trips = tenants.ConvertAll(t => (long)Poisson.Sample(random, 5 * t.Rate / t.Depth));
            var calls = tenants.Select((t, i) => trips[i] * t.Depth).ToList();
            var truth = calls.Select((count, i) => (28.0 * trips[i]) + (2.3 * count)).ToList();
            var slots = calls.Select((count, i) => new SlotCounters(i, 1, count / 2, count * tenants[i].Size, count * 108)).ToList();

            var split =
                Split(truth.Sum(), trips.Sum() + random.Next(-10, 10), slots, $"get:calls={calls.Sum()},usec={calls.Sum() / 2}", fit);

            Assert.Equal(poll < 5, fit.IsLearning);
            error = split.Slots.Select((micros, i) => Math.Abs(micros - truth[i]) / truth.Sum()).Max();
        }

        Assert.InRange(error, 0, 0.05);
    }

    [Fact]
    public void The_pipelining_tenant_is_found_although_its_counters_are_read_at_varying_times_before_INFO()
    {
        var (random, fit, start) = (new Random(4), new RoundTripFit(), DateTimeOffset.UnixEpoch);
        (int Depth, double Rate)[] tenants = [(16, 456), (1, 2300)];
        var trips = Array.ConvertAll(tenants, tenant =>
        {
            long sum = 0;
            return Enumerable.Range(0, 70_000).Select(_ => sum += Poisson.Sample(random, tenant.Rate / 1000)).ToArray();
        });
        NodeSnapshot Poll(int ms)
        {
            var (early, reads) = (ms - random.Next(20, 250), trips[0][ms] + trips[1][ms]);
            var calls = (16 * trips[0][ms]) + trips[1][ms];
            var info = Info($"used_cpu_user:{ms / 1000}e-1 used_cpu_sys:0 total_reads_processed:{reads} total_commands_processed:{calls}");
            return new(new("a", 1), start.AddMilliseconds(ms), info, true, Self, new(MigrationDialect.Export, SlotStats.Enabled))
            {
                Counters = [.. tenants.Select((tenant, i) => tenant.Depth * trips[i][early]).Select((count, i) =>
                    new SlotCounters(i, 1, count / 2, count * 32, count * 108) { ReadAt = start.AddMilliseconds(early) })],
            };
        }

        var polls = Enumerable.Range(1, 12).Select(poll => Poll(5000 * poll)).ToList();
        var splits = polls.Zip(polls.Skip(1), (old, now) => Split(old.Info, now.Info, SlotDeltas.Between(old, now), fit)).ToList();

        // Its 456 round trips and 7,300 requests weigh a quarter of the whole.
        Assert.InRange(splits[^1].Slots[0] / splits[^1].Slots.Sum(), 0.2, 0.36);
    }

    [Theory]
    [InlineData(1, 0.15)]
    [InlineData(2, -0.3)]
    [InlineData(3, 0.6)]
    public void The_ranges_of_steady_slots_contain_their_true_reads_after_one_mistimed_reading(int seed, double shift)
    {
        var (random, fit) = (new Random(seed), new RoundTripFit());
        Work Slot(int slot, double calls) => new((slot, null), 0, calls, 0, calls + random.Next(-20, 20));

        double[] reads = [];
        for (var poll = 0; poll < 20; poll++)
        {
            var factor = poll switch { 7 => 1 + shift, 8 => 1 - shift, _ => 1 };
            reads = fit.Divide(1500 + 8000 + random.Next(-10, 10), [Slot(1, 24_000), Slot(2, 8000 * factor)], learns: true);
        }

        // The true reads are 1,500 and 8,000, on the edge of what is possible, so the totals' noise needs a margin.
        Assert.InRange(1600, reads[0] - fit.Doubts[0].Fewer, reads[0] + fit.Doubts[0].More);
        Assert.InRange(7900, reads[1] - fit.Doubts[1].Fewer, reads[1] + fit.Doubts[1].More);
    }

    [Fact]
    public void A_slot_that_varies_with_the_others_gets_no_more_reads_than_its_bytes_allow()
    {
        var (random, fit) = (new Random(1), new RoundTripFit());
        for (var poll = 0; poll < 30; poll++)
        {
            var calls = random.Next(1000, 3000);
            Work[] work = [new((1, null), 0, calls, 0, calls) { MostReads = calls }, new((2, null), 0, calls, 0, random.Next(1000, 3000))];

            Assert.Equal(calls, fit.Divide(2 * calls, work, learns: true)[0], poll < 10 ? calls : 1.0);
        }
    }

    [Fact]
    public void Reads_that_no_slot_explains_leave_equal_tenants_equal()
    {
        var (random, fit, worst) = (new Random(1), new RoundTripFit(), 0.0);
        for (var poll = 0; poll < 100; poll++)
        {
            var calls = Enumerable.Range(0, 6).Select(_ => (long)Poisson.Sample(random, 5000)).ToList();
            var slots = calls.Select((count, i) => new SlotCounters(i, 1, count, count * 32, count * 108)).ToList();

            var split = Split(600_000, (long)(calls.Sum() * (0.4 + (0.3 * random.NextDouble()))), slots, "get:calls=30000,usec=30000", fit);

            worst = Math.Max(worst, split.Slots.Max(micros => Math.Abs((micros / 600_000) - (1 / 6.0))));
        }

        Assert.InRange(worst, 0, 0.08);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_command_without_a_key_is_charged_to_no_slot(bool hasStatistics)
    {
        var split = Split(
            480_000, 1700 + 5000, hasStatistics ? [new(1, 1, 8000, 5000 * 32, 5000 * 108)] : null,
            "get:calls=5000,usec=8000 cluster|nodes:calls=1700,usec=270000");

        Assert.InRange(split.Keyless["cluster|nodes"] / 480_000, 0.6, 0.72);
        Assert.Equal(480_000, split.Slots.Sum() + split.Keyless.Values.Sum(), 1.0);
    }

    [Fact]
    public void Our_own_counting_of_keys_takes_no_round_trips_from_the_slots() => Assert.InRange(
        Split(100_000, 2030, null, "get:calls=2000,usec=3000 cluster|countkeysinslot:calls=5461,usec=1500").Slots[0], 80_000, 100_000);

    [Fact]
    public void The_CPU_outside_commands_goes_mostly_to_the_slot_with_many_requests()
    {
        // Each takes half a second: 60,000 GETs with 6 % of it inside the command, and 8,000 LRANGEs with 78 %.
        SlotCounters[] slots = [new(1, 1, 30_000, 60_000 * 35, 60_000 * 100), new(2, 1, 390_000, 8000 * 50, 8000 * 5000)];

        Assert.InRange(Split(1e6, 68_000, slots, "get:calls=60000,usec=30000 lrange:calls=8000,usec=390000").Slots[0], 420_000, 580_000);
    }

    [Fact]
    public void Swollen_command_time_is_scaled_down_to_the_servers_CPU() => Assert.Equal(
        [75.0, 25.0],
        Split(100, 2, [new(1, 1, 3000, 35, 5), new(2, 1, 1000, 35, 5)], "get:calls=2,usec=4000").Slots.Select(m => Math.Round(m)));

    [Fact]
    public void A_stall_during_our_own_poll_takes_no_CPU_from_the_slots()
    {
        var after = Info("used_cpu_user:0.3 used_cpu_sys:0 eventloop_duration_sum:900000 total_commands_processed:9022 "
            + "cmdstat_get:calls=9000,usec=9000 cmdstat_cluster|slot-stats:calls=22,usec=180000");

        var split = Split(Info("used_cpu_user:0 used_cpu_sys:0"), after, [new(1, 1, 9000, 9000 * 32, 9000 * 108)], new RoundTripFit());

        Assert.InRange(split.Slots[0], 290_000, 300_000);
    }

    [Fact]
    public void A_script_that_counts_only_bytes_out_gets_its_CPU() =>
        Assert.Equal(90_000, Split(90_000, 5000, [new(1, 1, 0, 0, 40_000), new(2, 1, 0, 0, 0)], "eval:calls=5000,usec=0").Slots[0], 1.0);

    [Fact]
    public void An_idle_servers_CPU_is_not_charged_to_a_single_request() =>
        Assert.InRange(Split(20_000, 1, [new(1, 1, 1, 35, 5)], "get:calls=1,usec=1").Slots[0], 1, 300);

    [Fact]
    public void Without_statistics_slow_commands_are_the_slots_load_and_are_named()
    {
        var split = Split(140_000, 100, null, "lpos:calls=100,usec=130000");

        Assert.Equal((140_000, 130_000), (Math.Round(split.Slots[0]), split.Slow["lpos"]));
    }

    [Fact]
    public void Another_tools_migration_is_no_lasting_load()
    {
        var split =
            Split(500_000, 3000, null, "get:calls=1000,usec=1000 cluster|setslot:calls=900,usec=250000 cluster|nodes:calls=900,usec=99000");

        Assert.Equal(0, CpuAccount.After(null, split.Interval, [], 1000, 1).LastingKeyless);
        Assert.InRange(split.Slots[0], 0, 70_000);
    }

    [Theory]
    [InlineData("io_threads_active:1", true, 7.0)]
    [InlineData("io_threads_active:0", false, 7.0)]
    [InlineData("io_threads_active:1 used_active_time_io_thread_1:1 used_active_time_main_thread:2", false, 2.0)]
    public void A_main_thread_that_spins_is_known_as_such(string fields, bool spins, double seconds)
    {
        var info = Info($"valkey_version:9.0.1 used_cpu_user_main_thread:4 used_cpu_sys_main_thread:3 {fields}");

        Assert.Equal((spins, seconds), (info.Spins, info.CpuSeconds));
    }

    [Theory]
    [InlineData("")]
    [InlineData("used_cpu_user:NaN used_cpu_sys:1")]
    public void A_missing_CPU_time_is_unknown(string fields) => Assert.Null(Info(fields).CpuSeconds);

    private static CpuSplit Split(ServerInfo before, ServerInfo after, IReadOnlyList<SlotCounters>? slots, RoundTripFit fit)
    {
        var work = new CpuWork(before, after, 5, slots, fit, isExact: true);
        return CpuSplit.Of(work, new RequestPrice().Settle(work, [], default));
    }

    private static ServerInfo Info(string fields) => new(fields.Replace(' ', '\n'));

    private static CpuSplit Split(double micros, long reads, IReadOnlyList<SlotCounters>? slots, string commands, RoundTripFit? fit = null)
    {
        var lines = string.Join(' ', commands.Split(' ').Select(line => $"cmdstat_{line}"));
        var calls = Info(lines).CallsSince(Info("")).Sum(command => command.Calls);
        var after = Info(FormattableString.Invariant(
            $"used_cpu_user:{micros / 1e6} used_cpu_sys:0 total_reads_processed:{reads} total_commands_processed:{calls} {lines}"));
        return Split(Info("used_cpu_user:0 used_cpu_sys:0"), after, slots, fit ?? new RoundTripFit());
    }
}
