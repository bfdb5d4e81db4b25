using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Import;

/// <summary>Imports the history of redis_exporter, after a preview.</summary>
public sealed partial class PrometheusCard
{
    private string url = "", selector = "{job=\"valkey\"}", user = "", password = "", token = "", ca = "", headers = "";
    private int? days = PrometheusSource.DefaultDays;
    private PrometheusPreview? preview;
    private string? failure;
    private bool isBusy;

    [Parameter]
    public EventCallback OnImported { get; set; }

    [Inject]
    private IHistoryLoader Desk { get; set; } = null!;

    private protected override Task LoadAsync(CancellationToken cancellation) => Task.CompletedTask;

    // What is imported must be what was previewed.
    private void Forget() => preview = null;

    private async Task ImportAsync(bool isDryRun)
    {
        var source = new PrometheusSource(
            url, selector, days, user, password, token, ca,
            headers.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));
        (isBusy, failure) = (true, null);
        try
        {
            (var outcome, preview) = await Desk.ImportAsync(source, isDryRun, UserName, Gone);
            failure = outcome.Done ? null : outcome.Detail;
            await (preview?.Id is null ? Task.CompletedTask : OnImported.InvokeAsync());
        }
        finally
        {
            isBusy = false;
        }
    }
}
