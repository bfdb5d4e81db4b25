using Xunit.Sdk;
using Xunit.v3;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>Starts the longest tests first, so that none of them is still running alone at the end.</summary>
public sealed class LongTestsFirst : ITestCollectionOrderer
{
    private static readonly string[] Longest =
        [nameof(ConsoleTests), nameof(TransferPlanTests), nameof(GameDayTests), nameof(MemberTests), nameof(KilledControlPlaneTests)];

    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection =>
        [.. testCollections.OrderBy(collection => Longest.TakeWhile(name => !IsOfClass(collection, name)).Count())];

    private static bool IsOfClass(ITestCollection collection, string name) =>
        collection.TestCollectionDisplayName.Contains($".{name}", StringComparison.Ordinal);
}
