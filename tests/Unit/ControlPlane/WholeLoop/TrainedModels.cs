using System.Collections.Concurrent;
using System.IO.Hashing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Prediction.Forecasts;

namespace ShardConsole.Unit.ControlPlane.WholeLoop;

/// <summary>
/// Trains each distinct history once per process. Every test reads the state from its own folder, as after a restart, so the order of
/// the tests changes no result.
/// </summary>
internal static class TrainedModels
{
    /// <summary>A state has some megabytes, and a soak draws hundreds of histories.</summary>
    private const int MaxCached = 48;

    private static readonly ConcurrentDictionary<(UInt128 Frames, DateTimeOffset Now, string Zone), LearntState> States = [];

    /// <param name="frames">What was written to the history.</param>
    public static async Task InstallAsync(
        IReadOnlyCollection<FrameRow> frames, HistoryStore history, ForecastOptions options, DataFolder folder, DateTimeOffset now)
    {
        if (frames.Count == 0)
        {
            return;
        }

        var file = new ForecastStateFile(folder, NullLogger<ForecastStateFile>.Instance);
        var key = (Hash(frames), now, options.Zone.Id);
        if (States.TryGetValue(key, out var trained))
        {
            lock (trained)
            {
                file.Save(LoadMetric.Cpu, trained with { Sources = history.ReadSourcesVersion() });
            }

            return;
        }

        // On a clock that stands still, one turn trains every segment and saves the state.
        var learner = new MetricLearner(
            LoadMetric.Cpu, history, options, new() { Zone = options.Zone }, file, new FakeTimeProvider(), TimeSpan.Zero);
        trained = await learner.TurnAsync(ForecastInput.Floor(now), history.Oldest!.Value, [], _ => { }, default);
        if (States.Count < MaxCached)
        {
            States[key] = trained;
        }
    }

    private static UInt128 Hash(IEnumerable<FrameRow> frames)
    {
        var hash = new XxHash128();
        foreach (var frame in frames)
        {
            hash.Append(frame.Data);
        }

        return hash.GetCurrentHashAsUInt128();
    }
}
