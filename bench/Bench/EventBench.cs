using System.CommandLine;
using System.Globalization;
using System.IO.Compression;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Bench;

/// <summary>
/// Plants recurring spikes (factors 2 to 6, half an hour to an hour and a half) into public series: how large the error within the spikes is with the calendar, compared
/// with no calendar, and how many recurring spikes are proposed after their third occurrence. Public series have recurring spikes of their own: where none was planted a proposal is false
/// if its spike does not come again when it is due next.
/// </summary>
internal static class EventBench
{
    private const int Day = 288;
    private const int Week = 7 * Day;
    private const int MostLooks = 12;

    // How often a spike is planted into each series for the proposals.
    private const int Rounds = 4;

    private const int Seed = 20260301;
    private static readonly DateTimeOffset Monday = new(2026, 3, 2, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(5);

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var data = Given.Data("Folder of the public series");
        var command = new Command("events", "Planted recurring spikes in public series: the error within them with and without the calendar, and proposals.") { data };
        command.SetAction(given => Run(given.GetValue(data)!.FullName));
        return command;
    }

    private static int Run(string data)
    {
        var series = Directory.GetFiles(data, "*5m.csv.gz").Order(StringComparer.Ordinal).SelectMany(Read).Where(v => v.Length >= 16 * Day).ToList();
        var random = new Random(Seed);
        List<Planted> Plants(int apart) => [.. series.Select(v => Plant(v, random, apart)).Where(p => p.Slot >= 0)];
        var results = Plants(0).AsParallel().AsOrdered().Select(Measure).ToList();
        List<Outcome> Found(int apart) => [.. Enumerable.Range(0, Rounds).SelectMany(_ => Plants(apart)).ToList().AsParallel().AsOrdered().Select(p => Propose(p, apart))];
        var (daily, weekly) = (Found(1), Found(7));
        Console.WriteLine("calendar            error within events, ratio to none: median   geometric mean");
        var announced = Print("factor announced", results.Select(r => r.Announced / r.Without));
        var learnt = Print("factor learnt", results.Select(r => r.Learnt / r.Without));
        Console.WriteLine("calendar            error within events, ratio to load: median   geometric mean");
        Print("none", results.Select(r => r.Without / r.Load));
        Print("factor announced", results.Select(r => r.Announced / r.Load));
        Print("factor learnt", results.Select(r => r.Learnt / r.Load));
        PrintByClearness(daily, weekly);
        var looks = series.SelectMany(v => Enumerable.Range(0, MostLooks).Select(k => v.Length - Week - (2 * k * Day)).Where(end => end >= 14 * Day).Select(end => (Values: v, End: end))).ToList();
        var own = looks.AsParallel().AsOrdered().Select(look => Own(look.Values, look.End)).Where(found => found.Count > 0).ToList();
        var wrong = own.Count(found => found.Exists(f => !f.Again)) / (double)looks.Count;
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"proposed after the third occurrence: {Share(daily):0.00} of {daily.Count} daily ones, {Share(weekly):0.00} of {weekly.Count} weekly ones"));
        PrintOracle(looks, own.Count, daily, weekly);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"without any planted: {own.Count / (double)looks.Count:0.000} of {looks.Count} looks, two days apart, end in a proposal; {own.SelectMany(f => f).Average(f => f.Again ? 1.0 : 0):0.00} of these spikes come again when they are due next (half a day later, by chance, {own.SelectMany(f => f).Average(f => f.Chance ? 1.0 : 0):0.00}); looks with one that does not: {wrong:0.000}"));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"RESULT events series={results.Count} error_ratio_announced={announced:0.000} error_ratio_learnt={learnt:0.000} proposed_daily={Share(daily):0.000} proposed_weekly={Share(weekly):0.000} proposed_without={own.Count / (double)looks.Count:0.000} false_proposals={wrong:0.000}"));
        return 0;
    }

    private static double Share(IReadOnlyCollection<Outcome> found) => found.Count == 0 ? double.NaN : found.Average(f => f.IsFound ? 1.0 : 0);

    // What can be found at all depends on how much that time of day differs between days anyway.
    private static void PrintByClearness(List<Outcome> daily, List<Outcome> weekly)
    {
        double[] bounds = [0, 1, 1.5, 2, 3, 5, double.PositiveInfinity];
        Console.WriteLine("the spike's logarithm over the deviation of that time between days: share that is proposed, daily and weekly");
        for (var k = 1; k < bounds.Length; k++)
        {
            List<Outcome> Within(List<Outcome> found) => [.. found.Where(f => f.Spike.Clearness >= bounds[k - 1] && f.Spike.Clearness < bounds[k])];
            var (days, weeks) = (Within(daily), Within(weekly));
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{bounds[k - 1],6:0.0} to {bounds[k],-8:0.0}{Share(days),8:0.00} of {days.Count,-5}{Share(weeks),8:0.00} of {weeks.Count}"));
        }
    }

    // How many can be told by a test that knows the time, the length and the days, if it says yes as often where nothing was planted as the finder does: to as many looks when it asks of every time
    // of a day, as the finder has to, or to as large a share of all these questions.
    private static void PrintOracle(List<(float[] Values, int End)> looks, int proposed, List<Outcome> daily, List<Outcome> weekly)
    {
        var without = looks.AsParallel().AsOrdered().Select(look => new EventOracle(look.Values, look.End)).Select(o => o.Everywhere(1).Concat(o.Everywhere(7)).ToList()).ToList();
        double Least(List<double> clearness) => clearness.OrderDescending().ElementAt((int)((long)proposed * clearness.Count / looks.Count));
        var (anywhere, known) = (Least([.. without.Select(c => c.Max())]), Least([.. without.SelectMany(c => c)]));
        foreach (var (name, found) in new[] { ("daily", daily), ("weekly", weekly) })
        {
            var missed = found.Where(f => !f.IsFound).ToList();
            var others = missed.Where(f => !f.IsNear).ToList();
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{name} ones that a test can tell at the same rate without any: {found.Average(f => f.Clearness > anywhere ? 1.0 : 0):0.000} asking of every time of day, {found.Average(f => f.Clearness > known ? 1.0 : 0):0.000} knowing theirs; {missed.Count} are not proposed: {missed.Count - others.Count} begin up to an hour off, {others.Count(f => f.Clearness <= anywhere)} the first test cannot tell either, {others.Count(f => f.Clearness > anywhere)} it can"));
        }
    }

    // Of next to no load no factor makes a spike: a slot is drawn again until at least half of the mean load is multiplied, by each of three occurrences that many days apart (0: on average
    // over the last three days); slot -1 where there is none.
    private static Planted Plant(float[] values, Random random, int apart)
    {
        var (steps, factor) = (random.Next(6, 19), 2 + (4 * random.NextDouble()));
        var mean = values[Math.Max(0, values.Length - (28 * Day))..].Average(v => (double)v);
        for (var tries = 0; tries < 100; tries++)
        {
            var slot = random.Next(0, Day - 18);
            var last = LastOf(values, slot, steps);
            var loads = Enumerable.Range(0, 3).Select(k => Enumerable.Range(last - (k * Math.Max(1, apart) * Day), steps).Average(i => values[i])).ToList();
            if ((apart == 0 ? loads.Average() : loads.Min()) >= mean / 2)
            {
                return new Planted(values, slot, steps, factor);
            }
        }

        return new Planted(values, -1, steps, factor);
    }

    private static double Print(string name, IEnumerable<double> ratios)
    {
        var sorted = ratios.Where(double.IsFinite).Order().ToList();
        var mean = Math.Exp(sorted.Average(r => Math.Log(Math.Max(r, 0.01))));
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{name,-20}{sorted[sorted.Count / 2],52:0.000}{mean,17:0.000}"));
        return mean;
    }

    private static int LastOf(float[] values, int slot, int steps) => ((values.Length - slot - steps - 1) / Day * Day) + slot;

    // What becomes of three spikes, some days apart, when the third has ended.
    private static Outcome Propose(Planted planted, int apart)
    {
        var (values, last) = ((float[])planted.Values.Clone(), LastOf(planted.Values, planted.Slot, planted.Steps));
        for (var k = 0; k < 3; k++)
        {
            Multiply(values, last - (k * apart * Day), planted);
        }

        var (repeat, end, time) = (apart == 1 ? EventRepeat.Daily : EventRepeat.Weekly, last + planted.Steps, Time(planted.Slot));
        var proposed = Proposals(values[..end]).Where(p => p.Rule.Repeat == repeat).ToList();
        return new Outcome(
            planted, proposed.Exists(p => Apart(p.Rule.Time, time) <= 15), proposed.Exists(p => Apart(p.Rule.Time, time) <= 60), new EventOracle(values, end).Clearness(0, planted.Steps, apart));
    }

    // A weekly spike whose next occurrence is the forecast's.
    private static (double Announced, double Learnt, double Without, double Load) Measure(Planted planted)
    {
        var values = (float[])planted.Values.Clone();
        var last = LastOf(values, planted.Slot, planted.Steps);
        var weekday = (DayOfWeek)(((last / Day) + 1) % 7);
        for (var from = last; from >= 0; from -= 7 * Day)
        {
            Multiply(values, from, planted);
        }

        var rule = new EventRule(EventRepeat.Weekly, default, weekday, 1, Time(planted.Slot));
        var origin = Math.Max(Day, last - 36);
        double Error(IReadOnlyList<CalendarEvent> events)
        {
            var cadence = Cadence.Of(300, Day);
            var core = new StreamCore(new StreamOptions());
            var state = new SeriesState(cadence);
            foreach (var value in values[..origin])
            {
                SeriesIntake.Push(state, value);
            }

            var path = core.PathOf(Day);
            EventForecast.Fill(core, state, Monday + (Step * (origin - 1)), Step, events, path);
            return Enumerable.Range(last, planted.Steps).Sum(i => Math.Abs(values[i] - path.Point[i - origin]));
        }

        CalendarEvent Event(double? factor) => new("planted", rule, Step * planted.Steps, TimeZoneInfo.Utc, factor);
        var without = Error([]);
        return (Error([Event(planted.Factor)]), Error([Event(null)]), without, Enumerable.Range(last, planted.Steps).Sum(i => (double)values[i]));
    }

    // Minutes, the shorter way round the clock.
    private static double Apart(TimeOnly a, TimeOnly b)
    {
        var minutes = Math.Abs((a.ToTimeSpan() - b.ToTimeSpan()).TotalMinutes);
        return Math.Min(minutes, (24 * 60) - minutes);
    }

    private static TimeOnly Time(int slot) => new TimeOnly(0, 0).AddMinutes(5 * slot);

    private static List<EventProposal> Proposals(float[] values)
    {
        var kept = values[Math.Max(0, values.Length - (28 * Day))..];
        return ProposalFinder.Find(kept, Day, Monday + (Step * (values.Length - kept.Length)), Step, TimeZoneInfo.Utc);
    }

    // What is proposed without anything planted: whether it comes again within the week after, and whether the load half a day later would have passed for it.
    private static List<(bool Again, bool Chance)> Own(float[] values, int end) => [.. Proposals(values[..end]).Select(p =>
    {
        var due = (int)((p.Rule.Beginnings(Monday + (Step * end), Monday + (Step * (end + Week)), TimeZoneInfo.Utc).First() - Monday) / Step);
        return (IsThere(values, due, p), IsThere(values, due + (due + (Day / 2) + (int)(p.Length / Step) > values.Length ? -Day / 2 : Day / 2), p));
    })];

    // Whether load rises at least half as far, in logarithms, above the same time of the two weeks before as a proposal says. Of days that it names only the due one is asked.
    private static bool IsThere(float[] values, int from, EventProposal proposal)
    {
        var steps = (int)(proposal.Length / Step);
        double Load(int at) => values.Skip(at).Take(steps).Average();
        var others = Enumerable.Range(1, 14).Where(back => (proposal.Rule.Repeat == EventRepeat.Daily ? back > 3 : back % 7 > 0) && from >= back * Day).Select(back => Load(from - (back * Day))).Order().ToList();
        return Load(from) > Math.Sqrt(proposal.Factor) * others[others.Count / 2];
    }

    private static void Multiply(float[] values, int from, Planted planted)
    {
        for (var i = from; i < from + planted.Steps; i++)
        {
            values[i] *= (float)planted.Factor;
        }
    }

    /// <summary>All series of a set.</summary>
    public static List<float[]> Read(string file)
    {
        var all = new Dictionary<string, List<float>>();
        using var reader = new StreamReader(new GZipStream(File.OpenRead(file), CompressionMode.Decompress));
        reader.ReadLine();
        while (reader.ReadLine() is { } line)
        {
            var fields = line.Split(',');
            (all.TryGetValue(fields[0], out var values) ? values : all[fields[0]] = []).Add(float.Parse(fields[2], CultureInfo.InvariantCulture));
        }

        return [.. all.Values.Select(v => v.ToArray())];
    }

    /// <summary>Whether a planted spike is proposed, or one that begins within an hour of it, and how clear it is to <see cref="EventOracle"/>.</summary>
    private sealed record Outcome(Planted Spike, bool IsFound, bool IsNear, double Clearness);

    private sealed record Planted(float[] Values, int Slot, int Steps, double Factor)
    {
        /// <summary>ln of the factor over the standard deviation, over two weeks, of what it multiplies: of its logarithm, or of that beside the hours around it where they tell more.</summary>
        public double Clearness
        {
            get
            {
                var small = Values[Math.Max(0, Values.Length - (28 * Day))..].Average() / 10;
                double Log(int from, int steps) => Math.Log(Values.Skip(from).Take(steps).DefaultIfEmpty(0).Average() + small);
                double Deviation(Func<int, double> load)
                {
                    var last = LastOf(Values, Slot, Steps);
                    var loads = Enumerable.Range(0, 14).Select(back => last - (back * Day)).Where(at => at >= 12).Select(load).ToList();
                    return Math.Sqrt(loads.Average(l => Math.Pow(l - loads.Average(), 2)));
                }

                double Around(int at) => (Log(at - 12, 12) + Log(at + Steps, 12)) / 2;
                return Math.Log(Factor) / Math.Max(0.001, Math.Min(Deviation(at => Log(at, Steps)), Deviation(at => Log(at, Steps) - Around(at))));
            }
        }
    }
}
