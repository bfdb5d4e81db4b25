using System.Text.Json;
using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;
using MudBlazor;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.ControlPlane.Dashboard.Live;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Settings;

/// <summary>What will change if I change this? Edits stay in the page until they are saved as one version.</summary>
public sealed partial class SettingsPage
{
    private const int DryRunDays = 30;
    private const string DraftName = "settings";
    private const string StillLooking = "The effect on plans is still being calculated.";
    private const string NotificationsTab = "notifications";
    private const string ServersTab = "servers";
    private static readonly string[] AllTabs = ["planning", "approval", "rollout", "scaling", ServersTab, "policies", "windows", "constraints", NotificationsTab];

    private readonly Dictionary<AutoApplyPolicy, PolicyDryRun> runs = [];
    private SettingsForm? form;
    private SettingsPreview? preview;
    private bool isLooking;
    private int looks;
    private IReadOnlyList<SettingsVersion> versions = [];

    /// <summary>One of the tabs.</summary>
    [SupplyParameterFromQuery(Name = "tab")]
    public string? Tab { get; set; }

    [Inject]
    private ISettingsDesk Desk { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    [Inject]
    private IJSRuntime Js { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    private string[] Tabs => Can.HasPrimaries ? AllTabs : [.. AllTabs.Except([ServersTab])];

    private string TabWord => Tabs.Contains(Tab) ? Tab! : Tabs[0];

    private IReadOnlyList<string> MaintenanceNames => [.. (form?.Windows ?? []).Where(w => w.Kind == WindowKind.Maintenance).Select(w => w.Name)];

    // Saving shows its own call.
    private List<NamedCall> Calls => !IsAdministrator ? [] : TabWord == NotificationsTab
        ?
        [
            new("Test a webhook", new ApiCall("POST", "/api/v1/webhooks/1/test")),
            new("Disable a webhook", new ApiCall("PATCH", "/api/v1/webhooks/1", """{"enabled":false}""")),
        ]
        : [.. versions.Take(1).Select(v => new NamedCall($"Undo version {v.Version}", new ApiCall("POST", $"/api/v1/settings/versions/{v.Version}/undo", "{}", Desk.Current().Etag)))];

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        var view = Desk.Current();
        if (form is null)
        {
            form = new SettingsForm(view);
            await TakeBackAsync(form, cancellation);
        }
        else if (form.View.Etag != view.Etag)
        {
            form = form.On(view);
            await LookAheadAsync(cancellation);
        }

        versions = await Desk.VersionsAsync(cancellation);
        foreach (var policy in form.Policies.Where(p => !runs.ContainsKey(p)))
        {
            runs[policy] = await Desk.DryRunAsync(policy, DryRunDays, cancellation);
        }
    }

    private void Go(string tab) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("tab", tab == Tabs[0] ? null : tab), replace: true);

    private Task Set(SettingField field, string text)
    {
        form!.Set(field, text);
        return PreviewAsync();
    }

    private Task PutPolicy(int place, AutoApplyPolicy policy) => Policies([.. form!.Policies.Select((p, i) => i == place ? policy : p)]);

    private Task AddPolicy()
    {
        var number = form!.Policies.Count + 1;
        return Policies([.. form.Policies, new AutoApplyPolicy($"policy {number}", false, 5, 1_000_000_000, 0.9, 10)]);
    }

    private Task Policies(IReadOnlyList<AutoApplyPolicy> policies)
    {
        form!.Policies = policies;
        return PreviewAsync();
    }

    private Task PutWindow(WindowRule old, WindowRule? window)
    {
        form!.Windows = [.. form.Windows.Select(w => w == old ? window : w).OfType<WindowRule>()];
        return PreviewAsync();
    }

    private async Task EditWindowAsync(WindowRule? window)
    {
        var parameters = new DialogParameters<WindowDialog> { { x => x.Rule, window }, { x => x.ZoneName, Zone.Zone.Id } };
        var dialog = await Dialogs.ShowAsync<WindowDialog>(window is null ? "Add window" : $"Edit {window.Name}", parameters, DialogLook.Form);
        if (await dialog.Result is { Canceled: false, Data: WindowRule edited })
        {
            form!.Windows = window is null ? [.. form.Windows, edited] : [.. form.Windows.Select(w => w == window ? edited : w)];
            await PreviewAsync();
        }
    }

    private Task PutServers(object rules)
    {
        form!.Servers = (IReadOnlyList<ServerRule>)rules;
        return PreviewAsync();
    }

    private Task PutConstraint(ConstraintRule old, ConstraintRule? rule)
    {
        form!.Constraints = [.. form.Constraints.Select(c => c == old ? rule : c).OfType<ConstraintRule>()];
        return PreviewAsync();
    }

    private async Task EditConstraintAsync(ConstraintRule? rule)
    {
        var parameters = new DialogParameters<ConstraintDialog> { { x => x.Rule, rule }, { x => x.Members, Queries.Nodes() }, { x => x.SegmentCount, Queries.Map().SegmentCount } };
        var dialog = await Dialogs.ShowAsync<ConstraintDialog>(rule is null ? "Add constraint" : $"Edit {rule.Name}", parameters, DialogLook.Form);
        if (await dialog.Result is { Canceled: false, Data: ConstraintRule edited })
        {
            form!.Constraints = rule is null ? [.. form.Constraints, edited] : [.. form.Constraints.Select(c => c == rule ? edited : c)];
            await PreviewAsync();
        }
    }

    /// <summary>A change in a line: what a window, policy or constraint was and is stands in the answer of REST, not here.</summary>
    private string ShortChange(string change)
    {
        var whole = change.IndexOf('{', StringComparison.Ordinal);
        var text = whole < 0 ? change : change[..whole].TrimEnd(' ', ':').Replace(": added as", ": added", StringComparison.Ordinal).Replace(": changed to", ": changed", StringComparison.Ordinal);
        var name = text.IndexOf(": ", StringComparison.Ordinal);
        if (name > 0 && form!.View.Fields.FirstOrDefault(f => f.Name == text[..name]) is { } field)
        {
            text = $"{field.Label}: {string.Join(" → ", text[(name + 2)..].Split(" → ").Select(value => SettingsForm.Spoken(field, value)))}";
        }

        return text.Length > 90 ? text[..90] + "…" : text;
    }

    private string WordsOf(ConstraintRule rule) => rule.Kind switch
    {
        ConstraintKind.Exclude => $"Move nothing to {string.Join(", ", NodeChoice.Of(rule, Queries.Nodes()).Select(node => node.Label))}",
        ConstraintKind.Pin => $"Never move {Named(rule)}",
        ConstraintKind.Together => $"Move {Named(rule)} only as a group",
        _ => $"Keep {Named(rule)} in different shards",
    };

    private static string Named(ConstraintRule rule) => rule.Tags.Count > 0
        ? string.Join(", ", rule.Tags.Take(12).Concat(rule.Segments.Count > 0 ? [Named(rule with { Tags = [] })] : [])) :
        $"{(rule.Segments.Count == 1 ? "segment" : "segments")} {string.Join(", ", rule.Segments.Take(12))}{(rule.Segments.Count > 12 ? $" and {rule.Segments.Count - 12} more" : "")}";

    /// <summary>What was changed and not saved when the page had to be loaded again.</summary>
    private async Task TakeBackAsync(SettingsForm fresh, CancellationToken cancellation)
    {
        if (await Drafts.TakeAsync(Js, DraftName, cancellation) is not { } draft)
        {
            return;
        }

        if (!fresh.TakeBack(draft))
        {
            Snackbar.Tell("Another user saved the settings. Redo your changes to windows, policies and constraints", Severity.Warning);
        }

        await LookAheadAsync(cancellation);
    }

    // What approves plans without a person, as it is saved.
    private List<string> Acting => form!.View.Values is { AutoApply: true } saved
        ? [.. saved.Policies.Where(p => p.Enabled).Select(p => p.Name), .. saved.Steering ? ["leader balancing"] : Array.Empty<string>()] : [];

    private async Task PreviewAsync()
    {
        await LookAheadAsync(Gone);
        await ReloadAsync();
        StateHasChanged();
    }

    // What differs is known at once, what follows takes a plan to tell: nothing waits for it. And the changes are kept, should the page have to be loaded again.
    private async Task LookAheadAsync(CancellationToken cancellation)
    {
        var (turn, edited) = (++looks, form is { Changes: > 0 } ? form.Values : null);
        var problems = edited is null ? null : SettingsCatalog.Problems(edited, form!.View.Values);
        preview = problems is null ? null : new SettingsPreview(problems, problems.Count > 0 ? [] : SettingsCatalog.Changes(form!.View.Values, edited!), []);
        var asks = isLooking = problems is { Count: 0 };
        await Drafts.KeepAsync(Js, DraftName, edited is null ? null : form!.Draft(), cancellation);
        var found = asks ? await Desk.PreviewAsync(edited!, cancellation) : preview;
        if (turn == looks)
        {
            (preview, isLooking) = (found, false);
        }
    }

    private Task Discard()
    {
        form = new SettingsForm(Desk.Current());
        return PreviewAsync();
    }

    private async Task SaveAsync()
    {
        var edited = form!;
        var verb = $"Save {Show.Of(edited.Changes, "change")}";
        var parameters = new DialogParameters<ReasonDialog>
        {
            { x => x.Verb, verb },
            { x => x.IsDestructive, false },
            { x => x.Happens, [.. preview!.Changes.Select(ShortChange), .. isLooking ? [StillLooking] : preview.Effects.Select(e => Zone.InText(e, Queries.Summary().Now))] },
            { x => x.Clients, "No impact. Settings affect only planning and approval." },
            { x => x.Undo, "Undo the version on this page, unless a later one changes the same settings." },
            { x => x.Call, new ApiCall("PUT", "/api/v1/settings", JsonSerializer.Serialize(edited.Values, SettingsJson.Options), edited.View.Etag) },
            { x => x.Do, reason => PutAsync(edited, reason) },
        };
        var dialog = await Dialogs.ShowAsync<ReasonDialog>(verb, parameters, DialogLook.Form);
        if (await dialog.Result is { Canceled: false })
        {
            await Discard();
        }
    }

    private async Task<string?> PutAsync(SettingsForm edited, string reason)
    {
        var outcome = await Desk.SaveAsync(edited.Values, edited.View.Etag, UserName, reason, Gone);
        if (outcome.Done)
        {
            Snackbar.Tell($"Saved version {outcome.Id}");
        }

        return outcome.Done ? null : outcome.Code == "changed" ? "Another user saved the settings first. Close this dialog to review their changes; your edits are kept." : outcome.Detail;
    }

    // Two people have decided the rule of four eyes then, and it binds nobody as it was.
    private async Task AgreeAsync()
    {
        var now = Desk.Current();
        var outcome = await Desk.SaveAsync(now.Values with { LoosenedFourEyes = null }, now.Etag, UserName, "confirmed", Gone);
        Snackbar.Tell(outcome.Done ? "The new two-person approval rule now applies to everyone" : outcome.Detail, outcome.Done ? Severity.Normal : Severity.Warning);
        await ReloadAsync();
    }

    private async Task UndoAsync(SettingsVersion version)
    {
        var outcome = await Desk.UndoAsync(version.Version, Desk.Current().Etag, UserName, $"undo of version {version.Version}", Gone);
        Snackbar.Tell(outcome.Done ? $"Undid version {version.Version}" : outcome.Detail, outcome.Done ? Severity.Normal : Severity.Warning);
        await Discard();
    }

    private static GlossaryEntry? TermOf(SettingField field) => field.Name switch
    {
        "thresholdMillicores" => Glossary.ShardingThreshold,
        "comfortZone" => Glossary.ComfortZone,
        _ => null,
    };

    private bool Applies(SettingField field) => field.Name switch
    {
        "steering" => Queries.Summary().Controls.ChangesReplicas,
        "backOffP99Ms" => Can.CountsCommands,
        _ => true,
    };
}
