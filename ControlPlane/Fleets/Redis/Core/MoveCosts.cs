using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core;

/// <summary>Tells the planner, from the reported sizes, what the rules for jobs would say about each segment.</summary>
internal sealed class MoveCosts(ClusterView view, ClusterRecord record, LoadReadings readings)
{
    private static readonly TimeSpan WeightKept = TimeSpan.FromDays(1);

    private readonly Dictionary<ShardId, RedisShard> sources =
        view.Shards.Where(shard => shard.Primary.Latest is { Setup.Dialect: not MigrationDialect.None }).ToDictionary(shard => shard.Id);

    // Just after a move, only the former owner has reported the segment.
    private readonly List<SegmentLoad> sizes =
    [
        .. readings.Reports.Values.OrderByDescending(report => report.BucketUnixMs).SelectMany(report => report.Segments)
            .Where(load => load.Keys >= 0).DistinctBy(load => load.Segment),
    ];

    /// <param name="moves">Those of the ledger, oldest first. A move that was refused may have weighed its segment.</param>
    public Dictionary<SegmentId, MoveStall> Stalls(IEnumerable<SlotMove> moves)
    {
        var weighed = moves.GroupBy(move => move.Segment, (_, all) => all.Last())
            .Where(move => move is { Phase: MigrationPhase.Aborted, Job.Report.OutlastedHold: true }
                && move.Log[^1].UnixMs > (view.At - WeightKept).ToUnixTimeMilliseconds())
            .ToDictionary(move => move.Segment, move => move.Bytes);
        long BytesOf(SegmentLoad size) => Math.Max(size.DataBytes, weighed.GetValueOrDefault(size.Segment));

        var rates = sources.ToDictionary(source => source.Key, source => StallRates.Of(source.Value.Primary, view, record));
        return sizes.Where(size => rates.ContainsKey(view.Map.OwnerOf(size.Segment)))
            .ToDictionary(size => size.Segment, size => rates[view.Map.OwnerOf(size.Segment)].For(size.Keys, BytesOf(size)));
    }

    public Dictionary<ShardId, double> CopyRates() =>
        sources.ToDictionary(source => source.Key, source => CopyRate.Of(record, source.Value.Primary.Id));

    /// <summary>The targets for which a slot would have to be weighed, although it has too many keys for that.</summary>
    public Dictionary<(SegmentId, ShardId), string> RefusedTargets() => (
        from size in sizes
        where size.Keys > MemoryRoom.MostWeighed
        let source = sources.GetValueOrDefault(view.Map.OwnerOf(size.Segment))
        where source?.Primary.Now is not null
        let reading = readings.Servers.GetValueOrDefault(source.Primary.Id)
        from slot in reading?.Crowded.Where(slot => view.Layout.SegmentOf(slot.Slot) == size.Segment).Take(1) ?? []
        from target in view.Shards
        where target != source && target.Servers.All(server => server.Now is not null)
            && !MemoryRoom.FitsUnweighed(source, target, size.DataBytes, reading!.SampledBytes)
        select ((size.Segment, target.Id), MemoryRoom.Unweighable(source, target, MemoryRoom.TooManyKeys(slot.Slot, slot.Keys))))
        .ToDictionary();
}
