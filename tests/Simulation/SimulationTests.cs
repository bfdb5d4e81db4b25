using ShardConsole.Shared.Plans;

namespace ShardConsole.Simulation;

public sealed class SimulationTests
{
    private const int FreshSeeds = 28;
    private const int MostSeeds = 800;

    /// <summary>Seeds whose runs are always made.</summary>
    public static TheoryData<int> FixedSeeds => [.. Enumerable.Range(1, 12)];

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(FixedSeeds))]
    public void Nothing_is_lost_and_everything_ends_under_loss_delay_partitions_and_crashes(int seed)
    {
        var summary = Seeds.Run(new SimOptions(seed));

        Assert.True(summary.Begun > 5 && summary.Answered > 500, $"Seed {seed} did too little to mean anything: {summary}");
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_sample_of_seeds_holds_too_and_meets_every_way_that_a_migration_can_go()
    {
        var (activated, aborted, restarts, rolledBack) = (0, 0, 0, 0);
        foreach (var seed in Seeds.Sample(8))
        {
            var summary = Seeds.Run(new SimOptions(seed));
            TestContext.Current.TestOutputHelper?.WriteLine($"{seed}: {summary}");
            (activated, aborted, restarts) = (activated + summary.Activated, aborted + summary.Aborted, restarts + summary.Restarts);
            rolledBack += summary.RolledBack;
        }

        Assert.True(activated > 8 && aborted > 2 && restarts > 2 && rolledBack > 0, $"{activated} activated, {aborted} aborted, {restarts} streams restarted, {rolledBack} rolled back.");
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_move_whose_cut_over_takes_too_long_is_tried_again_and_succeeds() =>
        Assert.Contains(Seeds.Sample(MostSeeds), seed => Seeds.Run(SimOptions.Of("migration", seed)!).Retried > 0);

    [Theory]
    [InlineData("chaos", 3)]
    [InlineData("disk", 3)]
    [InlineData("stall", 3, Traits = ["Tier", "Slow"])]
    [InlineData("stall", 5, Traits = ["Tier", "Slow"])]
    [InlineData("network", 3, Traits = ["Tier", "Slow"])]
    [InlineData("clock", 5, Traits = ["Tier", "Slow"])]
    [InlineData("migration", 3)]
    [InlineData("replicas", 3)]
    [InlineData("churn", 3, Traits = ["Tier", "Slow"])]
    [InlineData("wipe", 3, Traits = ["Tier", "Slow"])]
    [InlineData("wipe", 5, Traits = ["Tier", "Slow"])]
    [InlineData("connections", 3, Traits = ["Tier", "Slow"])]
    [InlineData("joins", 3)]
    [InlineData("store", 3, Traits = ["Tier", "Slow"])]
    public void Every_profile_of_faults_is_survived(string profile, int nodes)
    {
        foreach (var seed in Seeds.Sample(2))
        {
            Seeds.Run(SimOptions.Of(profile, seed)! with { Nodes = nodes, DisturbedMs = 5000 });
        }
    }

    /// <summary>Every run that has ever failed, and what it showed.</summary>
    /// <param name="profile">Profile of faults.</param>
    /// <param name="seed">Its seed.</param>
    /// <param name="steps">Virtual milliseconds of disturbance.</param>
    /// <param name="nodes">Nodes of the cluster.</param>
    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData("network", 6, 8000)] // A segment that no client had ever written stayed in Shadowing: its stream stood at index 0, which meant "nowhere".
    [InlineData("clock", 6, 6000)] // The cursor of a retained segment counted the buckets of the replica's own table: other replicas had another.
    [InlineData("replicas", 4, 6000)] // A replica that was deleted and opened again voted with an empty log for a former peer of the old configuration: two leaders.
    [InlineData("moves", 1155, 4000)] // A checkpoint that was made during replay was named as of an index before the one at which the segment stood: entries were taken twice.
    [InlineData("clock", 1270, 4000)] // The same, under clocks that differ.
    [InlineData("replicas", 150, 6000)] // The same, where replicas come and go; so are the next four.
    [InlineData("replicas", 478, 6000)]
    [InlineData("replicas", 487, 6000)]
    [InlineData("replicas", 586, 6000)]
    [InlineData("replicas", 658, 6000)]
    [InlineData("replicas", 6, 6000)] // A leader won late, after a later one had committed entries of an older term that it lacks: that is right, the check was not.
    [InlineData("wipe", 1233, 4000)] // A heartbeat to the deleted copy reached the new one, which had forgotten its term, and told it that entries were committed which it lacks.
    [InlineData("wipe", 147, 4000)] // The same in the term of the leader that had removed the node and added it again.
    [InlineData("wipe", 51, 4000)]
    [InlineData("clock", 269, 4000)] // The last bucket and the marker behind it were lost; the effects that followed fitted without them, and nobody saw that they were missing.
    [InlineData("moves", 225, 4000)] // The same where only the marker was lost; so are the next three.
    [InlineData("moves", 358, 4000)]
    [InlineData("wipe", 189, 4000)]
    [InlineData("wipe", 5121, 4000)]
    [InlineData("wipe", 147, 4000, 5)] // A change was cancelled after its group had reported the replicas of before; nobody wrote to the group, so its next report was as of the same index and was refused.
    [InlineData("replicas", 341, 4000, 5)] // The same.
    [InlineData("replicas", 3_100_079, 4000)] // A candidate was elected after it had applied the configuration that removed it: it led on, and could propose nothing.
    [InlineData("churn", 3_100_108, 4000)] // A leader that had proposed a change learned that it was cancelled and reported the replicas of before; then the change was applied.
    [InlineData("churn", 920_051, 8000)] // An order to open came after everything was at rest: the end looked before its copy had asked whether it may stay.
    [InlineData("joins", 27_579_051, 8000)] // A removed learner on a node outside the meta group never asked whether it may stay.
    public void A_run_that_once_failed_holds(string profile, int seed, int steps, int nodes = 3) => Seeds.Run(SimOptions.Of(profile, seed)! with { DisturbedMs = steps, Nodes = nodes });

    /// <summary>Other seeds in every run; SIM_SEED repeats one that failed, SIM_COUNT runs more.</summary>
    [Fact]
    [Trait("Tier", "Slow")]
    public void Fresh_seeds_of_all_profiles_hold()
    {
        var first = int.TryParse(Environment.GetEnvironmentVariable("SIM_SEED"), out var given) ? given : System.Security.Cryptography.RandomNumberGenerator.GetInt32(1, 1_000_000_000);
        var count = int.TryParse(Environment.GetEnvironmentVariable("SIM_COUNT"), out var wanted) ? wanted : FreshSeeds;
        TestContext.Current.TestOutputHelper?.WriteLine($"SIM_SEED={first} SIM_COUNT={count}");
        var failed = new System.Collections.Concurrent.ConcurrentBag<Verdict>();
        Parallel.For(0, count, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount }, i =>
        {
            var profile = SimOptions.Profiles[i % SimOptions.Profiles.Length];
            var verdict = Verdict.Of(SimOptions.Of(profile, first + i)! with { Nodes = i % 3 == 0 ? 5 : 3, DisturbedMs = 4000 });
            if (verdict.Failure is not null)
            {
                failed.Add(verdict);
            }
        });

        Assert.True(failed.IsEmpty, $"SIM_SEED={first}: {string.Join('\n', failed.Select(f => $"{f.Options.Command}: {f}"))}");
    }

    /// <summary>The table of what is tested by whom: each control of an operator in each phase, each fault of each role in each phase. What is missing in it has met nobody.</summary>
    [Fact]
    [Trait("Tier", "Soak")]
    public void Every_control_and_every_fault_of_every_role_meets_migrations_in_every_phase()
    {
        MigrationPhase[] lasting =
        [
            MigrationPhase.Preparing, MigrationPhase.Shadowing, MigrationPhase.Verifying, MigrationPhase.CuttingOver, MigrationPhase.Retaining, MigrationPhase.Cleaning,
            MigrationPhase.Aborting, MigrationPhase.RollingBack,
        ];
        var controls = new[] { "pause", "resume", "cancel", "rollback", "finish" }.SelectMany(c => lasting.Select(p => $"{c} in {p}"));
        var faults = new[] { "killed", "stopped", "disk full" }.SelectMany(f => new[] { "source", "target", "meta", "all" }.Select(r => $"{r} {f}"))
            .Append("source and target cut").SelectMany(f => lasting.Select(p => $"{f} in {p}"));
        var missing = controls.Concat(faults).ToHashSet();
        var met = new HashSet<Cell>();
        foreach (var seed in Seeds.Sample(MostSeeds).TakeWhile(_ => missing.Count > 0))
        {
            Seeds.Run(SimOptions.Of("migration", seed)! with { DisturbedMs = 6000, Met = met });
            missing.ExceptWith(met.Select(c => $"{c.Role} {c.What} in {c.Phase}".Trim()));
        }

        Assert.True(missing.Count == 0, $"Met nobody in {MostSeeds} runs: {string.Join(", ", missing)}");
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void Replicas_come_and_go_and_nothing_is_lost()
    {
        var replaced = 0;
        foreach (var seed in Seeds.Sample(4))
        {
            var summary = Seeds.Run(SimOptions.Of("replicas", seed)! with { Nodes = 5, DisturbedMs = 6000 });
            TestContext.Current.TestOutputHelper?.WriteLine($"{seed}: {summary}");
            replaced += summary.Replaced;
        }

        Assert.True(replaced > 4, $"Only {replaced} changes of replicas were carried out.");
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void Nodes_come_with_shards_and_go_with_them_and_nothing_is_lost()
    {
        var (born, removed, killed, waited) = (0, 0, 0, 0);
        foreach (var seed in Seeds.Sample(4))
        {
            var summary = Seeds.Run(SimOptions.Of("joins", seed)! with { DisturbedMs = 8000 });
            TestContext.Current.TestOutputHelper?.WriteLine($"{seed}: {summary}");
            (born, removed, killed, waited) = (born + summary.Born, removed + summary.Removed, killed + summary.KilledNewborn, waited + summary.WaitedForLevel);
        }

        Assert.True(born > 3 && removed > 0, $"{born} shards were born, {removed} removed.");
        Assert.True(killed > 1, $"Only {killed} shards lost their only voter between birth and widening.");
        Assert.True(waited > 0, "No command waited for a member that could not read it yet.");
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void Copies_that_are_changed_behind_their_log_are_found_and_repaired_while_clients_write()
    {
        var repaired = 0;
        foreach (var seed in Seeds.Sample(16))
        {
            var summary = Seeds.Run(SimOptions.Of("integrity", seed)! with { DisturbedMs = 6000, Loss = 0.01 });
            TestContext.Current.TestOutputHelper?.WriteLine($"{seed}: {summary}");
            repaired += summary.Repaired;
        }

        Assert.True(repaired > 6, $"Only {repaired} comparisons repaired something.");
    }

    [Fact]
    public void The_hash_of_the_event_log_follows_from_the_seed()
    {
        var options = SimOptions.Of("chaos", 3)! with { DisturbedMs = 3000 };

        var first = Verdict.Of(options);

        Assert.Null(first.Failure);
        Assert.Equal(first, Verdict.Of(options));
        Assert.NotEqual(first.Hash, Verdict.Of(options with { Seed = 4 }).Hash);
    }

    [Fact]
    public void Without_disturbance_migrations_are_activated_and_clients_served()
    {
        var summary = Seeds.Run(new SimOptions(7) { Loss = 0, Duplicate = 0, Crashes = false, Partitions = false });

        Assert.True(summary.Activated >= 8, $"{summary}");
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void One_seed_is_one_run() => Assert.Equal(Seeds.Run(new SimOptions(3)), Seeds.Run(new SimOptions(3)));
}
