using System.Runtime.Versioning;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.Shared.Startup;

[UnsupportedOSPlatform("windows")]
public sealed class PrivateFolderTests : IDisposable
{
    private readonly DirectoryInfo root = Directory.CreateTempSubdirectory("shardconsole-modes-");

    public PrivateFolderTests() => Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no Unix file modes.");

    public void Dispose() => root.Delete(recursive: true);

    [Fact]
    public void A_new_folder_and_its_new_parents_are_private()
    {
        PrivateFolder.Create(PathOf("data/demo/"));

        Assert.Equal(("700", "700"), (Mode("data"), Mode("data/demo")));
    }

    [Theory]
    [InlineData("755", "700")]
    [InlineData("711", "700")]
    [InlineData("750", "750")]
    public void A_folder_in_use_is_closed_to_other_users_also_through_a_link(string before, string after)
    {
        Make("used", before);
        Directory.CreateSymbolicLink(PathOf("link"), PathOf("used"));

        PrivateFolder.Create(PathOf("link"));

        Assert.Equal(after, Mode("used"));
    }

    [Fact]
    public void A_shared_folder_is_refused_and_left_alone()
    {
        Make("tmp", "1777");

        var refusal = Assert.Throws<StartupException>(() => PrivateFolder.Create(PathOf("tmp")));

        Assert.Contains($"{PathOf("tmp")} is open to all users (mode 1777)", refusal.Message);
        Assert.Equal("1777", Mode("tmp"));
    }

    private void Make(string name, string mode)
    {
        root.CreateSubdirectory(name).UnixFileMode = (UnixFileMode)Convert.ToInt32(mode, 8);
        File.WriteAllText(PathOf($"{name}/file"), "");
    }

    private string PathOf(string name) => Path.Combine(root.FullName, name);

    private string Mode(string name) => Convert.ToString((int)File.GetUnixFileMode(PathOf(name)), 8);
}
