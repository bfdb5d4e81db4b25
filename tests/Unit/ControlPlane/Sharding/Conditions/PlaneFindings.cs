using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Sharding.Conditions;

/// <summary>The results of the control plane's own jobs, as the conditions read them.</summary>
internal sealed class PlaneFindings : ICapacityQueries, IPromises, IScalingStatus, IJobStatus
{
    public CapacityReport? Latest { get; set; }

    public IReadOnlyDictionary<string, PlanPromise>? Missed { get; set; }

    public IReadOnlyList<FleetAlert> Alerts { get; set; } = [];

    public IEnumerable<string> Failing { get; set; } = [];

    /// <summary>Null for calm shards on the measured servers.</summary>
    public ScoreBoard? Board { get; set; }

    public PlanningResult? Planning { get; set; }

    public StoredPlan[] Plans { get; set; } = [];

    public MigrationStatus[] Migrations { get; set; } = [];

    public bool IsAllowed => false;

    public bool IsResizing => false;

    public DateTimeOffset? GrowthAt => null;

    public string? NoResize => null;

    public void Clear() => (Latest, Missed, Alerts, Failing, Board, Planning, Plans, Migrations) = (null, null, [], [], null, null, [], []);

    public TimeSpan LeadTime(CopyVolume volume) => throw new NotSupportedException();

    public Task<CapacityReport?> ReportAsync(CapacityWhatIf? whatIf, CancellationToken cancellation) => throw new NotSupportedException();

    public Task<Outcome> AcknowledgeAsync(string id, Actor by, string reason, CancellationToken cancellation) =>
        throw new NotSupportedException();
}
