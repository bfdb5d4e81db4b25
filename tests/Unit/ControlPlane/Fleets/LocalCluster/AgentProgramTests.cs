using ShardConsole.ControlPlane.Fleets.LocalCluster;

namespace ShardConsole.Unit.ControlPlane.Fleets.LocalCluster;

public sealed class AgentProgramTests
{
    [Theory]
    [InlineData(true, "shardconsole-node-avx2", "shardconsole-node", "shardconsole-node-avx2")]
    [InlineData(false, "shardconsole-node", "shardconsole-node", "shardconsole-node-avx2")]
    [InlineData(true, "shardconsole-node", "shardconsole-node")]
    [InlineData(false, null, "shardconsole-node-avx2")]
    public void The_fastest_native_node_that_the_processor_can_run_is_chosen(bool hasAvx2, string? expected, params string[] installed)
    {
        var folder = Directory.CreateTempSubdirectory("shardconsole-native-");
        Array.ForEach(installed, name => File.WriteAllText(Path.Combine(folder.FullName, name), ""));

        var chosen = AgentProgram.NativeIn(folder.FullName, hasAvx2);

        folder.Delete(recursive: true);
        Assert.Equal(expected, Path.GetFileName(chosen));
    }
}
