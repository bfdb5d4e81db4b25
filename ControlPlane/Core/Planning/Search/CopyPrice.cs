using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>The price of changes in slow seconds: what they have to save to be worth making.</summary>
internal sealed class CopyPrice
{
    /// <summary>Each move redirects clients and splits a slot range. A second of copying adds 1.</summary>
    private const double PerMove = 3;

    /// <summary>A leader transfer copies nothing, but its shard's clients feel it.</summary>
    private const double PerTransfer = 2;

    /// <summary>The most that copying an average segment costs. A cluster of large segments still has to be relieved.</summary>
    private const double MostPerAverageSegment = 60;

    /// <summary>The value of <see cref="PlanningOptions.MinReliefPerCopy"/> at which these prices hold.</summary>
    private const double UsualRelief = 10;

    /// <summary>The same for <see cref="PlanningOptions.MinReliefPerSteering"/>.</summary>
    private const double UsualBalancingRelief = 0.008;

    /// <summary>The time that a move takes apart from copying loads neither server, so it counts as this share of copying.</summary>
    private const double OverheadShare = 1 / 6.0;

    private readonly ClusterModel model;
    private readonly PlanningOptions options;
    private readonly ILookup<int, (int Partner, double PerSecond)> links;
    private readonly double[] segmentBytes;
    private readonly double perByte;

    public CopyPrice(ClusterModel model, PlanningOptions options)
    {
        var input = model.Input;
        (this.model, this.options) = (model, options);
        var overheadBytes = options.SecondsPerMove * options.CopyBytesPerSecond * OverheadShare;

        // A stall costs what could be copied while the source rests from it.
        double StallBytes(int segment) => (input.Stalls.GetValueOrDefault(new SegmentId((ushort)segment))?.SizeMs ?? 0) / 1000
            / MoveStall.MostShareOfTime * options.CopyBytesPerSecond;
        segmentBytes = [.. input.SegmentBytes.Select((bytes, segment) => bytes + overheadBytes + StallBytes(segment))];
        links = input.Links.SelectMany(link => new[] { link, new SegmentLink(link.Other, link.One, link.PerSecond) })
            .ToLookup(link => (int)link.One.Value, link => ((int)link.Other.Value, link.PerSecond));
        perByte = Math.Min(1 / options.CopyBytesPerSecond, MostPerAverageSegment / Math.Max(1, segmentBytes.DefaultIfEmpty().Average()));
    }

    public double Of(IPlacement placement, ReadOnlySpan<Change> changes)
    {
        var moves = changes is [{ IsTransfer: false }] ? changes : Array.FindAll(changes.ToArray(), change => !change.IsTransfer);

        // Joining co-accesses makes a move cheaper, but never free.
        var copying = model.Input.Scarcity * Math.Max(moves.Length, (PerMove * moves.Length) + (perByte * Bytes(placement, moves)));
        var perTransfer = PerTransfer * (model.Input.BalancesLeaders ? options.MinReliefPerSteering / UsualBalancingRelief : 1);
        return Math.Max(1e-6, (perTransfer * (changes.Length - moves.Length)) + (copying * options.MinReliefPerCopy / UsualRelief));
    }

    /// <summary>The cost of moves as bytes: the copies, and the co-accesses that they split less those that they join.</summary>
    public double Bytes(IPlacement placement, ReadOnlySpan<Change> moves)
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
    public int RoundTripMicros(IPlacement placement, int from, int to)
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

    private static int OwnerAfter(IPlacement placement, ReadOnlySpan<Change> moves, int segment)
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
