using System.Text.RegularExpressions;
using ShardConsole.Unit.Tidy;

namespace ShardConsole.Unit.Manual;

public sealed partial class ContentsTests
{
    private static readonly string Docs = Path.Combine(Repository.Root, "docs");

    [Fact]
    public void The_table_of_contents_links_to_every_page()
    {
        var linked = Link().Matches(File.ReadAllText(Path.Combine(Docs, "README.md"))).Select(match => match.Groups[1].Value);
        var pages = Directory.EnumerateFiles(Docs, "*.md", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(Docs, path).Replace('\\', '/'));

        Assert.Equal(["README.md"], pages.Except(linked));
    }

    [Theory]
    [InlineData("operations/command-line.md")]
    [InlineData("operations/high-availability.md")]
    [InlineData("operations/install.md")]
    [InlineData("operations/redis-and-valkey.md")]
    [InlineData("operations/troubleshooting.md")]
    public void A_page_that_released_messages_alerts_or_manifests_name_keeps_its_path(string page) =>
        Assert.True(File.Exists(Path.Combine(Docs, page)), $"docs/{page} is missing.");

    [GeneratedRegex(@"\]\(([^)#]+)")]
    private static partial Regex Link();
}
