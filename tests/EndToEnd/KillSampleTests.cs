using System.Globalization;
using System.Security.Cryptography;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Soaks;
using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd;

/// <summary>
/// A seeded sample of (who is killed or stopped for a while, in which phase) over several migrations in a row on one cluster. In every second round a failpoint makes it the very entry
/// of the phase: most pass too quickly to be met from outside. Set SHARDCONSOLE_TEST_SEED to repeat one, SHARDCONSOLE_SOAK_ROUNDS for more.
/// </summary>
[Trait("Tier", "Slow")]
public sealed class KillSampleTests(ITestOutputHelper output)
{
    private const int Rounds = 2;

    private static readonly MigrationPhase[] Phases =
        [MigrationPhase.Preparing, MigrationPhase.Shadowing, MigrationPhase.Verifying, MigrationPhase.CuttingOver, MigrationPhase.Retaining, MigrationPhase.Cleaning];

    [Fact]
    public async Task Kills_in_any_phase_lose_nothing_and_every_migration_ends()
    {
        var text = Environment.GetEnvironmentVariable("SHARDCONSOLE_TEST_SEED");
        var seed = text is null ? RandomNumberGenerator.GetInt32(int.MaxValue) : int.Parse(text, CultureInfo.InvariantCulture);
        output.WriteLine($"SHARDCONSOLE_TEST_SEED={seed.ToString(CultureInfo.InvariantCulture)}");
        var random = new Random(seed);
        var isSoak = int.TryParse(Environment.GetEnvironmentVariable("SHARDCONSOLE_SOAK_ROUNDS"), CultureInfo.InvariantCulture, out var asked);

        // An exact round counts on a restart replaying every earlier migration. With a tiny effect log, most would abort while copying.
        // A tiny window would take a round trip for each of 2,000 tiny buckets.
        string[] usual = ["MinMetaLogBytes", "MaxEnded", "MaxLogEntries", "MaxLogBytes", "WindowMessages"];
        await using var soak = await SoakCluster.StartAsync(3, seed, isSoak, output, usual: usual);
        var cluster = soak.Cluster;
        var move = await SegmentMove.PickAsync(cluster, otherLeader: true);
        await move.FillAsync(1 << 20);

        // Retention of a second: long enough to be met, and the way back is not what is tested here. One attempt at a move: the next round moves the same segment.
        await cluster.Admin.LimitAsync(MigrationLimits.Default with { NodeBytesPerSecond = 1_000_000, ClusterBytesPerSecond = 1_000_000, RetainSeconds = 1, CutOverLimitMs = 5000, CutOverAttempts = 1 });
        var writer = LoadWriter.Start(cluster, [.. move.Keys(20, "r"), .. move.KeysElsewhere(10)], fullSpeed: true);
        var rounds = isSoak ? asked : Rounds;
        for (var round = 1; round <= rounds; round++)
        {
            await (round % 2 == 0 ? ExactRoundAsync(cluster, move, writer, round, random) : RoundAsync(cluster, move, writer, round, random));
        }

        await soak.RestartAndCompareAsync();
        await writer.StopAndVerifyAsync();
        await move.VerifyFillAsync();
        soak.Pass(RarePath.Checkpoint, RarePath.LogCompacted, RarePath.SnapshotInstalled, RarePath.RollbackWindowEnded);
        output.WriteLine($"RESULT kills={rounds} acknowledged={writer.Acknowledged} lost=0");
    }

    private async Task RoundAsync(TestCluster cluster, SegmentMove move, LoadWriter writer, int round, Random random)
    {
        var phase = Phases[random.Next(Phases.Length)];
        var role = random.Next(4);
        var more = random.Next(10);
        var sleeps = random.Next(3) == 0;
        await writer.WaitForMoreAsync(20);
        var from = (await cluster.MapAsync()).OwnerOf(move.Segment);
        var to = from == move.From ? move.To : move.From;
        var answer = await cluster.Admin.StartAsync("sample", round, move.Segment, from, to);
        Assert.True(answer.Accepted, $"{answer}\n{cluster.Output}");
        var met = await cluster.WaitForMigrationAsync(answer.MigrationId, $"reaches {phase}", m => m.Phase >= phase);
        await writer.WaitForMoreAsync(more);
        var victim = await VictimAsync(cluster, role, from, to);
        if (sleeps)
        {
            // It wakes up when the others have gone on without it: what it believed to be and to hold is over.
            cluster.Pause(victim);
            await writer.WaitForMoreAsync(20);
            cluster.Resume(victim);
        }
        else
        {
            await victim.KillAsync();
            victim.Start();
        }

        var ended = await cluster.WaitForMigrationAsync(answer.MigrationId, "ends", m => m.Phase.IsEnded());
        output.WriteLine($"{round}: {from} to {to}, {victim.Name} (role {role}) {(sleeps ? "stopped" : "killed")} in {met.Phase} or {more} writes later: {ended.Phase}");
        await CheckAsync(cluster, move, writer, ended, from, to);
    }

    /// <summary>A node dies, or its groups stand still for a while, at the entry of the meta group's log that begins a phase.</summary>
    private async Task ExactRoundAsync(TestCluster cluster, SegmentMove move, LoadWriter writer, int round, Random random)
    {
        var from = (await cluster.MapAsync()).OwnerOf(move.Segment);
        var to = from == move.From ? move.To : move.From;
        var phase = Phases[random.Next(Phases.Length)];

        // A node that starts comes past the phases of all migrations before once more.
        var before = (await cluster.Admin.MigrationsAsync(await cluster.MetaLeaderAsync())).Count(m => m.Log.Any(e => e.Phase == phase));
        var rule = string.Create(CultureInfo.InvariantCulture, $"migration.{phase.ToString().ToLowerInvariant()}@{before + 1}:{(random.Next(3) == 0 ? "sleep=2500" : "kill")}");
        var armed = await VictimAsync(cluster, random.Next(2), from, to);
        await armed.TerminateAsync();
        armed.Start(rule);
        await cluster.WaitUntilServingAsync();
        await cluster.WaitUntilSettledAsync();
        var answer = await cluster.Admin.StartAsync("sample", round, move.Segment, from, to);
        var dead = new List<string>();
        var ended = await Eventually.ValueAsync(
            $"migration {answer.MigrationId} ends past {rule}",
            async () =>
            {
                foreach (var victim in cluster.Nodes.Where(n => !n.IsRunning))
                {
                    dead.Add(victim.Name);
                    victim.Start();
                }

                return await cluster.Admin.FindMigrationAsync(answer.MigrationId) is { } found && found.Phase.IsEnded() ? found : null;
            },
            () => cluster.Output);
        output.WriteLine($"{round}: {from} to {to}, {armed.Name} with {rule}, died: {string.Join(" ", dead)}: {ended.Phase}");
        if (dead.Count == 0 && rule.EndsWith("kill", StringComparison.Ordinal))
        {
            // It was taken back before that phase, or the node is behind the others and dies yet: the next one must not meet the rule.
            await armed.KillAsync();
            armed.Start();
        }

        await CheckAsync(cluster, move, writer, ended, from, to);
    }

    private static async Task CheckAsync(TestCluster cluster, SegmentMove move, LoadWriter writer, MigrationStatus ended, ShardId from, ShardId to)
    {
        Assert.False(writer.HasFailed);
        await cluster.WaitUntilServingAsync();
        Assert.Equal(ended.Phase == MigrationPhase.Done ? to : from, (await cluster.MapAsync()).OwnerOf(move.Segment));
        await cluster.WaitUntilOnlyOwnersHoldAsync();
    }

    private static async Task<NodeProcess> VictimAsync(TestCluster cluster, int role, ShardId from, ShardId to) => role switch
    {
        0 => await cluster.LeaderOfAsync(from),
        1 => await cluster.LeaderOfAsync(to),
        2 => await cluster.MetaLeaderAsync(),
        _ => cluster.Nodes[^1],
    };
}
