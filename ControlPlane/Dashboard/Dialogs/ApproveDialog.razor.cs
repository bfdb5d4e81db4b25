using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Dialogs;

/// <summary>Approves a plan by its hash, now or at a time. Says what will happen before, and asks again when the plan changed meanwhile.</summary>
public sealed partial class ApproveDialog : IDisposable
{
    private PlanDetail? plan;
    private PlanEta? eta;
    private DateTimeOffset now;
    private string comment = "";
    private readonly Deed deed = new();
    private bool isLoaded;
    private bool changed;
    private bool isRetiming;
    private MigrationLimits? limits;

    /// <summary>Hash of the plan, or its short name.</summary>
    [Parameter]
    [EditorRequired]
    public string PlanId { get; set; } = "";

    /// <summary>When it starts; null: as the plan suggests, or at once if it suggests nothing or is scheduled.</summary>
    [Parameter]
    public DateTimeOffset? StartAt { get; set; }

    /// <summary>The plan's suggested start is not offered.</summary>
    [Parameter]
    public bool StartsNow { get; set; }

    /// <summary>Who approves.</summary>
    [Parameter]
    public string By { get; set; } = "";

    [CascadingParameter]
    private IMudDialogInstance Dialog { get; set; } = null!;

    [Inject]
    private IPlanDesk Plans { get; set; } = null!;

    [Inject]
    private IPlanBench Bench { get; set; } = null!;

    [Inject]
    private IClusterQueries Queries { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private DisplayZone Zone { get; set; } = null!;

    private MigrationLimits Limits => Queries.Summary().Limits;

    // What was refused because it is decided, or no longer holds, is not asked about again.
    private bool Closed => deed.IsBusy || (changed && plan?.Summary.State != (isRetiming ? PlanState.Scheduled : PlanState.Proposed));

    private DateTimeOffset? Schedule => StartAt ?? (!isRetiming && !StartsNow && plan?.Summary.StartAt > now ? plan.Summary.StartAt : null);

    private DateTimeOffset? Begins => eta is { Obstacle: not null, Start: { } delayed } ? delayed : Schedule;

    /// <summary>When the last move begins, where the plan is carried out in its own time and that is later than its start.</summary>
    private DateTimeOffset? LastStart => Schedule is { } at && at == plan!.Summary.StartAt && plan.Moves.Max(m => m.BeginsAt) is { } last && last - at >= TimeSpan.FromMinutes(1) ? last : null;

    private ApiCall Call => new(
        "POST", $"/api/v1/plans/{plan!.Summary.Id}/approve",
        JsonSerializer.Serialize(new { startAt = Schedule?.ToString("yyyy-MM-ddTHH:mm:ssK", CultureInfo.InvariantCulture), reason = comment }), plan.Etag);

    /// <inheritdoc/>
    protected override async Task OnInitializedAsync()
    {
        Queries.Changed += OnChanged;
        await LoadAsync();
        isRetiming = plan?.Summary.State == PlanState.Scheduled;
        await PreviewAsync();
        isLoaded = true;
    }

    /// <summary>Opens the dialog, and reports an approval.</summary>
    internal static async Task<bool> AskAsync(
        IDialogService dialogs, ISnackbar snackbar, string plan, string by, DateTimeOffset? at, bool startsNow = false)
    {
        var name = Labels.ShortId(plan);
        var parameters = new DialogParameters<ApproveDialog>
        {
            { x => x.PlanId, plan }, { x => x.StartAt, at }, { x => x.StartsNow, startsNow }, { x => x.By, by },
        };
        var dialog = await dialogs.ShowAsync<ApproveDialog>($"{(at is null ? "Approve" : "Schedule")} plan {name}", parameters, DialogLook.Form);
        if (await dialog.Result is not { Canceled: false, Data: string done })
        {
            return false;
        }

        snackbar.Tell($"{done} plan {name}");
        return true;
    }

    /// <summary>Stops following.</summary>
    public void Dispose() => Queries.Changed -= OnChanged;

    private async Task LoadAsync()
    {
        (now, limits) = (Queries.Summary().Now, Limits);
        plan = await Plans.FindAsync(PlanId, CancellationToken.None);
    }

    private async Task PreviewAsync() =>
        eta = plan is null ? null : (await Bench.PreviewStartAsync(plan.Summary.Id, PlanTiming.At, Schedule, CancellationToken.None)).Eta;

    private void OnChanged()
    {
        if (Limits != limits)
        {
            _ = InvokeAsync(FollowLimitsAsync);
        }
    }

    // Only how long it takes: the plan stays the one that was looked at, with its state and its ETag.
    private async Task FollowLimitsAsync()
    {
        var inForce = Limits;
        var newer = await Plans.FindAsync(PlanId, CancellationToken.None);
        limits = inForce;
        if (plan is not null && newer is not null)
        {
            plan = plan with { Summary = plan.Summary with { Seconds = newer.Summary.Seconds } };
            await PreviewAsync();
            StateHasChanged();
        }
    }

    private async Task ApproveAsync(DateTimeOffset? at)
    {
        var done = await deed.DoAsync(async () =>
        {
            // A suggested start that has passed means "as soon as possible". A chosen one does not.
            if (at <= Queries.Summary().Now && at != plan!.Summary.StartAt)
            {
                return "That time has passed. Choose a later one, or start the plan now.";
            }

            // The checks compute before they first wait, and the dialog would show nothing meanwhile.
            await Task.Yield();
            var outcome = await Plans.ApproveAsync(plan!.Summary.Id, plan.Etag, at, By, comment.Trim(), CancellationToken.None);
            changed = outcome.Code is "changed" or "stale" || (outcome.Code == "conflict" && !isRetiming);
            return outcome.Done ? null : outcome.Detail;
        });
        if (done)
        {
            var verb = at is null ? "Approved" : "Scheduled";
            Dialog.Close(DialogResult.Ok(plan!.Summary is { FourEyes: not null, RequestedBy: null } ? "Requested approval of" : verb));
        }
        else if (deed.Failure is not null)
        {
            await LoadAsync();
        }
    }

    private string NodeNames(Func<PlanMove, NodeId> of)
    {
        var names = Queries.Nodes().ToDictionary(n => n.Id, n => n.Name);
        return string.Join(", ", plan!.Moves.Select(of).Distinct().Select(id => names.GetValueOrDefault(id, "an unknown node")).Order(StringComparer.Ordinal));
    }
}
