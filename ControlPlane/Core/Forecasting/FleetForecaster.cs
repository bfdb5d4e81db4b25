using ShardConsole.ControlPlane.Core.Forecasting.Quality;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>
/// What is learnt of all segments of one metric. New buckets are appended; nothing is fitted anew that need not be. A segment's forecast depends on its own values,
/// and on the <see cref="FleetShape"/> while it is younger than a day; the number of threads changes nothing. Days and weeks are those of the zone of the options: the states hold buckets by
/// the numbers of <see cref="LocalBuckets"/>. Not safe for concurrent use.
/// </summary>
internal sealed class FleetForecaster
{
    /// <summary>Persisted; "SCFS" and a format version.</summary>
    private const long Magic = 0x0004_5346_4353;

    /// <summary>Persisted; the format without cycles, which is still read.</summary>
    private const long MagicWithoutCycles = 0x0003_5346_4353;

    private static readonly Cadence FiveMinutes = Cadence.Of((int)ForecastInput.Bucket.TotalSeconds, ForecastSteps.BucketsPerDay);

    /// <summary>Days that a forecast may look back.</summary>
    private const int KeptDays = 28;

    private readonly SeriesState[] states;
    private readonly StreamOptions options;
    private readonly LocalBuckets buckets;

    private FleetForecaster(SeriesState[] states, DateTimeOffset from, DateTimeOffset end, StreamOptions options) =>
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

    /// <summary>Learns from a whole history.</summary>
    /// <param name="progress">Called with the number of segments done, from any thread; null: nobody asks.</param>
    public static FleetForecaster Fit(ForecastInput input, StreamOptions options, CancellationToken cancellation, Action<int>? progress = null)
    {
        var fleet = Take(input, options, cancellation);
        fleet.Learn(() => false, cancellation, progress ?? (_ => { }));
        return fleet;
    }

    /// <summary>Takes a whole history in. Learning from it takes far longer, see <see cref="Waiting"/>.</summary>
    public static FleetForecaster Take(ForecastInput input, StreamOptions options, CancellationToken cancellation)
    {
        var states = new SeriesState[input.History.Length];
        var buckets = new LocalBuckets(options.Zone);
        var starts = input.History.Select(h => h.Length).Distinct().ToDictionary(length => length, length => input.Now - (ForecastInput.Bucket * length));
        var orders = starts.ToDictionary(s => s.Key, s => buckets.Order(s.Value, s.Key));
        Each(states.Length, options, cancellation, (s, core) =>
        {
            var history = input.History[s];
            var order = orders[history.Length];
            var leading = Array.FindIndex(order, k => k != LocalBuckets.Skipped && float.IsFinite(history[k]) && history[k] >= 0);
            var state = states[s] = new SeriesState(FiveMinutes) { First = buckets.NextAt(starts[history.Length]) + Math.Max(0, leading) };
            foreach (var k in order)
            {
                SeriesIntake.Push(state, k == LocalBuckets.Skipped ? float.NaN : history[k]);
            }

            if (state.Largest > 0)
            {
                core.Prepare(state);
            }
        });
        var longest = input.History.Length == 0 ? 0 : input.History.Max(h => h.Length);
        return new FleetForecaster(states, input.Now - (ForecastInput.Bucket * longest), input.Now, options);
    }

    /// <summary>Learns segments that wait for it, until that is enough.</summary>
    /// <param name="isEnough">Asked before each segment, from any thread.</param>
    /// <param name="progress">Called with the number of segments done in all, from any thread.</param>
    public void Learn(Func<bool> isEnough, CancellationToken cancellation, Action<int> progress)
    {
        int[] waiting = [.. Enumerable.Range(0, states.Length).Where(s => states[s].Waits)];
        var done = states.Length - waiting.Length;
        Each(waiting.Length, options, cancellation, (k, core) =>
        {
            if (!isEnough())
            {
                core.Fit(states[waiting[k]]);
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
        Each(states.Length, options, cancellation, (s, core) =>
        {
            for (var k = 0; k < laid.Count; k++)
            {
                var state = states[s];
                if (state.Length == 0)
                {
                    state.First = next + k;
                }

                if (state.Waits)
                {
                    SeriesIntake.Push(state, laid[k][s]);
                }
                else
                {
                    core.Append(state, laid[k][s]);
                }
            }
        });
        End += ForecastInput.Bucket * columns.Count;
    }

    /// <summary>Learns everything anew from the values that are remembered: for another model, whose own errors make its bands.</summary>
    /// <param name="progress">Called with the number of segments done, from any thread.</param>
    public void Refit(CancellationToken cancellation, Action<int> progress)
    {
        var done = 0;
        Each(states.Length, options, cancellation, (s, core) =>
        {
            if (states[s].Largest > 0 && !states[s].Waits)
            {
                core.Fit(states[s]);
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
        var shape = FleetShape.Of(states, new StreamCore(options));
        var ahead = buckets.Ahead(End, ForecastSteps.BucketsPerDay);
        var horizon = Math.Max(ForecastSteps.BucketsPerDay, ahead.Max());
        Each(states.Length, options, cancellation, (s, core) => forecasts[s] = SegmentForecast.Of(states[s], core, core.PathOf(horizon), ahead, shape));
        return forecasts;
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
        return new HorizonReport(
            asked.Length, (double)Math.Min(KeptDays * ForecastSteps.BucketsPerDay, longest) / ForecastSteps.BucketsPerDay, KeptDays, asked.Sum(a => a.Refused), asked.Sum(a => a.Gaps),
            [.. FiveMinutes.Grid.Select((h, g) => HorizonQuality.Of((int)(h * ForecastInput.Bucket.TotalMinutes), g, asked, options))])
        {
            Cycles = DetectedCycle.Of(asked),
        };
    }

    /// <summary>What makes a segment hard to forecast, in words; empty: nothing that can be told. Null for a segment that there is not.</summary>
    public string? HabitOf(int segment) => segment >= 0 && segment < states.Length ? Habit.Of(states[segment]) : null;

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
        if (magic is not (Magic or MagicWithoutCycles))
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

        var states = new SeriesState[count];
        for (var s = 0; s < count; s++)
        {
            states[s] = SeriesState.Read(reader, FiveMinutes, hasCycles: magic == Magic);
        }

        return new FleetForecaster(states, from, end, options);
    }

    private static void Each(int count, StreamOptions options, CancellationToken cancellation, Action<int, StreamCore> work)
    {
        // No scheduler: that of the caller, who knows which threads may compute.
        var parallel = new ParallelOptions { CancellationToken = cancellation, MaxDegreeOfParallelism = Environment.ProcessorCount, TaskScheduler = null };
        Parallel.For(0, count, parallel, () => new StreamCore(options), (s, _, core) =>
        {
            work(s, core);
            return core;
        }, _ => { });
    }
}
