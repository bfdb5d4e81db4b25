using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Dashboard.Calls;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Quality;

/// <summary>Starts a backtest, follows it and shows the newest result. It follows by itself: the page around it reads days of history, and that seldom.</summary>
public sealed partial class BacktestCard
{
    private const int Days = 3;
    private const int EveryMinutes = 60;

    private BacktestView? view;

    /// <summary>What is forecast: the name of a <see cref="LoadMetric"/>.</summary>
    [Parameter]
    [EditorRequired]
    public string Metric { get; set; } = "";

    [Inject]
    private IBacktestDesk Desk { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    private DateTimeOffset Now => Queries.Summary().Now;

    /// <summary>The calls that its buttons make.</summary>
    internal static NamedCall[] Calls(LoadMetric metric) =>
    [
        new("Run backtest", new ApiCall("POST", $"/api/v1/forecasts/backtest?metric={metric.ToString().ToLowerInvariant()}&days={Days}&every={EveryMinutes}")),
        new("Cancel backtest", new ApiCall("DELETE", "/api/v1/forecasts/backtest")),
    ];

    /// <inheritdoc/>
    protected override async Task OnInitializedAsync()
    {
        Desk.Changed += OnChanged;
        await base.OnInitializedAsync();
    }

    private protected override async Task LoadAsync(CancellationToken cancellation) => view = await Desk.ViewAsync(cancellation);

    private Task StartAsync() => SayAsync(Desk.Start(Enum.Parse<LoadMetric>(Metric), Days, EveryMinutes, UserName));

    private Task CancelAsync() => SayAsync(Desk.Cancel());

    private Task SayAsync(Outcome outcome)
    {
        Snackbar.Add(outcome.Detail, outcome.Done ? Severity.Normal : Severity.Warning);
        return ReloadAsync();
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        Desk.Changed -= OnChanged;
        base.Dispose(disposing);
    }
}
