namespace ShardConsole.Unit.Support;

internal static class Tiers
{
    /// <summary>A row for each value. All but the quick ones are in the slow tier.</summary>
    public static TheoryData<T> Rows<T>(IEnumerable<T> values, params T[] quick) =>
    [
        .. quick.Select(value => new TheoryDataRow<T>(value)),
        .. values.Except(quick).Select(value => new TheoryDataRow<T>(value) { Traits = { ["Tier"] = ["Slow"] } }),
    ];
}
