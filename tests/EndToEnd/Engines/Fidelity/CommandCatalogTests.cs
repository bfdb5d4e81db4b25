using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.EndToEnd.Engines.Fidelity;

/// <summary>The proof behind <see cref="CommandCatalog"/>: the engines' own migration, with no hold.</summary>
[Trait("Tier", "Slow")]
public sealed class CommandCatalogTests
{
    private const int LeastCalls = 5;

    private static readonly SlotSet Slots = SlotSet.Parse("0-15");

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task Every_proven_command_arrives_when_it_runs_during_the_copy(Engine engine)
    {
        await using var probe = new EngineServer(engine);
        await probe.StartAsync();
        var info = await probe.InfoAsync();
        var losesMsetex = EngineDefects.UnroutedMsetex.Affects(info) || EngineDefects.SkippedCommands.Affects(info);
        await using var run = await FuzzRun.StartAsync(engine, new FuzzCase(1)
        {
            Includes = command => CommandCatalog.ProvenOn(info).Contains(command.Name) && !(losesMsetex && command.Name == "msetex"),
            Forms = [.. Enum.GetValues<CallForm>().Except([CallForm.Mixed])],
            WarmsUp = false,
        });
        IEnumerable<string> Unproven() => run.Case.Commands.Select(command => command.Name)
            .Except(run.MovingClient.Log.CountBy(write => write.Name).Where(calls => calls.Value >= LeastCalls).Select(calls => calls.Key));

        await run.Cluster.A.BlockHandoverAsync(true);
        await EngineCluster.MigrateAsync(run.Cluster.A, run.Cluster.B, Slots, wait: false);
        await Eventually.TrueAsync("the source has forked", async () => (await run.Cluster.A.InfoAsync()).Number("total_forks") > 0);
        await run.DuringAsync(async () =>
        {
            await Eventually.TrueAsync(
                "each command has succeeded", () => Task.FromResult(!Unproven().Any()), () => string.Join(' ', Unproven()));
            await run.Cluster.A.BlockHandoverAsync(false);
            await AwaitHandoverAsync(run.Cluster);
            return true;
        });

        await run.AssertNoDifferenceAsync();
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task Only_flushes_and_commands_without_keys_are_harmless_writes(Engine engine)
    {
        await using var server = new EngineServer(engine);
        await server.StartAsync();

        var writes = (await WriteCommand.EntriesAsync(server)).Where(entry => entry.Items[2].Texts().Contains("write"))
            .Select(entry => entry.Items[0].Text!).Where(CommandCatalog.IsHarmless).Select(name => name.Split('|')[0]);

        Assert.Equal(["flushall", "flushdb", "function"], writes.Except(["trimslots"]).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(Engine.Valkey, "FLUSHALL")]
    [InlineData(Engine.Redis8, "FLUSHDB")]
    public async Task Flushed_keys_do_not_come_back_with_a_move(Engine engine, string flush)
    {
        await using var scene = await Scene.StartAsync(engine);
        var move = await scene.CopyingAsync();

        await scene.Cluster.A.RunAsync(flush);

        await scene.Steering.DoneAsync(move);
        Assert.Equal(0, (await scene.Cluster.B.InfoAsync()).Keys);
    }

    private static Task AwaitHandoverAsync(EngineCluster cluster) => Eventually.TrueAsync(
        "the slots have moved", async () => !(await cluster.A.NodesAsync()).Single(node => node.IsSelf).Slots.Overlaps(Slots));
}
