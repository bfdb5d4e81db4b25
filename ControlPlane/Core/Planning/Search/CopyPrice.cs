using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>The price of changes in the unit of the <see cref="Objective"/>: what they have to gain to be worth making.</summary>
internal sealed class CopyPrice
{
    /// <summary>A leader transfer copies nothing, but its shard's clients feel it.</summary>
    private const double TransferPrice = 0.1;

    /// <summary>The highest price of a minute of copying. It makes small segments cheap, whatever the average size is.</summary>
    private const double PricePerCopyMinute = 6;

    /// <summary>The price of a minute that a move takes apart from copying. It loads neither server.</summary>
    private const double PricePerOverheadMinute = 1;

    /// <summary>The share of the price without a forecast: measured overload is certain, and assumed to last only an hour.</summary>
    private const double MeasuredShare = 0.02;

    private readonly ClusterModel model;
    private readonly PlanningOptions options;
    private readonly ILookup<int, (int Partner, double PerSecond)> links;
    private readonly double[] segmentBytes;
    private readonly double perByte;

    public CopyPrice(ClusterModel model, PlanningOptions options)
    {
        var input = model.Input;
        (this.model, this.options) = (model, options);
        var overheadBytes = options.SecondsPerMove * options.CopyBytesPerSecond * PricePerOverheadMinute / PricePerCopyMinute;
        overheadBytes = input.ExpectedSeconds is null ? overheadBytes : options.CopyBytesPerSecond;

        // A stall costs what could be copied while the source rests from it.
        double StallBytes(int segment) => (input.Stalls.GetValueOrDefault(new SegmentId((ushort)segment))?.DeleteMs ?? 0) / 1000
            / MoveStall.MostShareOfTime * options.CopyBytesPerSecond;
        segmentBytes = [.. input.SegmentBytes.Select((bytes, segment) => bytes + overheadBytes + StallBytes(segment))];
        links = input.Links.SelectMany(link => new[] { link, new SegmentLink(link.Other, link.One, link.PerSecond) })
            .ToLookup(link => (int)link.One.Value, link => ((int)link.Other.Value, link.PerSecond));
        var average = Math.Max(1, segmentBytes.DefaultIfEmpty().Average());
        perByte = Math.Min(options.MinReliefPerCopy / average, PricePerCopyMinute / (60 * options.CopyBytesPerSecond))
            * (input.Scores.Reactive is null ? 1 : MeasuredShare);
        if (input.ExpectedSeconds is { } seconds)
        {
            // The objective counts slow minutes, for as long as a measured load is assumed to last.
            perByte = input.Scores.Outlook.MeasuredLasts.TotalMinutes / seconds / options.CopyBytesPerSecond;
        }
    }

    public double Of(Evaluation placement, ReadOnlySpan<Change> changes) =>
        changes is [{ IsTransfer: true }, ..] ? changes.Length * TransferPrice : Math.Max(1e-6, perByte * Bytes(placement, changes));

    /// <summary>The cost of moves as bytes: the copies, and the co-accesses that they split less those that they join.</summary>
    public double Bytes(Evaluation placement, ReadOnlySpan<Change> moves)
    {
        double bytes = 0;
        foreach (var move in moves)
        {
            bytes += segmentBytes[move.Item];
            foreach (var (partner, perSecond) in links.Contains(move.Item) ? links[move.Item] : [])
            {
                var (before, after) = (placement.OwnerOf(partner), OwnerAfter(placement, moves, partner));
                var split = (after != move.To ? 1 : 0) - (before != move.From ? 1 : 0);

                // A pair of which both segments move is visited twice.
                bytes += options.BytesPerCoAccess * perSecond * split * (before == after ? 1 : 0.5);
            }
        }

        return bytes;
    }

    /// <summary>The round trip between two shards' leaders, in microseconds; by zone if it was not measured.</summary>
    public int RoundTripMicros(Evaluation placement, int from, int to)
    {
        var (source, target) = (placement.LeaderOf(from), placement.LeaderOf(to));
        if (source == target || source < 0 || target < 0)
        {
            return 0;
        }

        var (one, other) = (model.Members[source].Member, model.Members[target].Member);
        return model.Input.RoundTripMicros.GetValueOrDefault((one.Id, other.Id)) is > 0 and var micros
            ? micros
            : one.Zone == other.Zone ? 500 : 2000;
    }

    private static int OwnerAfter(Evaluation placement, ReadOnlySpan<Change> moves, int segment)
    {
        foreach (var move in moves)
        {
            if (move.Item == segment)
            {
                return move.To;
            }
        }

        return placement.OwnerOf(segment);
    }
}
