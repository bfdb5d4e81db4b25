using System.Diagnostics;
using ShardConsole.ControlPlane.Fleets.LocalCluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.ControlPlane.Fleets.LocalCluster;

public sealed class SurvivingNodeTests
{
    [Theory]
    [InlineData("--pid-file", true)]
    [InlineData("--pidfile", true)]
    [InlineData("--follow", false)]
    public void A_server_that_has_not_written_its_pid_file_yet_is_found_by_its_command_line(string flag, bool isServer)
    {
        Assert.SkipUnless(HostSystem.IsLinux, "Only Linux shows command lines.");
        var pidFile = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        using var server = Process.Start(new ProcessStartInfo("sh", ["-c", "echo; read _", flag, pidFile])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        server.StandardOutput.ReadLine();

        using var found = NodeProcess.Find(pidFile, "n1");
        server.StandardInput.Close();

        Assert.Equal(isServer ? server.Id : null, found?.Id);
    }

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
