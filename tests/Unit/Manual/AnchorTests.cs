using System.Text.RegularExpressions;
using ShardConsole.Unit.Tidy;

namespace ShardConsole.Unit.Manual;

public sealed partial class AnchorTests
{
    [Fact]
    public void Every_link_to_a_section_names_an_existing_heading()
    {
        var pages = Directory.EnumerateFiles(Repository.Root, "*.md")
            .Concat(Directory.EnumerateFiles(Path.Combine(Repository.Root, "docs"), "*.md", SearchOption.AllDirectories))
            .ToDictionary(path => path, path => Fenced().Replace(File.ReadAllText(path), ""));
        var anchors = pages.SelectMany(page => Heading().Matches(page.Value).Select(match => (page.Key, Anchor(match.Groups[1].Value))))
            .ToHashSet();
        var links = pages.SelectMany(page => SectionLink().Matches(page.Value).Select(match => (Page: page.Key, Match: match))).ToList();

        var broken = links.Where(link => !anchors.Contains((Target(link.Page, link.Match.Groups[1].Value), link.Match.Groups[2].Value)));

        Assert.NotEmpty(links);
        Assert.Empty(broken.Select(link => $"{Repository.Relative(link.Page)}: {link.Match.Value}"));
    }

    private static string Target(string page, string link) =>
        link.Length == 0 ? page : Path.GetFullPath(link, Path.GetDirectoryName(page)!);

    // GitHub's rule.
    private static string Anchor(string heading) => Punctuation().Replace(heading.Trim().ToLowerInvariant(), "").Replace(' ', '-');

    [GeneratedRegex("^```.*?^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Fenced();

    [GeneratedRegex("^#+ (.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"\]\((?!\w+:)([^)#\s]*)#([^)\s]+)\)")]
    private static partial Regex SectionLink();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex Punctuation();
}
