using Xunit.Sdk;
using Xunit.v3;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>
/// Starts the longest tests first, and pairs those that need CPU with those that mostly wait. A starved test takes longer, and its
/// processes forecast and generate load all the while.
/// </summary>
public sealed class LongTestsFirst : ITestCollectionOrderer
{
    private static readonly string[] First =
    [
        nameof(ConsoleTests), "MoveFaultTests", "MoveGuardTests", "MoveControlTests", "WatchTests", "AccessTests",
        "LastNightTests", "StandbyTests", nameof(MigrationTests), nameof(PartitionTests),
        nameof(MemberTests), nameof(DamageTests), nameof(DiskFailureTests),
        "ClusterPlanTests", nameof(HeldPhaseTests), nameof(KillSampleTests),
        "SingleSignOnTests", "HelmTests", "ManyClustersTests", nameof(MigrationControlTests), nameof(ReturningNodeTests),
        nameof(GameDayTests), nameof(RetriedMoveTests), nameof(ThreeNodeTests),
        nameof(ScheduleAndTablesTests), nameof(ReplicaTests), nameof(MonitoringTests),
        nameof(MemberPagesTests), nameof(TransferPlanTests),
    ];

    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection =>
        [.. testCollections.OrderBy(collection => First.TakeWhile(name => !IsOfClass(collection, name)).Count())];

    private static bool IsOfClass(ITestCollection collection, string name) =>
        collection.TestCollectionDisplayName.Contains($".{name}", StringComparison.Ordinal);
}
