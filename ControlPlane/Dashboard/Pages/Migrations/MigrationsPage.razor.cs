using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Migrations;

/// <summary>Is it going well, and when is it over?</summary>
public sealed partial class MigrationsPage
{
    private static readonly DialogOptions Look = new() { CloseOnEscapeKey = true, CloseButton = true, MaxWidth = MaxWidth.Small, FullWidth = true };
    private const int ShownPauses = 16;
    private static readonly string[] States = ["running", "finished", "cancelled", "rolled-back"];

    private IReadOnlyList<MoveRate> rates = [];
    private IReadOnlyList<MigrationRow> rows = [];
    private ChartModel? rate;
    private ChartModel? latency;
    private ChartModel? pauses;
    private string spoken = "";

    /// <summary>"running", "finished", "cancelled" or "rolled-back". "failed", which webhooks link to, shows the cancelled ones.</summary>
    [SupplyParameterFromQuery(Name = "state")]
    public string? State { get; set; }

    /// <summary>Only moves of this plan, by its short name.</summary>
    [SupplyParameterFromQuery(Name = "plan")]
    public string? PlanId { get; set; }

    /// <summary>Only those of this segment, shard or node; a part of the name will do.</summary>
    [SupplyParameterFromQuery(Name = "find")]
    public string? Find { get; set; }

    /// <summary>The migration whose row is open.</summary>
    [SupplyParameterFromQuery(Name = "move")]
    public string? Move { get; set; }

    [Inject]
    private IRolloutDesk Rollout { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    private protected override TimeSpan Throttle => TimeSpan.FromMilliseconds(250);

    private string[] ShownStates => [.. States.Where(s => s != "rolled-back" || Can.RetainsCopies)];

    private bool IsLive => Listed == "running";

    private int Retained => rows.Count(r => r.Status is { Phase: MigrationPhase.Retaining, Base: 0 });

    // An atomic migration is done only when its hand-over is confirmed.
    private int Confirming => Can.RetainsCopies ? 0 : rows.Count(r => r.Status.Phase == MigrationPhase.Cleaning);

    private ulong Opened => (ulong)(Urls.Number(Move) ?? 0);

    private string Listed => State == "failed" ? "cancelled" : States.FirstOrDefault(s => s == State) ?? "running";

    private string ListPath => $"/api/v1/migrations?state={Listed}{(PlanId is null ? "" : $"&plan={Uri.EscapeDataString(PlanId)}")}{(string.IsNullOrWhiteSpace(Find) ? "" : $"&find={Uri.EscapeDataString(Find.Trim())}")}";

    private List<MigrationRow> Shown => [.. rows
        .Where(r => r.IsIn(Listed) && (PlanId is null || r.PlanId.StartsWith(PlanId, StringComparison.Ordinal)) && r.IsOf(Find, NameOf))
        .OrderBy(r => IsLive ? r.Status.Id : ulong.MaxValue - r.Status.Id)];

    private string Answer
    {
        get
        {
            var s = Queries.Summary();
            (int Count, string State)[] others =
            [
                (s.MovesWaiting, "queued"), (Confirming, "awaiting confirmation"), (Retained, "in the rollback window"),
                (rows.Count(r => r.IsIn("cancelled")), "cancelled"), (rows.Count(r => r.IsIn("rolled-back")), "rolled back"),
            ];
            var last = rows.Where(r => r.Status.Phase.TakesPlace() && double.IsFinite(r.EtaSeconds)).MaxBy(r => r.EtaSeconds);

            // Valkey and Redis move many segments in one job, and a pair of primaries runs one job at a time.
            var jobs = rows.Select(r => r.Status).Where(m => m.Phase is MigrationPhase.Shadowing or MigrationPhase.CuttingOver)
                .DistinctBy(m => (m.From, m.To)).Count();
            var running = Can.HasPrimaries && jobs > 0 ? $"{Show.Of(s.MovesRunning, "slot range")} moving in {Show.Of(jobs, "job")}"
                : $"{s.MovesRunning} running";
            return $"{running}{string.Concat(others.Where(o => o.Count > 0).Select(o => $", {o.Count} {o.State}"))}."
                + (s.CopyBytesPerSecond > 0 ? $" Copying at {Show.ByteRate(s.CopyBytesPerSecond)} (limit {Show.ByteRate(s.Limits.ClusterBytesPerSecond)})." : "")
                + (last is null ? "" : $" The running copies finish at {Ready(last)}.");
        }
    }

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        TakeFleet();
        rows = Queries.Migrations();
        await ReadQueueAsync(cancellation);
        var s = Queries.Summary();
        rates = Queries.MoveRates();
        var (newest, times) = (rates.Count == 0 ? 0 : rates[^1].At.ToUnixTimeMilliseconds(), ChartModels.Millis([.. rates.Select(r => r.At)]));
        rate = new ChartModel($"rate|{newest}", $"Recent copy rate, now {Show.ByteRate(s.CopyBytesPerSecond)}.", "bytes")
        {
            Series = [new ChartSeries("copy rate", "accent", "area", times, [.. rates.Select(r => ChartModels.Known(r.CopyBytesPerSecond))])],
            Limits = [new ChartLimit(s.Limits.ClusterBytesPerSecond, "", "warn")],
        };
        latency = rates.Count(r => double.IsFinite(r.ClientP99Ms)) < 2 ? null : new ChartModel($"p99|{newest}", $"Recent client p99 latency, now {Show.Number(s.ClientP99Ms)} ms.", "ms")
        {
            Series = [new ChartSeries("client p99", "text2", "line", times, [.. rates.Select(r => ChartModels.Known(r.ClientP99Ms))])],
            Limits = s.Limits.ClientP99GuardMicros > 0 ? [new ChartLimit(s.Limits.ClientP99GuardMicros / 1000.0, "", "warn")] : [],
        };
        var cut = rows.Where(r => r.Status.CutOverMicros > 0).OrderByDescending(r => r.Status.Id).Take(ShownPauses).Reverse().ToArray();
        pauses = cut.Length == 0 ? null : new ChartModel($"pauses|{cut[^1].Status.Id}|{cut.Length}", $"Pauses of recent cut-overs, the longest {Show.Duration(TimeSpan.FromMicroseconds(cut.Max(r => r.Status.CutOverMicros)))}.", "ms")
        {
            Categories = [.. cut.Select(r => r.Status.Segment.ToString())],
            Series = [new ChartSeries("pause", "ok", "bar", [], [.. cut.Select(r => (double?)(r.Status.CutOverMicros / 1000.0))])],
        };
        spoken = $"{Show.Of(s.MovesRunning, "migration")} running.";
    }

    private string StateText(string state) => $"{TabName(state)} {rows.Count(r => r.IsIn(state))}";

    // A move in its rollback window is done, but is listed with the running ones, where it can be rolled back.
    private string TabName(string state) => (state, Can.RetainsCopies) switch
    {
        ("running", true) => "Running or reversible",
        ("finished", true) => "Final",
        ("finished", false) => "Done",
        _ => Show.Sentence(state.Replace('-', ' ')),
    };

    private void Go(string state) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("state", state == "running" ? null : state));

    // A rollback belongs to the plan of the migration that it undoes.
    private string? PlanOf(MigrationRow row) =>
        (row.Status.Base == 0 ? row : rows.FirstOrDefault(r => r.Status.Id == row.Status.Base)) is { PlanId.Length: > 0 } own ? Labels.ShortId(own.PlanId) : null;

    private GlossaryEntry? TermOf(MigrationPhase phase) => !Can.RetainsCopies ? null
        : phase == MigrationPhase.Shadowing ? Glossary.Shadowing : phase == MigrationPhase.Retaining ? Glossary.RollbackWindow : null;

    // Real time until the commit or the cancellation: the rollback window is not part of it.
    private static string Took(MigrationStatus m) => m.Log.IsDefaultOrEmpty ? Show.Nothing
        : Show.Duration(TimeSpan.FromMilliseconds((m.Log.FirstOrDefault(e => e.Phase.IsCommitted()) ?? m.Log[^1]).UnixMs - m.Log[0].UnixMs));

    private void Toggle(ulong id) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("move", Opened == id ? (long?)null : (long)id));

    private List<MigrationRow> PausableRows => [.. Shown.Where(r => r.Status.Phase.CanPause() && !r.Status.Paused && (Can.RetainsCopies || r.Status.Phase == MigrationPhase.Preparing))];

    private List<MigrationRow> PausedRows => [.. Shown.Where(r => r.Status.Paused)];

    private List<MigrationRow> CancelableRows => [.. Shown.Where(r => r.Status.Phase.CanCancel())];

    private async Task ActAsync(MoveAction action, MigrationRow row)
    {
        var m = row.Status;
        var parameters = new DialogParameters<ReasonDialog>
        {
            { x => x.Verb, $"{action.Verb} migration" },
            { x => x.IsDestructive, action.IsDestructive },
            { x => x.Happens, action.Happens(m) },
            { x => x.Clients, action.Clients(m) },
            { x => x.Undo, action.Undo() },
            { x => x.Call, action.Call(m) },
            { x => x.Do, async reason => await Rollout.ChangeAsync(m.Id, action.Change, UserName, reason, Gone) is { Done: false } outcome ? outcome.Detail : null },
        };
        var dialog = await Dialogs.ShowAsync<ReasonDialog>(action.Title(m), parameters, Look);
        if (await dialog.Result is { Canceled: false })
        {
            Snackbar.Tell($"{action.Done} the migration of {Terms.Segment(m.Segment.Value)}");
        }

        await ReloadAsync();
    }

    // Those that are shown, one call each; the first refusal ends it and says how far it came.
    private async Task AllAsync(MoveChange change)
    {
        var rows = change switch { MoveChange.Pause => PausableRows, MoveChange.Resume => PausedRows, _ => CancelableRows };
        var (verb, done) = change switch { MoveChange.Pause => ("Pause", "Paused"), MoveChange.Resume => ("Resume", "Resumed"), _ => ("Cancel", "Cancelled") };
        var title = $"{verb} {Show.Of(rows.Count, "migration")}";
        var first = rows[0].Status;
        var parameters = new DialogParameters<ReasonDialog>
        {
            { x => x.Verb, title },
            { x => x.IsDestructive, change == MoveChange.Cancel },
            { x => x.Happens, (string[])[$"Applies to {(Terms.HasPrimaries ? "slots" : "segments")} {string.Join(", ", rows.Take(12).Select(r => Terms.SegmentCell(r.Status.Segment.Value)))}{(rows.Count > 12 ? " and others" : "")}.", !Can.RetainsCopies ? MoveAction.AtomicEffect(change) : change switch
                {
                    MoveChange.Pause => "Copying pauses. Writes are still replicated to the targets.",
                    MoveChange.Resume => "Copying continues where it stopped.",
                    _ => "The targets discard their partial copies, and the sources keep serving. Completed moves stay.",
                }] },
            { x => x.Clients, "None." },
            { x => x.Undo, change == MoveChange.Pause ? "Resume all." : change == MoveChange.Resume ? "Pause all." : "Use “Move to…” on the Plans page." },
            { x => x.Call, MoveAction.Of(first).First(a => a.Change == change).Call(first) },
            { x => x.Do, async reason =>
                {
                    for (var i = 0; i < rows.Count; i++)
                    {
                        if (await Rollout.ChangeAsync(rows[i].Status.Id, change, UserName, reason, Gone) is { Done: false } refused)
                        {
                            return $"Stopped after {i} of {rows.Count}, at {Terms.Segment(rows[i].Status.Segment.Value)}: {refused.Detail}";
                        }
                    }

                    return null;
                } },
        };
        var dialog = await Dialogs.ShowAsync<ReasonDialog>(title, parameters, Look);
        if (await dialog.Result is { Canceled: false })
        {
            Snackbar.Tell($"{done} {Show.Of(rows.Count, "migration")}");
        }

        await ReloadAsync();
    }

    private string Left(MigrationRow row) => row.Status switch
    {
        { Phase: MigrationPhase.Retaining, Log.Length: > 0 } => $"Rollback possible for {Show.Seconds(Math.Ceiling(Math.Max(0, RetainedUntil(row.Status) - Time.GetUtcNow().ToUnixTimeMilliseconds()) / 1000.0))}",
        { Phase: MigrationPhase.CuttingOver } => "now",
        _ => Show.Seconds(row.EtaSeconds),
    };

    private long RetainedUntil(MigrationStatus m) =>
        m.RetainUntilUnixMs > 0 ? m.RetainUntilUnixMs : m.Log[^1].UnixMs + (1000L * Queries.Summary().Limits.RetainSeconds);

    // Copies run on real time, the page shows model time.
    private string Ready(MigrationRow row) => Queries.Summary() is var s ? Zone.Eta(s.Now, s.ClockFactor * row.EtaSeconds, s.ClockFactor * row.EtaSpreadSeconds) : "";

    // The log is written in real time, the page shows model time.
    private string At(MigrationRow row, PhaseEntry entry) =>
        Zone.ClockSeconds(row.StartedAt + (Queries.Summary().ClockFactor * TimeSpan.FromMilliseconds(entry.UnixMs - row.Status.Log[0].UnixMs)));

    // Each entry with the time until the next; the last of one that runs counts until now.
    private IEnumerable<(PhaseEntry Entry, string Took)> Timeline(MigrationStatus m) => m.Log.Select((entry, i) =>
        (entry, i + 1 < m.Log.Length ? Show.Duration(TimeSpan.FromMilliseconds(m.Log[i + 1].UnixMs - entry.UnixMs))
            : m.Phase.IsEnded() ? "" : Show.Duration(TimeSpan.FromMilliseconds(Math.Max(0, Time.GetUtcNow().ToUnixTimeMilliseconds() - entry.UnixMs)))));

    private async Task EditLimitsAsync()
    {
        var parameters = new DialogParameters<LimitsDialog>
        {
            { x => x.Limits, Queries.Summary().Limits },
            { x => x.Do, async limits => await Rollout.SetLimitsAsync(_ => limits, UserName, Gone) is { Done: false } outcome ? outcome.Detail : null },
        };
        var dialog = await Dialogs.ShowAsync<LimitsDialog>("Migration limits", parameters, Look);
        if (await dialog.Result is { Canceled: false })
        {
            Snackbar.Tell("Changed the limits");
        }

        await ReloadAsync();
    }

    // The size of an atomic move is measured just before its copy begins.
    private bool IsSized(MigrationStatus m) => Can.RetainsCopies || m.Log.Any(e => e.Phase == MigrationPhase.Shadowing);

    private string Origin(PhaseEntry entry, MigrationRow row) => string.Join(" · ", new[]
    {
        Can.HasPrimaries ? "" : $"meta log index {Show.Count((long)entry.RaftIndex)}",
        entry.By.Length > 0 ? $"by {entry.By}" : "",
        entry.Reason.Length > 0 ? Zone.InText(entry.Reason, row.StartedAt) : "",
    }.Where(part => part.Length > 0));

    // What a running move waits for, or why one did not complete.
    private string? Note(MigrationStatus m) => !m.Phase.IsEnded() && m.WaitingFor is { Length: > 0 } waiting ? $"Waiting: {waiting}"
        : !Can.RetainsCopies && m.Phase is MigrationPhase.Aborting or MigrationPhase.Aborted ? m.Log.LastOrDefault(e => e.Reason.Length > 0)?.Reason
        : null;

    private static double Progress(MigrationStatus m) => m.Phase switch
    {
        MigrationPhase.Shadowing => m.TotalBytes > 0 ? Math.Clamp((double)m.CopiedBytes / m.TotalBytes, 0, 1) : 0,
        MigrationPhase.Done => 1,
        _ => 0.5,
    };

    private static string PhaseTone(MigrationPhase phase) => phase switch
    {
        _ when phase.IsCommitted() => "ok",
        MigrationPhase.Aborting or MigrationPhase.Aborted or MigrationPhase.RollingBack or MigrationPhase.RolledBack => "warn",
        _ => "",
    };
}
