using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Capacity;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>Three primaries, of which noon needs five.</summary>
internal sealed class FakeCapacity : ICapacityQueries
{
    public static readonly DateTimeOffset Midnight = new(2026, 3, 4, 0, 0, 0, TimeSpan.Zero);

    public bool IsMeasured { get; set; } = true;

    public CapacityReport? Latest => IsMeasured ? Report(null) : null;

    public static CapacityReport Report(CapacityWhatIf? whatIf)
    {
        var today = new DateOnly(2026, 3, 4);
        int Peak(DateOnly day) => (int)Math.Ceiling(5 * (whatIf?.On(day) ?? 1));
        var report = new CapacityReport(
            Midnight, 3,
            [
                .. Enumerable.Range(0, 24).Select(hour => hour == 12
                    ? new CapacityHour(Midnight.AddHours(hour), Peak(today), 3, CapacityLimit.Cpu, Peak(today))
                    : new CapacityHour(Midnight.AddHours(hour), 3, 3, CapacityLimit.Memory, 3)),
            ],
            [.. Enumerable.Range(1, 7).Select(today.AddDays)
                .Select(day => new CapacityDay(day, Peak(day), 4, 20, CapacityLimit.Cpu, ["<b>Sale"]))],
            [new(CapacityLimit.Cpu, Midnight.AddHours(12), Midnight.AddHours(12)), new(CapacityLimit.Memory, null, null)])
        {
            HasForecast = true,
            HistoryDays = 7,
            Covers = [.. Enumerable.Range(0, 8).Select(today.AddDays)],
            Savings = new CapacitySavings(168, 5, 3.2, 302, 151),
            PrimaryLoss = new PrimaryLoss(LossOutcome.Saturates, "n1", 1.2, Midnight.AddHours(12)),
            WhatIf = whatIf,
        };
        return report with { Summary = CapacityText.Summary(report) };
    }

    public Task<CapacityReport?> ReportAsync(CapacityWhatIf? whatIf, CancellationToken cancellation) =>
        Task.FromResult(IsMeasured ? Report(whatIf) : null);
}
