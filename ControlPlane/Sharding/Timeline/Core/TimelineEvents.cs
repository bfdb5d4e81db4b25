using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Sharding.Timeline.Core;

/// <summary>Words what the servers' history, the map's history, the plans and the audit log contribute to the timeline.</summary>
internal static class TimelineEvents
{
    public static readonly string[] SettingsActions = ["settings-changed", "settings-undone", "limits-changed", "configuration-applied"];
    public static readonly string[] OperatorActions = ["halted", "resumed", "silence-added", "silence-ended", "incident-acknowledged"];

    private const int MaxDetail = 200;

    public static TimelineEvent Of(ServerEvent e)
    {
        var what = e.Kind == TimelineEventKind.Restart ? "restarted" : "sent a full sync to a replica";
        return new TimelineEvent(e.At, e.Kind, e.Count == 1 ? $"{e.Server} {what}" : $"{e.Server} {what} ({e.Count} times)", [e.Server]);
    }

    /// <summary>The changes that no plan asked for.</summary>
    public static IEnumerable<TimelineEvent> Of(MapVersion version, bool hasPrimaries)
    {
        var unseen = version.UnobservedSince is null ? "" : ", while the cluster was not watched";
        foreach (var same in version.Changes.Where(c => c.Plan is null).GroupBy(c => (c.Kind, c.FromNode, c.ToNode, c.IsHandover)))
        {
            var (kind, from, to, isHandover) = same.Key;
            if (kind == MapChangeKind.Move)
            {
                var title = $"{Show.Of(same.Sum(change => change.Slots.Count), "slot")} moved from {from} to {to} without a plan";
                yield return new TimelineEvent(version.At, TimelineEventKind.OutsideMove, title + unseen, [from, to]);
            }
            else if (isHandover)
            {
                var title = $"Leadership of {Show.Of(same.Count(), "shard")} passed from {from} to {to}";
                yield return new TimelineEvent(version.At, TimelineEventKind.LeaderChange, title + unseen, [from, to]);
            }
            else
            {
                var title = hasPrimaries ? $"Failover from {from} to {to}" : $"{to} took over {Show.Of(same.Count(), "shard")} from {from}";
                yield return new TimelineEvent(version.At, TimelineEventKind.Failover, title + unseen, [from, to]);
            }
        }
    }

    public static TimelineEvent Of(PlanLogRow row)
    {
        var state = (PlanState)row.State;
        var what = state switch
        {
            PlanState.Running => "started",
            PlanState.Done => "finished",
            PlanState.Failed => "failed",
            _ => $"was {Show.Word(state)} by {row.By}",
        };
        return new TimelineEvent(row.At, TimelineEventKind.Plan, $"Plan {row.PlanHash[..4]} {what}", [])
        {
            Plan = row.PlanHash,
            PlanState = state,
        };
    }

    /// <param name="at">Its model time.</param>
    public static TimelineEvent Of(AuditRow row, DateTimeOffset at)
    {
        var kind = SettingsActions.Contains(row.Action) ? TimelineEventKind.Settings : TimelineEventKind.Operator;
        var title = $"{Show.Sentence(row.Action.Replace('-', ' '))} by {row.By} ({row.Subject})";
        var detail = row.Detail.Length > MaxDetail ? $"{row.Detail[..MaxDetail]}…" : row.Detail;
        return new TimelineEvent(at, kind, detail.Length > 0 ? $"{title}: {detail}" : title, []);
    }
}
