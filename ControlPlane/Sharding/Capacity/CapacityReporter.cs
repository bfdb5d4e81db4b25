using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Sharding.Capacity;

/// <summary>Computes one capacity report.</summary>
/// <param name="calendar">Converts between days and times. Nothing is read through it.</param>
internal sealed class CapacityReporter(
    CapacityBasis basis, IReadOnlyList<DayTotals> past, IReadOnlyList<FleetEvent> events, DailyTotals calendar, CapacityWhatIf? whatIf)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly DateTimeOffset now = basis.Board.MadeAt;
    private readonly SizeRules rules = basis.Rules;

    /// <summary>Other days are assumed to spread over the segments like the next peak.</summary>
    private readonly StepDemand peak = basis.Steps.MaxBy(step => step.Cpu.Total)!;

    /// <param name="keysOf">Names the keys of a segment.</param>
    public CapacityReport Report(double price, Func<int, string> keysOf)
    {
        var own = Needs();
        IReadOnlyList<StepDemand> steps = basis.IsSplitByCount ? [.. basis.Steps.Select(step => step.Placed())] : basis.EvenSteps;
        var other = new CapacityReporter(basis with { Steps = steps }, past, events, calendar, whatIf).Needs();
        var (placed, even) = basis.IsSplitByCount ? (other, own) : (own, other);
        var (field, hot) = (basis.Board.Field, basis.Steps.Index().FirstOrDefault(s => s.Item.Times(Traffic(s.Index)).Cpu.HasHotSegment));
        var report = own with
        {
            Needed =
            [
                .. own.Needed.Select((hour, i) =>
                    hour with { Primaries = placed.Needed[i].Primaries, PrimariesEvenSplit = even.Needed[i].Primaries }),
            ],
            Days = [.. placed.Days.Zip(even.Days, (day, split) => day with { PrimariesEvenSplit = split.Primaries })],
            HasPrimaries = basis.Board.Members.Any(member => member.IsPrimary is not null),
            SplitByCount = basis.IsSplitByCount,
            HotTenant = hot.Item is null ? null
                : keysOf(Enumerable.Range(0, field.SegmentCount).MaxBy(segment => field.Means(LoadRole.Lead, segment)[hot.Index])),
            Savings = Savings(price),
            PrimaryLoss = PrimaryLoss.Worst(basis.Board, Traffic),
            HostLoss = DomainLoss.Worst(basis.Board, Traffic, member => member.Host),
            ZoneLoss = DomainLoss.Worst(basis.Board, Traffic, member => member.Member.Zone),
        };
        bool Fits(StepDemand step, int index) => step.Times(Traffic(index)).Need(rules.Minimum).Primaries <= rules.Present;
        report = report with { IsRisk = report.IsShort && basis.LikelySteps.Value.Select(Fits).All(fits => fits) };
        return report with { Summary = CapacityText.Summary(report) };
    }

    private double Traffic(int step) => whatIf?.On(calendar.DayOf(basis.Steps[step].Start)) ?? 1;

    private CapacityReport Needs()
    {
        var schedule = SizeSchedule.Of([.. basis.Steps.Select((step, k) => step.Times(Traffic(k)))], rules);
        var weeks = new WeeklyForecast(
            [.. past.Select(day => day.Quiet).Where(day => day.Day < calendar.DayOf(now))],
            past.Select(day => day.Quiet).FirstOrDefault(day => day.Day == calendar.DayOf(now)));
        var hours = Hours(schedule).ToList();
        var days = Enumerable.Range(1, weeks.Reach).Select(ahead => DayOf(weeks, ahead, hours)).ToList();
        CapacityEnd EndOf(CapacityLimit resource) => new(
            resource, FirstShort(resource, schedule.Steps.Concat(days.Select(day => day.Expected))),
            FirstShort(resource, schedule.Steps.Concat(days.SelectMany(day => new[] { day.Expected, day.High }))));

        return new CapacityReport(
            now, rules.Present, hours, days.ConvertAll(day => day.Row),
            [EndOf(CapacityLimit.Cpu), EndOf(CapacityLimit.Memory)])
        {
            HasForecast = basis.Board.Reactive is null,
            Covers = [.. basis.Steps.Select(step => calendar.DayOf(step.Start)).Union(days.Select(day => day.Row.Day))],
            HistoryDays = weeks.HistoryDays,
            LeadMinutes = rules.Lead.TotalMinutes,
            WhatIf = whatIf,
        };
    }

    private IEnumerable<CapacityHour> Hours(SizeSchedule schedule)
    {
        var first = now.AddTicks(-(now.UtcTicks % Hour.Ticks));
        for (var at = first; at < schedule.Steps[^1].End && at < first.AddDays(1); at += Hour)
        {
            var steps = Enumerable.Range(0, schedule.Steps.Count)
                .Where(k => schedule.Steps[k].Start < at + Hour && schedule.Steps[k].End > at).ToList();
            var need = steps.Select(k => schedule.Needs[k]).MaxBy(n => (n.Primaries, n.LimitedBy));
            yield return new CapacityHour(at, need.Primaries, rules.Present, need.LimitedBy, steps.Max(k => schedule.Sizes[k]))
            {
                Demand = steps.Max(k => schedule.Steps[k].InPrimaries()),
            };
        }
    }

    private (CapacityDay Row, StepDemand Expected, StepDemand High) DayOf(WeeklyForecast weeks, int ahead, List<CapacityHour> nextHours)
    {
        var day = calendar.DayOf(now).AddDays(ahead);
        var (start, end) = (calendar.TimeOf(day), calendar.TimeOf(day.AddDays(1)));
        var announced = EventColumns.Announced(events, start, end);
        var shares = announced.Select(e => ShareOf(e.Segments?.Select(segment => (int)segment.Value))).ToList();
        double Factor(int hour) => announced.Zip(shares)
            .Where(e => e.First.From < calendar.TimeOf(day, hour) + Hour && e.First.To > calendar.TimeOf(day, hour))
            .Aggregate(whatIf?.On(day) ?? 1, (factor, e) => factor * (1 + (e.Second * (e.First.Factor - 1))));

        // The hours that the next 24 cover are taken from there, so that the two never contradict each other.
        var hours = nextHours.FindAll(hour => calendar.DayOf(hour.At) == day);
        var cpu = weeks.PeakOf(day, Factor);
        var rest = weeks.PeakOf(day, hour => hours.Exists(known => known.At >= calendar.TimeOf(day, hour)) ? 0 : Factor(hour));

        // The size is that of the day's end. Shrinking data are not counted on.
        var stored = basis.SegmentBytes.Sum();
        var data = stored > 0 ? 1 + (Math.Max(0, weeks.BytesPerDay) * (end - now).TotalDays / stored) : 1;
        StepDemand At(double load, Demand? margin = null) => Like(load, data, margin) with { Start = start, Span = end - start };

        // With the margin of the next peak, a day that is like tomorrow needs as much.
        var expected = At(rest.Expected, peak.Cpu);

        var need = hours.Select(hour => new Need(hour.Primaries, hour.LimitedBy)).Append(expected.Need(rules.Minimum))
            .MaxBy(n => (n.Primaries, n.LimitedBy));
        var (low, high) = (At(cpu.Low).Need(rules.Minimum).Primaries, At(cpu.High).Need(rules.Minimum).Primaries);
        return (
            new CapacityDay(
                day, need.Primaries, Math.Min(low, need.Primaries), Math.Max(high, need.Primaries), need.LimitedBy,
                [.. announced.Select(e => e.Name).Distinct()])
            {
                Demand = hours.Select(hour => hour.Demand).Append(expected.InPrimaries()).Max(),
            },
            expected, At(cpu.High));
    }

    private double ShareOf(IEnumerable<int>? segments)
    {
        var (field, step) = (basis.Board.Field, basis.Steps.Index().MaxBy(s => s.Item.Cpu.Total).Index);
        return segments is null || peak.Cpu.Total <= 0 ? 1
            : segments.Where(s => s < field.SegmentCount).Sum(s => field.Means(LoadRole.Lead, s)[step]) / peak.Cpu.Total;
    }

    /// <summary>The demand at a total CPU load, and at a multiple of today's data.</summary>
    /// <param name="margin">The demand whose safety margin it gets; null for none.</param>
    private StepDemand Like(double cpu, double data, Demand? margin)
    {
        var traffic = peak.Times(peak.Cpu.Total > 0 ? cpu / peak.Cpu.Total : 0).Resources;
        var first = traffic[0] with
        {
            Total = cpu,
            OwnMargin = margin?.OwnMargin ?? 0,
            SharedMargin = margin?.SharedMargin ?? 0,
        };

        // A cache's memory is counted in whole servers, and does not grow.
        var memory = basis.Steps[0].Resources.Where(d => d.Resource == CapacityLimit.Memory).Select(d => d.Times(d.Room > 1 ? data : 1));
        return peak with { Resources = [first, .. memory, .. traffic.Skip(1).Where(demand => demand.Resource != CapacityLimit.Memory)] };
    }

    private DateTimeOffset? FirstShort(CapacityLimit resource, IEnumerable<StepDemand> steps) => steps
        .Where(step => step.Resources.Any(demand =>
            (demand.Resource == CapacityLimit.ReplicaCpu ? CapacityLimit.Cpu : demand.Resource) == resource
                && demand.Primaries() > rules.Present))
        .Select(step => (DateTimeOffset?)(step.Start > now ? step.Start : now)).FirstOrDefault();

    private CapacitySavings? Savings(double price)
    {
        var near = basis.Steps.LastOrDefault(step => step.Start < now + Hour, basis.Steps[0]);
        var hours = past.SelectMany(day => day.Measured).Where(hour => hour.Hour >= now.AddDays(-7)).DistinctBy(hour => hour.Hour)
            .Select(hour => Like(hour.Cpu, 1, near.Cpu) with { Start = hour.Hour, Span = Hour }).ToList();
        if (hours.Count < 24)
        {
            return null;
        }

        // At this resolution, any lead time would start each scale-out a whole hour early. It is added exactly instead.
        var advised = SizeSchedule.Of(hours, rules with { Present = hours[0].Need(rules.Minimum).Primaries, Lead = TimeSpan.Zero });
        var used = advised.ServerHours + (advised.Changes.Sum(change => Math.Max(0, change.To - change.From)) * rules.Lead.TotalHours);
        var size = Math.Max(rules.Present, advised.Sizes.Max());
        var saved = Math.Max(0, (size * hours.Count) - used) * (1 + basis.Replicas);
        return new CapacitySavings(hours.Count, size, Math.Min(size, used / hours.Count), saved, price > 0 ? saved * price : null);
    }
}
