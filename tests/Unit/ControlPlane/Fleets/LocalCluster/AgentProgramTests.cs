using ShardConsole.ControlPlane.Fleets.LocalCluster;
using ShardConsole.Shared.Startup;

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

    [Theory]
    [InlineData("ShardConsole.NodeAgent")]
    [InlineData("ShardConsole.NodeAgent.exe")]
    public void A_launcher_needs_its_library(string launcher)
    {
        var folder = Directory.CreateTempSubdirectory("shardconsole-launcher-").FullName;
        File.WriteAllText(Path.Combine(folder, launcher), "");

        var refusal = Record.Exception(() => AgentProgram.Check(Path.Combine(folder, launcher)));

        Directory.Delete(folder, recursive: true);
        Assert.Contains(Path.Combine(folder, "ShardConsole.NodeAgent.dll"), Assert.IsType<StartupException>(refusal).Message);
    }
}
