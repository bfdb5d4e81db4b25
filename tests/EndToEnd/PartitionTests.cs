using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd;

/// <summary>Source and target of a move cannot hear each other, while both hear the third node. Where the system does not let the test cut its network, the simulator has it alone.</summary>
[Trait("Tier", "Slow")]
public sealed class PartitionTests
{
    private const int FirstGroup = 28_100;

    [Fact]
    public async Task A_move_whose_source_and_target_are_cut_off_from_each_other_is_given_up_and_works_when_they_hear_each_other_again()
    {
        Assert.SkipUnless(NetworkCut.IsPossible, "needs root, nft and setpriv");
        await using var cluster = await TestCluster.StartAsync(3, replicationFactor: 1);
        for (var i = 0; i < cluster.Nodes.Count; i++)
        {
            await cluster.Nodes[i].TerminateAsync();
            cluster.Nodes[i].SystemGroup = FirstGroup + i;
            cluster.Nodes[i].Start();
            await cluster.WaitUntilServingAsync();
        }

        var move = await SegmentMove.PickAsync(cluster, otherLeader: true);
        await move.FillAsync(3 << 20);
        await cluster.Admin.LimitAsync(TestCluster.Crawling with { RetainSeconds = 0 });
        var writer = LoadWriter.Start(cluster, [.. move.Keys(10, "p"), .. move.KeysElsewhere(10)]);
        var given = await BeginAsync(cluster, move, 1);
        await cluster.WaitForMigrationAsync(given, "copies", m => m.Phase == MigrationPhase.Shadowing && m.CopiedBytes > 0);
        using (new NetworkCut(await cluster.LeaderOfAsync(move.From), await cluster.LeaderOfAsync(move.To)))
        {
            var aborting = await cluster.WaitForMigrationAsync(given, "is aborted", m => m.Phase is MigrationPhase.Aborting or MigrationPhase.Aborted);

            // The source says so, or, where it is the meta group's leader that it does not reach, nobody says anything.
            Assert.Matches("has not responded|No progress reported", aborting.Log.Last(e => e.Phase == MigrationPhase.Aborting).Reason);
            await writer.WaitForMoreAsync(200);
        }

        Assert.Equal(MigrationPhase.Aborted, (await cluster.WaitForMigrationAsync(given, "ends", m => m.Phase.IsEnded())).Phase);
        await cluster.Admin.LimitAsync(TestCluster.Patient with { RetainSeconds = 0 });
        var again = await BeginAsync(cluster, move, 2);
        Assert.Equal(MigrationPhase.Done, (await cluster.WaitForMigrationAsync(again, "ends", m => m.Phase.IsEnded())).Phase);
        Assert.Equal(move.To, (await cluster.MapAsync()).OwnerOf(move.Segment));
        await writer.WaitForMoreAsync(50);
        await writer.StopAndVerifyAsync();
        await move.VerifyFillAsync();
        await cluster.WaitUntilOnlyOwnersHoldAsync();
    }

    [Fact]
    public async Task A_node_that_reaches_the_control_plane_but_not_its_peers_degrades_the_status()
    {
        Assert.SkipUnless(NetworkCut.IsPossible, "needs root, nft and setpriv");
        await using var cluster = await TestCluster.StartAsync(3);
        for (var i = 0; i < cluster.Nodes.Count; i++)
        {
            await cluster.Nodes[i].TerminateAsync();
            cluster.Nodes[i].SystemGroup = FirstGroup + i;
            cluster.Nodes[i].Start();
            await cluster.WaitUntilServingAsync();
        }

        var keyFile = Path.Combine(cluster.Nodes[0].Folder, "console.key");
        await File.WriteAllTextAsync(keyFile, cluster.Key);
        await using var console = await ConsoleProcess.StartAsync(
            "--local-nodes", "0", "--seed-admin", $"127.0.0.1:{cluster.Nodes[0].AdminPort}", "--cluster-key-file", keyFile);
        using var rest = await RestClient.SignInAsync(console);
        Task UntilAsync(params string[] texts) => Eventually.TrueAsync(
            $"the summary has {texts[0]}",
            async () => texts.All((await rest.GetAsync("/api/v1/cluster")).ToString().Contains),
            () => console.Output);

        await UntilAsync("\"status\":\"ok\"");
        using (new NetworkCut(cluster.Nodes[2], cluster.Nodes[0], cluster.Nodes[1]))
        {
            await UntilAsync("\"status\":\"degraded\"", "uorum on n3", "6 of 6 shards are under-replicated");
        }

        await UntilAsync("\"status\":\"ok\"");
    }

    private static async Task<ulong> BeginAsync(TestCluster cluster, SegmentMove move, int number)
    {
        var answer = await cluster.Admin.StartAsync("partition", number, move.Segment, move.From, move.To);
        Assert.True(answer.Accepted, $"{answer}\n{cluster.Output}");
        return answer.MigrationId;
    }
}
