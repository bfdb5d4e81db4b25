using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Counts and weighs the keys of moves in the background, so that polls and halts are not held up. One caller at a time.</summary>
internal sealed class MoveMeter(ClusterClient client, TimeProvider time)
{
    /// <summary>A round trip to a saturated source takes half a second, and each further job costs it another fork.</summary>
    private const int CountedAtOnce = 16;

    /// <summary>Moves that are not measured by then are left to the next job.</summary>
    private static readonly TimeSpan MeasureFor = TimeSpan.FromSeconds(2);

    /// <summary>A result that the scheduler has not used by then may be outdated.</summary>
    private static readonly TimeSpan FreshFor = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ShortWait = TimeSpan.FromMilliseconds(500);

    // By the source's id.
    private readonly Dictionary<string, Task<(List<(ulong, MoveSize)> Sizes, long EndedAt)>> running = [];

    public static Obstacle ObstacleOf(Server server, ServerException e) =>
        new($"{server.Name}: {e.Message}", IsFinal: e.Fault is ServerFault.Denied or ServerFault.UnknownCommand);

    /// <summary>Starts the measurements whose source has none running. True if all have succeeded within a moment.</summary>
    public async Task<bool> StartAsync(IReadOnlyList<Measurement> measurements, CancellationToken cancellation)
    {
        foreach (var measurement in measurements.Where(m => !running.ContainsKey(m.Source.Id)))
        {
            running[measurement.Source.Id] = MeasureAsync(measurement, cancellation);
        }

        var all = Task.WhenAll(measurements.Select(m => running[m.Source.Id]));
        await ((Task)all).WaitAsync(ShortWait, time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return measurements.Count > 0 && all.IsCompletedSuccessfully
            && (await all).SelectMany(result => result.Sizes).All(size => size.Item2.Error is null);
    }

    /// <summary>Removes and returns the finished measurements, by move id.</summary>
    public async Task<Dictionary<ulong, MoveSize>> TakeAsync()
    {
        var finished = running.Where(entry => entry.Value.IsCompleted).ToList();
        finished.ForEach(entry => running.Remove(entry.Key));
        return (await Task.WhenAll(finished.Select(entry => entry.Value))).Where(result => time.GetElapsedTime(result.EndedAt) < FreshFor)
            .SelectMany(result => result.Sizes).DistinctBy(size => size.Item1).ToDictionary();
    }

    private static async Task<MoveSize> WeighAsync(
        ServerConnection source, NodeSnapshot polled, SlotSet slots, CancellationToken cancellation)
    {
        var mayBeTracked = polled.Setup.Stats is SlotStats.Enabled or SlotStats.Disabled && TrackedMemory.CoversAllKeys(polled.Info);
        if (mayBeTracked && await SlotKeys.TrackedSizeAsync(source, slots) is { } tracked)
        {
            return tracked;
        }

        return await new SlotWeigher(source, cancellation).WeighAsync(slots);
    }

    private async Task<(List<(ulong, MoveSize)>, long)> MeasureAsync(Measurement measurement, CancellationToken cancellation)
    {
        var (measured, began) = (new List<(ulong, MoveSize)>(), time.GetTimestamp());
        try
        {
            var source = client.To(measurement.Source);
            Task<long> CountAsync(SlotSet slots) => measurement.Source.Now!.Info.HasOtherDatabases
                ? SlotKeys.CountInAllDatabasesAsync(source, slots) : SlotKeys.CountAsync(source, slots);
            async Task<(ulong, MoveSize)> SizeAsync(SlotMove move) => (move.Id, measurement.Weigh
                ? await WeighAsync(source, measurement.Source.Now!, move.Slots, cancellation)
                : new MoveSize(await CountAsync(move.Slots), null));
            var batches = measurement.Moves.Chunk(measurement.Weigh ? 1 : CountedAtOnce);
            foreach (var batch in batches.TakeWhile((_, i) => i == 0 || time.GetElapsedTime(began) < MeasureFor))
            {
                measured.AddRange(await Task.WhenAll(batch.Select(SizeAsync)));
            }
        }
        catch (ServerException e)
        {
            measured = [.. measurement.Moves.Select(m => (m.Id, new MoveSize(0, null, ObstacleOf(measurement.Source, e))))];
        }

        var before = KeyActivity.Of(measurement.Source.Now!.Info);
        return (measured.ConvertAll(size => (size.Item1, size.Item2 with { Before = before })), time.GetTimestamp());
    }
}
