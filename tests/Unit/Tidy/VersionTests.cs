using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Hosting;

namespace ShardConsole.Unit.Tidy;

public sealed class VersionTests
{
    [Theory]
    [InlineData("CHANGELOG.md", @"^## (\d\S+)")]
    [InlineData("deploy/helm/shardconsole/Chart.yaml", "^version: (.*)")]
    [InlineData("deploy/helm/shardconsole/Chart.yaml", "^appVersion: (.*)")]
    [InlineData("deploy/kubernetes/kustomization.yaml", "newTag: (.*)")]
    [InlineData("deploy/kubernetes-standby/kustomization.yaml", "newTag: (.*)")]
    [InlineData("deploy/kubernetes-valkey/kustomization.yaml", "newTag: (.*)")]
    public void The_file_names_the_version_of_the_build(string file, string pattern) => Assert.Equal(
        typeof(HostSettings).Assembly.GetName().Version!.ToString(3),
        Regex.Match(File.ReadAllText(Path.Combine(Repository.Root, file)), pattern, RegexOptions.Multiline).Groups[1].Value);
}
