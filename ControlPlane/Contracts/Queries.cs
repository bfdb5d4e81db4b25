using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.ControlPlane.Core.Planning.Simulation;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Columns of time × segments. Values[column][segment]: mean rate a second (level for Keys and DataBytes), NaN = gap.</summary>
internal sealed record SegmentMatrix(IReadOnlyList<DateTimeOffset> Starts, IReadOnlyList<TimeSpan> Spans, IReadOnlyList<float[]> Values);

/// <summary>Measured load. Safe for concurrent use.</summary>
internal interface IHistoryReader
{
    /// <summary>Number of segments; 0 before the cluster is known.</summary>
    int SegmentCount { get; }

    /// <summary>First measured or imported moment; null when there is none.</summary>
    DateTimeOffset? Oldest { get; }

    /// <summary>Columns of <paramref name="step"/> (a multiple of 10 s) from <paramref name="from"/> (rounded down to the step) up to, not including, <paramref name="to"/>.</summary>
    Task<SegmentMatrix> ReadAsync(LoadMetric metric, DateTimeOffset from, DateTimeOffset to, TimeSpan step, CancellationToken cancellation);
}

/// <summary>Kept forecasts. Safe for concurrent use.</summary>
internal interface IForecastReader
{
    /// <summary>The newest forecast of a metric (Cpu, FollowerCpu, Reads, Writes, BytesIn, BytesOut); null before the first.</summary>
    ForecastFrame? Latest(LoadMetric metric);

    /// <summary>The same with its spread and skill; null before the first one since the program was started.</summary>
    ForecastResult? LatestResult(LoadMetric metric);

    /// <summary>What had been forecast <paramref name="lead"/> (1 h or 24 h) before each column; NaN where nothing is kept.</summary>
    Task<SegmentMatrix> ForecastOfThePastAsync(LoadMetric metric, TimeSpan lead, DateTimeOffset from, DateTimeOffset to, CancellationToken cancellation);
}

/// <summary>The read side of the console and of REST: both show the same figures.</summary>
internal interface IClusterQueries
{
    /// <summary>Raised, at most four times a second, when anything these queries answer has changed. Handlers must not block.</summary>
    event Action? Changed;

    ClusterSummary Summary();

    /// <summary>The likely CPU load of each segment, which the predicted peaks are sums of; null without a forecast.</summary>
    Core.Scoring.LoadField? LikelyLoad() => null;

    /// <summary>The shard map as the nodes last reported it.</summary>
    ShardMap Map();

    /// <summary>The cluster's own grouping of slots into segments; null where segments are equal runs of slots.</summary>
    SlotLayout? OwnLayout();

    IReadOnlyList<NodeRow> Nodes();

    IReadOnlyList<ShardRow> Shards();

    Task<Overview> OverviewAsync(CancellationToken cancellation);

    /// <summary>The same at a past moment, model time: what had been measured and forecast until then, and in Fleet also what came after it.</summary>
    Task<Overview> OverviewAtAsync(DateTimeOffset at, CancellationToken cancellation);

    /// <summary>What waits for a person.</summary>
    Task<IReadOnlyList<NeedsYou>> NeedsAsync(CancellationToken cancellation);

    Task<SegmentDetail?> SegmentAsync(SegmentId segment, CancellationToken cancellation);

    Task<IReadOnlyList<SearchHit>> SearchAsync(string text, CancellationToken cancellation);

    IReadOnlyList<MigrationRow> Migrations();

    /// <summary>Copy rate and client latency of the last ten minutes, the oldest first.</summary>
    IReadOnlyList<MoveRate> MoveRates();

    KeyGroupReport KeyGroups();

    /// <summary>Each node's clients, with the samples of the last <paramref name="span"/> of real time.</summary>
    IReadOnlyList<ServerClients> Clients(TimeSpan span);
}

/// <summary>Plans: what is kept of them, and what a person may do with them.</summary>
internal interface IPlanDesk
{
    Task<IReadOnlyList<PlanSummary>> ListAsync(CancellationToken cancellation);

    /// <summary>By hash or by an unambiguous beginning of it, at least four digits.</summary>
    Task<PlanDetail?> FindAsync(string id, CancellationToken cancellation);

    /// <summary>Makes a plan now, for all segments or for those named. Id of the outcome is the plan's.</summary>
    Task<Outcome> MakeAsync(Actor by, IReadOnlyList<SegmentId>? segments, CancellationToken cancellation);

    /// <summary>Makes a plan that brings segments together in one shard. Id of the outcome is the plan's.</summary>
    Task<Outcome> GatherAsync(Actor by, IReadOnlyList<SegmentId> segments, CancellationToken cancellation);

    /// <summary>
    /// Approves the plan of this hash; code "stale" (with the failed precondition in Detail) when it no longer holds, "second-person" where another person has to.
    /// Where a plan that nobody asked for needs two people, the first approval asks for the second. <paramref name="startAt"/> null: now.
    /// </summary>
    Task<Outcome> ApproveAsync(string id, string? etag, DateTimeOffset? startAt, Actor by, string reason, CancellationToken cancellation);

    Task<Outcome> RejectAsync(string id, string? etag, string by, string reason, CancellationToken cancellation);

    /// <summary>Stops a running plan: what has not begun does not begin, what is under way goes back where it can, what is done stays.</summary>
    Task<Outcome> StopAsync(string id, string? etag, string by, string reason, CancellationToken cancellation);

    Task<Outcome> UnscheduleAsync(string id, string by, CancellationToken cancellation);

    Task<IReadOnlyList<AutoApplyPolicy>> PoliciesAsync(CancellationToken cancellation);

    /// <summary>Adds or replaces a policy. <paramref name="etag"/> is that of the settings.</summary>
    Task<Outcome> SavePolicyAsync(AutoApplyPolicy policy, string? etag, string by, CancellationToken cancellation);
}

/// <summary>When a plan begins. Words of REST.</summary>
internal enum PlanTiming
{
    /// <summary>As soon as it is approved.</summary>
    Now,

    /// <summary>At a moment that is named.</summary>
    At,

    /// <summary>When the next maintenance window opens, or now inside one.</summary>
    Window,

    /// <summary>In the trough that was found when the plan was made.</summary>
    Trough,
}

/// <summary>Changing plans before they are approved.</summary>
internal interface IPlanBench
{
    /// <summary>Proposes a plan for a manual move.</summary>
    Task<MoveResult> MoveAsync(MoveRequest request, Actor by, CancellationToken cancellation);

    /// <summary>Checks a manual move and predicts its effect. It stores nothing.</summary>
    Task<MoveResult> PreviewMoveAsync(MoveRequest request, CancellationToken cancellation);

    /// <summary>Proposes a plan that evens out the resources, if they are uneven.</summary>
    Task<BalanceResponse> RebalanceAsync(IReadOnlyList<BalancedResource> resources, Actor by, string reason, CancellationToken cancellation);

    /// <summary>The same, but it stores nothing.</summary>
    Task<BalanceResponse> PreviewRebalanceAsync(IReadOnlyList<BalancedResource> resources, CancellationToken cancellation);

    /// <summary>Approves the plan for a moment that the cluster's windows or the forecast give. "conflict" where there is no such moment.</summary>
    Task<Outcome> ScheduleAsync(string id, string? etag, PlanTiming when, DateTimeOffset? startAt, Actor by, string reason, CancellationToken cancellation);

    /// <summary>When the plan would run if it were approved for that start, and whether that is too late. It stores nothing.</summary>
    Task<StartPreview> PreviewStartAsync(string id, PlanTiming when, DateTimeOffset? startAt, CancellationToken cancellation);

    /// <summary>A new plan without the moves of <paramref name="drop"/>, or with only those of <paramref name="keep"/> (numbers), simulated on the newest forecast; it takes the old one's place.</summary>
    Task<Outcome> EditAsync(string id, string? etag, IReadOnlyList<int> drop, IReadOnlyList<int> keep, Actor by, string reason, CancellationToken cancellation);

    /// <summary>A new plan for the same segments from what is known now. Id of the outcome is the new plan's.</summary>
    Task<Outcome> RefreshAsync(string id, Actor by, CancellationToken cancellation);

    /// <summary>Proposes the plan of kind "membership" that fills the shards which came with a member, or empties those that go with a drained one. Id of the outcome is the plan's.</summary>
    /// <param name="replicas">The plan that puts the member's replicas on others instead; of a dead member it is always that one.</param>
    Task<Outcome> ForMemberAsync(NodeId node, bool replicas, Actor by, CancellationToken cancellation);

    /// <summary>Proposes a plan that takes back what an ended plan has moved and nothing has moved since. Id of the outcome is the new plan's.</summary>
    Task<Outcome> UndoAsync(string id, Actor by, CancellationToken cancellation);

    /// <summary>Removes a policy. <paramref name="etag"/> is that of the settings.</summary>
    Task<Outcome> RemovePolicyAsync(string name, string? etag, Actor by, CancellationToken cancellation);
}

/// <summary>Load projections with and without a plan.</summary>
/// <param name="Courses">Null while they are being computed, and without a forecast.</param>
internal sealed record CoursesAnswer(PlanCourses? Courses);

/// <summary>Works out what the coming hours are like with a plan and without it.</summary>
internal interface ICourseDesk
{
    /// <summary>By the newest forecast that was looked at; null while that is worked out, which the first call begins. Never waits.</summary>
    PlanCourses? Of(PlanDetail plan);
}

/// <summary>What a person may do with running migrations and with the cluster as a whole.</summary>
internal interface IRolloutDesk
{
    /// <summary>Pauses, resumes, cancels or rolls back one migration, or ends its retention. The id of the outcome is the migration's; of a rollback that of the migration which undoes it.</summary>
    Task<Outcome> ChangeAsync(ulong migration, MoveChange change, string by, string reason, CancellationToken cancellation);

    /// <summary>Lets another replica of a shard lead it.</summary>
    Task<Outcome> LeadAsync(ShardId shard, NodeId from, NodeId to, string by, string reason, CancellationToken cancellation);

    Task<Outcome> SetHaltAsync(bool halted, string by, string reason, CancellationToken cancellation);

    /// <summary>Changes the limits of all migrations. One change after the other: <paramref name="change"/> gets what the one before has left, and answers null where that is not what its caller has looked at: "changed".</summary>
    Task<Outcome> SetLimitsAsync(Func<MigrationLimits, MigrationLimits?> change, string by, CancellationToken cancellation);
}
