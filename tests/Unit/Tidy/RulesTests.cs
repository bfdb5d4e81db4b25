using System.Text.RegularExpressions;

namespace ShardConsole.Unit.Tidy;

/// <summary>The list of rules and their tests says what is there.</summary>
public sealed partial class RulesTests
{
    private const string List = "docs/reference/invariants.md";

    [Fact]
    public void Every_test_that_the_rules_of_the_data_plane_name_exists()
    {
        var names = Named().Matches(File.ReadAllText(Path.Combine(Repository.Root, List))).Select(m => (Class: m.Groups[1].Value, Test: m.Groups[2].Value)).Distinct().ToList();
        var sources = Directory.EnumerateFiles(Path.Combine(Repository.Root, "tests"), "*Tests*.cs", SearchOption.AllDirectories)
            .GroupBy(f => Path.GetFileName(f).Split('.')[0]).ToDictionary(g => g.Key, g => string.Concat(g.Select(File.ReadAllText)));

        Assert.True(names.Count > 50, $"Only {names.Count} tests are named in {List}.");
        Assert.Empty(names.Where(n => !sources.TryGetValue(n.Class, out var text) || !text.Contains($" {n.Test}(", StringComparison.Ordinal)).Select(n => $"{n.Class}.{n.Test}"));
    }

    [Fact]
    public void No_invariant_depends_on_a_long_test()
    {
        var sources = Repository.SourceFiles("tests").ToLookup(file => Path.GetFileName(file).Split('.')[0]);
        var named = Named().Matches(File.ReadAllText(Path.Combine(Repository.Root, List)));

        var amongLong = named.Where(name => sources[name.Groups[1].Value].Select(File.ReadAllText).Any(source =>
            IsLong(source, $"class {name.Groups[1].Value}") || IsLong(source, $" {name.Groups[2].Value}(")));

        Assert.Empty(amongLong.Select(name => name.Value));
    }

    private static bool IsLong(string source, string declaration) =>
        Regex.IsMatch(source, $@"""Job"", ""Long"".*\n(\s*\[.*\n)*.*{Regex.Escape(declaration)}");

    [GeneratedRegex(@"`(\w+Tests)\.(\w+)`")]
    private static partial Regex Named();
}
