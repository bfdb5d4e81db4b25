using Xunit.Sdk;
using Xunit.v3;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>
/// Starts the longest tests first, so that none of them is still running alone at the end. The tests on Valkey and Redis mostly wait,
/// so they run beside the browser test, which keeps both cores busy.
/// </summary>
public sealed class LongTestsFirst : ITestCollectionOrderer
{
    private static readonly string[] First =
    [
        nameof(ConsoleTests), "StandbyTests", "MoveFaultTests", nameof(MemberTests), nameof(GameDayTests), "MoveGuardTests",
        nameof(MigrationTests), "MoveControlTests", nameof(TransferPlanTests), "WatchTests", nameof(KilledControlPlaneTests),
        nameof(ScheduleAndTablesTests), "AccessTests", nameof(MemberPagesTests),
    ];

    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection =>
        [.. testCollections.OrderBy(collection => First.TakeWhile(name => !IsOfClass(collection, name)).Count())];

    private static bool IsOfClass(ITestCollection collection, string name) =>
        collection.TestCollectionDisplayName.Contains($".{name}", StringComparison.Ordinal);
}
