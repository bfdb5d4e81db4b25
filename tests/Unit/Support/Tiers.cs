namespace ShardConsole.Unit.Support;

internal static class Tiers
{
    /// <summary>A row for each name. All but the quick ones are in the slow tier.</summary>
    public static TheoryData<string> Rows(IEnumerable<string> names, params string[] quick) =>
    [
        .. quick.Select(name => new TheoryDataRow<string>(name)),
        .. names.Except(quick).Select(name => new TheoryDataRow<string>(name) { Traits = { ["Tier"] = ["Slow"] } }),
    ];
}
