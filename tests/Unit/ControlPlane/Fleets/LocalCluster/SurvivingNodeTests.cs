using ShardConsole.ControlPlane.Fleets.LocalCluster;

namespace ShardConsole.Unit.ControlPlane.Fleets.LocalCluster;

public sealed class SurvivingNodeTests
{
    [Fact]
    public void Without_procfs_a_process_is_the_node_only_if_it_is_older_than_its_pid_file()
    {
        var pidFile = Path.GetTempFileName();
        File.WriteAllText(pidFile, $"{Environment.ProcessId}\n");
        using var survivor = NodeProcess.Find(pidFile, "n1", hasProcFs: false);
        File.SetLastWriteTimeUtc(pidFile, new DateTime(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc));
        using var reusedId = NodeProcess.Find(pidFile, "n1", hasProcFs: false);
        File.Delete(pidFile);

        Assert.Equal(Environment.ProcessId, survivor?.Id);
        Assert.Null(reusedId);
    }
}
