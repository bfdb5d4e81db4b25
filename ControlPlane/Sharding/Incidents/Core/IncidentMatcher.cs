using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Finds the incident that a newly lasting condition belongs to.</summary>
internal sealed class IncidentMatcher(ConditionTimer timer, ConditionTimers timers, Observation seen)
{
    /// <summary>Open and recent incidents with one kind of condition. Further ones join the newest, preferring an open one.</summary>
    public const int MaxPerKind = 5;

    /// <summary>A cause reaches other servers within this time.</summary>
    private static readonly TimeSpan Together = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan AtOnce = TimeSpan.FromSeconds(30);

    private Condition Joining => timer.Condition;

    private bool IsOfCluster => Joining.Subject.Length == 0;

    /// <summary>Null if it begins a new incident.</summary>
    public Incident? Find(IEnumerable<Incident> incidents)
    {
        var candidates = incidents.Where(IsOfSameGroup).OrderBy(i => i.State).ThenByDescending(i => i.Id).ToList();
        Predicate<Incident>[] byPreference = [HasFailedServerBehindIt, IsOpenOnSameServer, HasSpread, HasReturned, WasOpenAtOnset];
        if (byPreference.Select(candidates.Find).FirstOrDefault(match => match is not null) is { } related)
        {
            return related;
        }

        var alike = candidates.FindAll(incident => incident.Conditions.Any(IsAlike));
        return alike.Count >= MaxPerKind ? alike[0] : null;
    }

    private bool IsOfSameGroup(Incident incident) => incident.Group == Joining.Group && incident.AcknowledgedBy is null
        && (incident.Group != CauseGroup.Other || IsAlike(incident.Conditions[0]));

    // An outage reaches every server, also those with an incident of their own.
    private bool HasFailedServerBehindIt(Incident incident) => Explanations.IsClusterEcho(Joining.Rule)
        && incident.Active.Where(other => other.Kind == ConditionTable.ServerDown.Kind && other.Outage && Overlaps(other))
            .Any(other => Explanations.AreRelated(Joining, other, seen));

    private bool IsOpenOnSameServer(Incident incident) => incident.Active.Where(IsRelated).Any(HasSameSubject);

    private bool HasSpread(Incident incident) => incident.Active.Where(IsRelated)
        .Any(other => IsOfCluster || (seen.Age(other.JoinedAt) - seen.Age(timer.Since) <= Together && Overlaps(other)));

    // Load and memory can return under another name. Another kind of failure is a new story.
    private bool HasReturned(Incident incident) => incident.Conditions.Where(IsRelated).Where(HasSameSubject)
        .Any(other => IsAlike(other) || Joining.Group != CauseGroup.Availability);

    private bool WasOpenAtOnset(Incident incident) =>
        IsOfCluster && incident.ResolvedAt > timer.Since && incident.Conditions.Any(IsRelated);

    private bool IsRelated(IncidentCondition other)
    {
        if (timer.IsOutage && !other.Outage && !Overlaps(other))
        {
            return false;
        }

        return Explanations.AreRelated(Joining, other, seen) || HasCommonCause(other);
    }

    // A failed host or a faulty client gives several servers the same trouble at once, which should not page once for each.
    private bool HasCommonCause(IncidentCondition other) => IsAlike(other)
        && (seen.Age(other.Since) - seen.Age(timer.Since)).Duration() <= AtOnce
        && (Joining.Group != CauseGroup.Availability || other.Cause == Joining.Cause);

    private bool IsAlike(IncidentCondition other) => other.Kind == Joining.Rule.Kind;

    // A condition stays active for a while after it has gone, but is not the cause of one that begins then.
    private bool Overlaps(IncidentCondition other) => other.EndedAt is null && !(timers.Find(other.Key)?.SeenAt < timer.Since);

    private bool HasSameSubject(IncidentCondition other) => seen.Age(other.EndedAt ?? seen.Now) <= IncidentTracker.Recent
        && (other.Key == Joining.Key || (other.Subject == Joining.Subject && !IsOfCluster));
}
