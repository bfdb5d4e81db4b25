using System.Text.Json;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Dialogs;

/// <summary>"Move to…": previews a manual move while it is typed, proposes it, and opens the plan.</summary>
public sealed partial class MoveDialog
{
    private const string BySegments = "Segments", BySlots = "Slots", ByKey = "Key", ByTag = "Hash tag";

    private readonly Deed deed = new();
    private readonly List<(string Value, string Label)> targets = [];
    private string kind = BySegments;
    private string text = "";
    private string to = MoveRequest.Best;
    private string reason = "";
    private bool pin;
    private bool isPreviewing;
    private MoveProposal? preview;
    private string? problem;

    /// <summary>The segments that are selected at first.</summary>
    [Parameter]
    public IReadOnlyList<int> Segments { get; set; } = [];

    /// <summary>The operator who proposes the plan.</summary>
    [Parameter]
    public string By { get; set; } = "";

    [CascadingParameter]
    private IMudDialogInstance Dialog { get; set; } = null!;

    [Inject]
    private IPlanBench Bench { get; set; } = null!;

    [Inject]
    private IClusterQueries Queries { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    private ClusterTerms Terms => Queries.Summary().Terms;

    private string[] Kinds => Terms.HasPrimaries ? [BySlots, ByKey, ByTag] : [BySegments, BySlots, ByKey, ByTag];

    private string Example => kind switch
    {
        ByKey => "cart:4471",
        ByTag => "{tenant-3}",
        _ => "7, 16-31",
    };

    /// <summary>Null while the text selects nothing.</summary>
    private MoveRequest? Request => (kind, MoveRequest.ParseNumbers(text)) switch
    {
        _ when text.Length == 0 => null,
        (ByKey, _) => new MoveRequest { Keys = [text], To = to },
        (ByTag, _) => new MoveRequest { Tags = [text.Trim()], To = to },
        (BySlots, { } numbers) => new MoveRequest { Slots = numbers, To = to },
        (BySegments, { } numbers) => new MoveRequest { Segments = numbers, To = to },
        _ => null,
    };

    internal static Task OpenAsync(IDialogService dialogs, IEnumerable<int> segments, string by) => dialogs.ShowAsync<MoveDialog>(
        "Move to…", new DialogParameters<MoveDialog> { { x => x.Segments, segments.ToList() }, { x => x.By, by } }, DialogLook.Form);

    /// <inheritdoc/>
    protected override Task OnInitializedAsync()
    {
        var (terms, names) = (Terms, Queries.Nodes().ToDictionary(node => node.Id, node => node.Name));
        foreach (var shard in Queries.Shards().OrderBy(shard => shard.Id))
        {
            var place = names.TryGetValue(shard.Leader, out var node) ? terms.Place(shard.Id, node) : terms.Shard(shard.Id);
            targets.Add((terms.Shard(shard.Id), double.IsFinite(shard.Now) ? $"{place} (load now: {terms.Load(shard.Now)})" : place));
        }

        var numbers = SlotSet.Of(Segments);
        if (terms.HasPrimaries && Segments.Count > 0)
        {
            var layout = Queries.OwnLayout() ?? SlotLayout.Even(Queries.Map().SegmentCount);
            numbers = MoveSelection.SlotsOf(Segments.Select(segment => new SegmentId((ushort)segment)), layout);
        }

        (kind, text) = (Kinds[0], string.Join(", ", numbers.Ranges));
        return PreviewAsync();
    }

    private Task PickKindAsync(string picked)
    {
        (kind, text) = (picked, picked == kind ? text : "");
        return PreviewAsync();
    }

    // One preview runs at a time, and is repeated if the input has changed meanwhile.
    private async Task PreviewAsync()
    {
        if (isPreviewing)
        {
            return;
        }

        isPreviewing = true;
        (string, string, string) previewed;
        do
        {
            previewed = (kind, text, to);
            var attempt = new Deed();
            await attempt.DoAsync(PredictAsync);
            (problem, preview) = (attempt.Failure, attempt.Failure is null ? preview : null);
        }
        while (previewed != (kind, text, to));
        isPreviewing = false;
    }

    private async Task<string?> PredictAsync()
    {
        if (Request is not { } request)
        {
            preview = null;
            return text.Length == 0 ? null : $"Enter numbers or ranges from 0 to {Slot.Count - 1}, such as {Example}.";
        }

        (var outcome, preview) = await Bench.PreviewMoveAsync(request, CancellationToken.None);
        return ProblemOf(outcome);
    }

    private async Task ProposeAsync()
    {
        if (Request is not { } request)
        {
            return;
        }

        await deed.DoAsync(async () =>
        {
            var (outcome, proposal) = await Bench.MoveAsync(request with { Pin = pin, Reason = reason }, By, CancellationToken.None);
            if (proposal?.Id is { } id)
            {
                Dialog.Close();
                Navigation.NavigateTo(Urls.Plan(Labels.ShortId(id)));
            }

            return ProblemOf(outcome);
        });
        problem = deed.Failure;
    }

    // An invalid request's text begins with the name of its field in REST.
    private static string? ProblemOf(Outcome outcome) => outcome.Code switch
    {
        null => null,
        "invalid" => outcome.Detail.Split(": ", 2)[^1],
        _ => outcome.Detail,
    };

    private Task ShowCallAsync()
    {
        var body = JsonSerializer.Serialize((Request ?? new()) with { Pin = pin, Reason = reason }, JsonSerializerOptions.Web);
        return ShowCallDialog.OpenAsync(Dialogs, new ApiCall("POST", "/api/v1/plans/move", body));
    }
}
