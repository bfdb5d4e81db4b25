using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Migrations;

/// <summary>What of approved plans waits for its turn: it has no migration yet.</summary>
public sealed partial class MigrationsPage
{
    private IReadOnlyList<Queued> queue = [];
    private (int Waiting, ulong Newest) queueRead;

    [Inject]
    private IPlanDesk Plans { get; set; } = null!;

    private List<Queued> ShownQueue => !IsLive ? [] : [.. queue.Where(q =>
        (PlanId is null || q.Plan.Id.StartsWith(PlanId, StringComparison.Ordinal))
        && !rows.Any(r => r.PlanId == q.Plan.Id && r.Status.MoveNumber == q.Number)
        && FindBox.Fits(Find, q.What, q.Slots, q.From, q.To, NameOf(q.ToNode)))];

    // Whole plans are read for it: only when a move has begun, or another number of them waits.
    private async Task ReadQueueAsync(CancellationToken cancellation)
    {
        var seen = (Queries.Summary().MovesWaiting, rows.Select(r => r.Status.Id).DefaultIfEmpty().Max());
        if (seen == queueRead)
        {
            return;
        }

        var found = new List<Queued>();
        if (seen.MovesWaiting > 0)
        {
            foreach (var plan in (await Plans.ListAsync(cancellation)).Where(p => p.State is PlanState.Approved or PlanState.Scheduled or PlanState.Running).OrderBy(p => p.StartAt ?? p.MadeAt))
            {
                found.AddRange(await Plans.FindAsync(plan.Id, cancellation) is { } whole ? Of(whole) : []);
            }
        }

        (queue, queueRead) = (found, seen);
    }

    // In the order in which they are carried out.
    private IEnumerable<Queued> Of(PlanDetail plan) =>
    [
        .. plan.Transfers.Where(t => t is { Begun: false, Outcome: null })
            .Select(t => new Queued(plan.Summary, t.Transfer.Number, $"{t.Transfer.Shard}, leader transfer", t.FromName, t.ToName, t.Transfer.To, null, t.BeginsAt)),
        .. plan.Moves.Where(m => m is { Phase: null, Outcome: null })
            .Select(m => new Queued(plan.Summary, m.Move.Number, Terms.MoveCell(m.Move.Segment), EndOf(m.Move.From, m.FromNode), EndOf(m.Move.To, m.ToNode), m.ToNode, m.Move.Bytes, m.BeginsAt) { Slots = m.Slots }),
        .. plan.Replacements.Where(r => r is { Begun: false, Outcome: null })
            .Select(r => new Queued(plan.Summary, r.Replacement.Number, $"{r.Replacement.Shard}, replica", r.FromName, r.ToName, r.Replacement.To, r.Replacement.Bytes, null)),
    ];

    private string BeginsWhen(Queued queued) => (queued.BeginsAt ?? queued.Plan.StartAt) is { } at && at > Queries.Summary().Now ? $"starts {Zone.When(at, Queries.Summary().Now)}" : "";

    /// <summary>A move, a transfer of leadership or a replacement of a replica. Bytes: what it copies; null: nothing.</summary>
    private sealed record Queued(PlanSummary Plan, int Number, string What, string From, string To, NodeId ToNode, long? Bytes, DateTimeOffset? BeginsAt)
    {
        public string Slots { get; init; } = "";
    }
}
