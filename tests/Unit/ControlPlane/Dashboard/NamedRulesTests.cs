using ShardConsole.ControlPlane.Dashboard.Pages.Settings;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

/// <summary>Two people change the same list of rules: "name:content".</summary>
public sealed class NamedRulesTests
{
    [Theory]
    [InlineData("a:1 b:1", "a:2 b:1", "a:1 b:3", "a:2 b:3", "")]
    [InlineData("a:1 b:1", "a:1 b:1 c:1", "b:1", "b:1 c:1", "")]
    [InlineData("a:1 b:1", "b:1", "a:1 b:1 d:1", "b:1 d:1", "")]
    [InlineData("a:1 b:1", "a:2 b:1", "a:3 b:1", "a:2 b:1", "a")]
    [InlineData("a:1 b:1", "a:2 b:1", "a:2 b:1", "a:2 b:1", "")]
    [InlineData("a:1 b:1", "a:2 b:1", "b:1", "b:1 a:2", "a")]
    [InlineData("a:1 b:1", "b:1", "a:2 b:1", "b:1", "a")]
    public void Each_rule_is_as_it_was_changed_last_and_as_it_is_here_where_both_did(string before, string here, string saved, string merged, string both)
    {
        var changed = new SortedSet<string>(StringComparer.Ordinal);
        Assert.Equal(merged, string.Join(' ', NamedRules.Merge(before.Split(' '), here.Split(' '), saved.Split(' '), r => r[..1], changed)));
        Assert.Equal(both, string.Join(' ', changed));
    }
}
