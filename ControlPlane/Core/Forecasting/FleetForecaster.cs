using System.Collections.Concurrent;
using ShardConsole.ControlPlane.Core.Forecasting.Days;
using ShardConsole.ControlPlane.Core.Forecasting.Packing;
using ShardConsole.ControlPlane.Core.Forecasting.Quality;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>
/// What is learnt of all segments of one metric. New buckets are appended; nothing is fitted anew that need not be. A segment's forecast depends on its own values,
/// and on the cluster's <see cref="PeakReturns"/>; the number of threads changes nothing. Days and weeks are those of the zone of the options: the states hold buckets by
/// the numbers of <see cref="LocalBuckets"/>. Only the states that are being worked on are unpacked. Not safe for concurrent use.
/// </summary>
internal sealed class FleetForecaster
{
    /// <summary>Persisted; "SCFS" and a format version.</summary>
    private const long Magic = 0x0005_5346_4353;

    /// <summary>Persisted; the format without packing, which is still read.</summary>
    private const long MagicUnpacked = 0x0004_5346_4353;

    /// <summary>Persisted; the format without cycles, which is still read.</summary>
    private const long MagicWithoutCycles = 0x0003_5346_4353;

    private static readonly Cadence FiveMinutes = Cadence.Of((int)ForecastInput.Bucket.TotalSeconds, ForecastSteps.BucketsPerDay);

    /// <summary>Days that a forecast may look back.</summary>
    private const int KeptDays = 28;

    private readonly PackedSeries[] states;
    private readonly StreamOptions options;
    private readonly LocalBuckets buckets;
    private SeriesPacker? packer;

    private FleetForecaster(PackedSeries[] states, DateTimeOffset from, DateTimeOffset end, StreamOptions options) =>
        (this.states, From, End, this.options, buckets) = (states, from, end, options, new LocalBuckets(options.Zone));

    /// <summary>Beginning of the history that was learnt from when it was last fitted as a whole.</summary>
    public DateTimeOffset From { get; }

    /// <summary>End of the last bucket that was learnt from.</summary>
    public DateTimeOffset End { get; private set; }

    /// <summary>Number of segments.</summary>
    public int SegmentCount => states.Length;

    /// <summary>Values that were refused because they were negative or infinite.</summary>
    public long Refused => states.Sum(s => s.Refused);

    /// <summary>Bytes of all states.</summary>
    public long SizeBytes => states.Sum(s => s.SizeBytes);

    /// <summary>Days since the first measured bucket that is still remembered.</summary>
    public double HistoryDays => states.Length == 0 ? 0 : (double)Math.Min(KeptDays * ForecastSteps.BucketsPerDay, states.Max(s => s.Length)) / ForecastSteps.BucketsPerDay;

    /// <summary>Segments whose history was taken in and is not learnt yet: the profile of their last days speaks for them until <see cref="Learn"/> comes to them.</summary>
    public int Waiting => states.Count(s => s.Waits);

    private SeriesPacker Packer => packer ??= new SeriesPacker(FiveMinutes);

    /// <summary>Learns from a whole history.</summary>
    /// <param name="progress">Called with the number of segments done, from any thread; null: nobody asks.</param>
    public static FleetForecaster Fit(ForecastInput input, StreamOptions options, CancellationToken cancellation, Action<int>? progress = null)
    {
        var fleet = Take(input, options, cancellation);
        fleet.Learn(() => false, cancellation, progress ?? (_ => { }));
        return fleet;
    }

    /// <summary>Takes a whole history in. Learning from it takes far longer, see <see cref="Waiting"/>.</summary>
    public static FleetForecaster Take(ForecastInput input, StreamOptions options, CancellationToken cancellation) =>
        Take([.. input.History.Select(h => h.Length)], s => input.History[s], input.Now, options, cancellation);

    /// <summary>The same from columns, without a second copy of the history.</summary>
    /// <param name="columns">[time][segment], 5 minutes each; the last one ends at <paramref name="now"/>.</param>
    public static FleetForecaster Take(float[][] columns, DateTimeOffset now, StreamOptions options, CancellationToken cancellation) =>
        Take(
            [.. Enumerable.Repeat(columns.Length, columns.Length == 0 ? 0 : columns[0].Length)],
            s => Array.ConvertAll(columns, column => column[s]), now, options, cancellation);

    /// <summary>Spares the training of each segment whose history has only changed by a factor; see <see cref="Rescaling"/>.</summary>
    /// <param name="trained">Of as many segments. It is not changed.</param>
    /// <param name="isCut">The history begins later only because its oldest part has aged out.</param>
    /// <param name="isEnough">Asked before each segment, from any thread. The remaining segments wait for training.</param>
    public void Rescale(FleetForecaster trained, bool isCut, Func<bool> isEnough, CancellationToken cancellation)
    {
        var dropped = isCut ? (int)((From - trained.From) / ForecastInput.Bucket) : 0;
        Each(states.Length, options, cancellation, (s, worker) =>
        {
            if (!isEnough())
            {
                worker.MaybeRescale(states[s], trained.states[s], dropped);
            }
        });
    }

    /// <summary>Learns segments that wait for it, until that is enough.</summary>
    /// <param name="isEnough">Asked before each segment, from any thread.</param>
    /// <param name="progress">Called with the number of segments done in all, from any thread.</param>
    public void Learn(Func<bool> isEnough, CancellationToken cancellation, Action<int> progress)
    {
        int[] waiting = [.. Enumerable.Range(0, states.Length).Where(s => states[s].Waits)];
        var done = states.Length - waiting.Length;
        Each(waiting.Length, options, cancellation, (k, worker) =>
        {
            if (!isEnough())
            {
                worker.Fit(states[waiting[k]]);
                progress(Interlocked.Increment(ref done));
            }
        });
    }

    /// <summary>Learns from buckets that follow on <see cref="End"/>; those of a segment that waits are taken in.</summary>
    /// <param name="columns">[time][segment], 5 minutes each; NaN = gap.</param>
    public void Advance(IReadOnlyList<float[]> columns, CancellationToken cancellation)
    {
        var next = buckets.NextAt(End);
        var laid = buckets.Lay(columns, End);
        Each(states.Length, options, cancellation, (s, worker) => worker.Advance(states[s], laid, s, next));
        End += ForecastInput.Bucket * columns.Count;
    }

    /// <summary>Learns everything anew from the values that are remembered: for another model, whose own errors make its bands.</summary>
    /// <param name="progress">Called with the number of segments done, from any thread.</param>
    public void Refit(CancellationToken cancellation, Action<int> progress)
    {
        var done = 0;
        Each(states.Length, options, cancellation, (s, worker) =>
        {
            if (states[s].HasLoad && !states[s].Waits)
            {
                worker.Fit(states[s]);
            }

            progress(Interlocked.Increment(ref done));
        });
    }

    /// <summary>Puts what was learnt anew of some segments in the place of what was known of them.</summary>
    /// <param name="segments">Their numbers here, in the order of <paramref name="fresh"/>, which ends when this one does.</param>
    public void Replace(IReadOnlyList<int> segments, FleetForecaster fresh)
    {
        if (fresh.End != End || fresh.SegmentCount != segments.Count)
        {
            throw new ArgumentException($"{fresh.SegmentCount} segments that were learnt until {fresh.End:u} do not fit {segments.Count} until {End:u}.", nameof(fresh));
        }

        for (var k = 0; k < segments.Count; k++)
        {
            states[segments[k]] = fresh.states[k];
        }
    }

    /// <summary>The forecast from <see cref="End"/> on, one per segment.</summary>
    public SegmentForecast[] Forecast(CancellationToken cancellation)
    {
        var forecasts = new SegmentForecast[states.Length];
        Forecast((s, forecast) => forecasts[s] = forecast, cancellation);
        return forecasts;
    }

    /// <summary>The same, one segment at a time.</summary>
    /// <param name="take">Called with each segment's number and forecast, from any thread.</param>
    public void Forecast(Action<int, SegmentForecast> take, CancellationToken cancellation)
    {
        var highest = states.Where(s => s.HasLoad).OrderByDescending(s => s.Largest).Take(PeakReturns.SampledSegments);
        var returnRate = PeakReturns.RateOf(Unpacked(highest));
        var ahead = buckets.Ahead(End, ForecastSteps.BucketsPerDay);
        var horizon = Math.Max(ForecastSteps.BucketsPerDay, ahead.Max());
        Each(states.Length, options, cancellation, (s, worker) => take(s, worker.Forecast(states[s], horizon, ahead, returnRate)));
    }

    /// <summary>What is known of some segments together, or of all (null); null where one is asked about that there is not, or none.</summary>
    public HorizonReport? Report(IReadOnlyCollection<int>? segments)
    {
        if (segments is not null && (segments.Count == 0 || segments.Any(s => s < 0 || s >= states.Length)))
        {
            return null;
        }

        var asked = segments is null ? states : [.. segments.Select(s => states[s])];
        var longest = asked.Length == 0 ? 0 : asked.Max(a => a.Length);
        HorizonTally[] tallies = [.. FiveMinutes.Grid.Select((_, g) => new HorizonTally(g, options))];
        var trained = Array.FindAll(asked, a => a.HasLoad && !a.Waits);
        foreach (var (i, state) in Unpacked(trained).Index())
        {
            Array.ForEach(tallies, tally => tally.Add(state, isSampled: i % BandCoverage.Every(trained.Length) == 0));
        }

        return new HorizonReport(
            asked.Length, (double)Math.Min(KeptDays * ForecastSteps.BucketsPerDay, longest) / ForecastSteps.BucketsPerDay, KeptDays, asked.Sum(a => a.Refused), asked.Sum(a => a.Gaps),
            [.. FiveMinutes.Grid.Select((h, g) => tallies[g].Result((int)(h * ForecastInput.Bucket.TotalMinutes)))])
        {
            Cycles = DetectedCycle.Of(asked.SelectMany(a => a.Cycles), FiveMinutes),
        };
    }

    /// <summary>What makes a segment hard to forecast, in words; empty: nothing that can be told. Null for a segment that there is not.</summary>
    public string? HabitOf(int segment) =>
        segment >= 0 && segment < states.Length ? Habit.Of(Packer.Unpack(states[segment])) : null;

    /// <summary>Writes everything, so that <see cref="Read"/> goes on bit for bit.</summary>
    public void Write(BinaryWriter writer)
    {
        writer.Write(Magic);
        writer.Write(options.Zone.Id);
        writer.Write(buckets.NextAt(End));
        writer.Write(From.ToUnixTimeSeconds());
        writer.Write(End.ToUnixTimeSeconds());
        writer.Write(states.Length);
        foreach (var state in states)
        {
            state.Write(writer);
        }
    }

    /// <summary>Reads what <see cref="Write"/> wrote; null where it is of another form.</summary>
    /// <exception cref="InvalidDataException">It was learnt in another zone, or under other rules of the zone; or it cannot be.</exception>
    public static FleetForecaster? Read(BinaryReader reader, StreamOptions options)
    {
        var magic = reader.ReadInt64();
        if (magic is not (Magic or MagicUnpacked or MagicWithoutCycles))
        {
            return null;
        }

        var zone = reader.ReadString();
        if (zone != options.Zone.Id)
        {
            throw new InvalidDataException($"The models were trained in time zone {zone}, but {options.Zone.Id} is configured.");
        }

        var next = reader.ReadInt64();
        var from = DateTimeOffset.FromUnixTimeSeconds(reader.ReadInt64());
        var end = DateTimeOffset.FromUnixTimeSeconds(reader.ReadInt64());
        var count = reader.ReadInt32();
        if (count is < 0 or > Slot.Count)
        {
            throw new InvalidDataException($"The state has {count} segments; the limit is {Slot.Count}.");
        }

        if (next != new LocalBuckets(options.Zone).NextAt(end))
        {
            throw new InvalidDataException($"The rules of time zone {zone} have changed since the models were trained.");
        }

        var (states, worker) = (new PackedSeries[count], new SegmentWorker(FiveMinutes, options));
        for (var s = 0; s < count; s++)
        {
            states[s] = magic == Magic
                ? PackedSeries.Read(reader, FiveMinutes)
                : worker.Upgrade(SeriesState.Read(reader, FiveMinutes, hasCycles: magic == MagicUnpacked));
        }

        return new FleetForecaster(states, from, end, options);
    }

    private static FleetForecaster Take(
        int[] lengths, Func<int, float[]> historyOf, DateTimeOffset now, StreamOptions options, CancellationToken cancellation)
    {
        var states = new PackedSeries[lengths.Length];
        var buckets = new LocalBuckets(options.Zone);
        var layouts = lengths.Distinct().ToDictionary(length => length, length =>
        {
            var start = now - (ForecastInput.Bucket * length);
            return (First: buckets.NextAt(start), Order: buckets.Order(start, length));
        });
        Each(states.Length, options, cancellation, (s, worker) =>
        {
            var (first, order) = layouts[lengths[s]];
            states[s] = worker.Take(historyOf(s), order, first);
        });
        return new FleetForecaster(states, now - (ForecastInput.Bucket * lengths.DefaultIfEmpty().Max()), now, options);
    }

    // Each state is valid until the next one.
    private IEnumerable<SeriesState> Unpacked(IEnumerable<PackedSeries> series) => series.Select(s => Packer.Unpack(s));

    private static void Each(int count, StreamOptions options, CancellationToken cancellation, Action<int, SegmentWorker> work)
    {
        // No scheduler: that of the caller, who knows which threads may compute.
        var parallel = new ParallelOptions { CancellationToken = cancellation, MaxDegreeOfParallelism = Environment.ProcessorCount, TaskScheduler = null };

        // The loop asks for a new worker several times a second, and each has a megabyte of tables.
        var idle = new ConcurrentStack<SegmentWorker>();
        Parallel.For(0, count, parallel, () => idle.TryPop(out var worker) ? worker : new SegmentWorker(FiveMinutes, options), (s, _, worker) =>
        {
            work(s, worker);
            return worker;
        }, idle.Push);
    }
}
