using System.Globalization;
using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Capacity;

/// <summary>How many primaries are needed in the next day and weeks.</summary>
public sealed partial class CapacityPage
{
    private static readonly double[] Factors = [0.5, 1, 1.25, 1.5, 2, 3, 5, 10];

    private CapacityReport? report;
    private ChartModel? hours;
    private ChartModel? days;

    /// <summary>The what-if's factor on the traffic.</summary>
    [SupplyParameterFromQuery(Name = "factor")]
    public string? Factor { get; set; }

    /// <summary>The only day to which the factor applies.</summary>
    [SupplyParameterFromQuery(Name = "day")]
    public string? Day { get; set; }

    [Inject]
    private ICapacityQueries Source { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    private protected override TimeSpan Throttle => TimeSpan.FromSeconds(5);

    private CapacityWhatIf? WhatIf => double.TryParse(Factor, CultureInfo.InvariantCulture, out var factor)
        && factor is >= CapacityWhatIf.MinFactor and <= CapacityWhatIf.MaxFactor ? new(factor, Urls.Day(Day)) : null;

    private string Query => WhatIf is not { } asked ? ""
        : string.Create(CultureInfo.InvariantCulture, $"?factor={asked.Factor}{(asked.Day is { } day ? $"&day={day:O}" : "")}");

    private string Answer => report is null ? "Waiting for the first measurement…"
        : (report.WhatIf is { Factor: not 1 } asked ? $"With {FactorText(asked.Factor)} traffic on {DayText(asked.Day)}: " : "")
            + Zone.InText(report.Summary, report.At);

    private IEnumerable<DateOnly?> Days => report!.Covers.Select(day => (DateOnly?)day).Prepend(null);

    private string SavingsNote => report!.Savings is not { } savings ? "needs a day of history"
        : $"{(savings.Money is { } money ? $"worth {Show.Ratio(money)}, " : "")}in {Show.Of((savings.Hours + 12) / 24, "day")}, "
            + $"against {savings.FixedPrimaries} fixed {report.Nouns.Primaries}";

    private string? SplitNote => (report!.Needed.Max(hour => hour.Primaries), report.Needed.Max(hour => hour.PrimariesEvenSplit)) switch
    {
        var (placed, even) when even > placed =>
            $"The peak needs {report.Nouns.Size(placed)} with slots placed by load, and {even} with slots split evenly by count. "
            + $"Placing by load {(report.SplitByCount ? "would save" : "saves")} {report.Nouns.Size(even - placed)}.",
        _ => null,
    };

    /// <inheritdoc/>
    protected override Task OnParametersSetAsync() => Loaded && report?.WhatIf != WhatIf ? ReloadAsync() : Task.CompletedTask;

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        report = await Source.ReportAsync(WhatIf, cancellation);
        hours = report is null ? null : CapacityCharts.Hours(report);
        days = report is { Days.Count: > 0 } ? CapacityCharts.Days(report, Zone.Midnight) : null;
    }

    private static string FactorText(double factor) => $"{Show.Number(factor)}×";

    private static string DayText(DateOnly? day) => day?.ToString("ddd d MMM", CultureInfo.InvariantCulture) ?? "every day";

    private string When(DateTimeOffset? at) => at is not { } time ? "Not foreseen"
        : time < report!.At.AddDays(1) ? Show.Sentence(Zone.Ahead(time, report.At))
        : DayText(DateOnly.FromDateTime(Zone.WallClock(time.AddHours(12))));

    private string NoteOf(CapacityEnd end) => end.Earliest is not null && end.Earliest != end.At ? $"possible from {When(end.Earliest)}"
        : end.At is not null ? "leaves the comfort zone at today's size"
        : end.Resource == Core.Capacity.CapacityLimit.Cpu && report!.UntilRebalanced is not null ? "once slots have moved"
        : $"within {(report!.Days.Count > 0 ? Show.Of(report.Days.Count, "day") : report.HasForecast ? "a day" : "an hour")}";

    private void PickFactor(string text) => Go(Array.Find(Factors, factor => FactorText(factor) == text), WhatIf?.Day);

    private void PickDay(string text) => Go(WhatIf?.Factor ?? 2, Days.First(day => DayText(day) == text));

    private void Go(double factor, DateOnly? day) => Navigation.NavigateTo(
        Navigation.GetUriWithQueryParameters(new Dictionary<string, object?>
        {
            ["factor"] = factor == 1 ? null : factor,
            ["day"] = factor == 1 ? null : day?.ToString("O", CultureInfo.InvariantCulture),
        }),
        replace: true);
}
