using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Health;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Incidents;

/// <summary>Collects the conditions that hold now. One caller at a time.</summary>
internal sealed partial class ConditionReader(
    IFleet fleet, HealthMonitor health, ScoreKeeper scores, LoadIntake intake, TermsSource terms, PlanStore plans,
    SettingsStore settings, IDbContextFactory<ControlPlaneDb> databases, ModelClock clock, TimeProvider realTime,
    EpisodeStore episodes, AdvisoryReader advisories, ILogger<ConditionReader> log, ICapacityQueries capacity, IPromises promises,
    IScalingStatus scaling, ConfigurationStatus configuration, ClientHistory clients, CurrentFindings findings)
{
    /// <summary>The rows of the plans' log that are searched for plans that have just ended.</summary>
    private const int RecentSteps = 200;

    /// <summary>The real time after a plan in which the measurements may still show the load before it.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(30);

    /// <summary>The real time after a start in which trends and jobs may not have found their conditions again.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromMinutes(2);

    private static readonly ConditionRule[] NeedPast =
        [ConditionTable.Stalls, ConditionTable.ErrorsRose, ConditionTable.LimitNear, ConditionTable.FullSyncs];

    private readonly long started = realTime.GetTimestamp();
    private readonly ChangeGate gate = new(realTime);
    private readonly LimitConditions limits = new();
    private readonly ClientConditions symptoms = new();
    private IReadOnlyList<StoredPlan> known = [];
    private int knownVersion = -1;
    private List<Condition> periodic = [];

    /// <inheritdoc cref="ClientConditions.Resume"/>
    public void Resume(IncidentCondition stored) => symptoms.Resume(stored, realTime.GetUtcNow());

    public async Task<List<Condition>> ReadAsync(CancellationToken cancellation)
    {
        var state = fleet.State;
        if (gate.Opens(plans.Version))
        {
            await ReadPlansAsync(cancellation);
            periodic =
            [
                .. OfLoad(state), .. advisories.Read(state), .. limits.Observe(state, terms.Current).Select(WithContext),
                .. state.Nodes.SelectMany(node => symptoms.Observe(node, clients.Of(node.Id), realTime.GetUtcNow())),
            ];
        }

        var holds = settings.Now.Holds;
        var doctor = fleet is IDiagnosis ? new PageLink(Urls.Doctor, "Run the doctor") : null;
        return
        [
            .. health.Conditions.Select(WithContext),
            .. state.Alerts.Where(alert => alert.Rule?.Harm == ClientHarm.None).Select(alert => alert.As(alert.Rule!, doctor)),
            .. health.Alerts.Select(alert => alert.As(ConditionTable.RunningLate, null)),
            .. scaling.Alerts.Select(alert => alert.As(ConditionTable.Scaling, PlanConditions.CapacityPage)),
            .. configuration.Alerts.Select(alert => alert.As(ConditionTable.Configuration, new(Urls.Settings, "View settings"))),
            .. IntegrityConditions.Of(state),
            .. PlanConditions.OfPromises(promises.Missed),
            .. PlanConditions.OfHolds(holds),
            .. periodic.Where(condition => condition.Rule != ConditionTable.ErrorsRose || !holds.Any(hold => Explains(hold, condition))),
        ];
    }

    /// <inheritdoc cref="Observation.IsUnknown"/>
    public bool IsUnknown(Condition condition)
    {
        if (condition.Rule == ConditionTable.ClusterUnreachable)
        {
            return false;
        }

        if (health.Conditions.Any(other => other.Rule == ConditionTable.ClusterUnreachable))
        {
            return true;
        }

        // A server that is down does not show its setup.
        var down = health.Conditions.Where(other => other.Rule == ConditionTable.ServerDown);
        if (condition.Group == CauseGroup.Other
            && down.Any(server => server.Subject == condition.Subject || condition.Rule == ConditionTable.NoFailover))
        {
            return true;
        }

        // Proposed plans are stored. Only the lateness of an approved plan needs a forecast.
        if (condition.Rule == ConditionTable.PlanWaiting && !known.Any(plan => PlanStates.Going.Contains(plan.State)))
        {
            return false;
        }

        var needsPast = condition.Group != CauseGroup.Availability || NeedPast.Contains(condition.Rule);
        return needsPast && (scores.Newest is null || realTime.GetElapsedTime(started) < WarmUp);
    }

    private static bool Explains(PolicyHold hold, Condition errors) =>
        hold.Trouble.Kind == ClientTroubleKind.Errors && hold.Trouble.Node == errors.Subject;

    private Condition WithContext(Condition condition)
    {
        if (condition.Rule == ConditionTable.MemoryFull)
        {
            return condition with { Cause = MainCause.OfMemory(terms.Current, condition.Subject) };
        }

        var named = ClientNames.CauseOf(condition, fleet.State);
        return named.Length == 0 ? condition : condition with { Cause = named };
    }

    private List<Condition> OfLoad(FleetState state)
    {
        var settled = clock.Ago(Settling);
        var current = known.Where(plan => !plan.State.IsEnded() || (plan.Log is [.., var end] && end.At > settled)).ToList();
        var precautions = current.FindAll(plan => plan is { IsPrecaution: true, State: PlanState.Proposed } && !IsLeftToPolicy(plan));
        var acting = current.Except(precautions).Where(plan => plan.State != PlanState.Failed);
        var relief = new Relief([.. acting], state, scores.Options.ComfortZone) { GrowthAt = scaling.GrowthAt, Precautions = precautions };
        var report = capacity.Latest;
        var ofSize = PlanConditions.OfGrowth(report).Append(PlanConditions.OfShortage(report)).OfType<Condition>();
        return
        [
            .. scores.Newest is { } board ? new LoadConditions(state, board, episodes.Log, relief, terms.Current, HotKeyOf).Find() : [],
            .. PlanConditions.OfPlans(known.Where(plan => !IsLeftToPolicy(plan)), state),
            .. known.Where(plan => PlanStates.Going.Contains(plan.State))
                .Select(plan => PlanConditions.OfUnrelieved(plan, findings.EtaOf(plan), state, clock.GetUtcNow())).OfType<Condition>(),
            .. current.Where(plan => plan.State == PlanState.Failed).Select(_ => AdvisoryConditions.OfFailedPlan()),
            .. relief.GrowthAt is not null || relief.IsGrowing ? [] : ofSize,
        ];
    }

    private bool IsLeftToPolicy(StoredPlan plan) => PolicyOutlook.IsLeftToPolicy(plan, fleet.State, settings.Now, clock.GetUtcNow());

    private HotKey? HotKeyOf(SegmentId segment)
    {
        if (fleet.State.HotKeys?.FirstOrDefault(key => key.Segment == segment.Value) is { } measured)
        {
            return new HotKey(measured.Key, measured.ShareOfSegment, 0);
        }

        return intake.Live?.HotKeys(segment, 1) is [var sampled] ? sampled : null;
    }

    // An outage must be noticed without the database too.
    private async Task ReadPlansAsync(CancellationToken cancellation)
    {
        var version = plans.Version;
        if (version == knownVersion)
        {
            return;
        }

        try
        {
            var open = await plans.InAsync(PlanStates.Open, cancellation);
            var (ended, settled) = (new List<StoredPlan?>(), clock.Ago(Settling));
            await using var db = await databases.CreateDbContextAsync(cancellation);
            var ends = db.PlanLog.OrderByDescending(row => row.Id).Take(RecentSteps)
                .Where(row => (row.State == (byte)PlanState.Done || row.State == (byte)PlanState.Failed) && row.At > settled);
            foreach (var id in await ends.Select(row => row.PlanHash).ToListAsync(cancellation))
            {
                ended.Add(await plans.FindAsync(id, cancellation));
            }

            (known, knownVersion) = ([.. open, .. ended.OfType<StoredPlan>()], version);
        }
        catch (DbException e)
        {
            PlansNotRead(log, e.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Reading the plans failed ({Reason}); incidents use the last known ones")]
    private static partial void PlansNotRead(ILogger logger, string reason);
}
