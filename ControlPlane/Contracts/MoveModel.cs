using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>An operator's request to move data. It selects the union of its lists.</summary>
internal sealed record MoveRequest
{
    /// <summary>The target that leaves the choice to ShardConsole.</summary>
    public const string Best = "best";

    public IReadOnlyList<int> Segments { get; init; } = [];

    public IReadOnlyList<int> Slots { get; init; } = [];

    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>Hash tags, with or without their braces.</summary>
    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>A shard, a node's name, address or id, or <see cref="Best"/>.</summary>
    public string To { get; init; } = Best;

    /// <summary>Pins the segments once they have moved.</summary>
    public bool Pin { get; init; }

    public string Reason { get; init; } = "";

    /// <summary>Reads segment or slot numbers such as "5, 16-31"; null if the text is anything else.</summary>
    public static IReadOnlyList<int>? ParseNumbers(string text)
    {
        List<SlotRange> ranges = [];

        // The console prints ranges with an en dash, and people paste them.
        foreach (var part in text.Replace('–', '-').Split([',', ' '], StringSplitOptions.RemoveEmptyEntries))
        {
            if (!SlotRange.TryParse(part, out var range))
            {
                return null;
            }

            ranges.Add(range);
        }

        return ranges.Count == 0 ? null : [.. SlotSet.Of(ranges).Slots];
    }
}

/// <summary>What a manual move would do.</summary>
/// <param name="Id">The id of the proposed plan; null in a preview.</param>
/// <param name="Detail">The plan's reason.</param>
/// <param name="To">The target shard.</param>
/// <param name="Node">The node that leads it.</param>
/// <param name="Slots">All slots that move: "16-31 40".</param>
/// <param name="OtherSlots">The slots that were not asked for, and move because they share a segment with one that was.</param>
/// <param name="Nodes">The predicted CPU peaks of the nodes that lead the sources and the target.</param>
internal sealed record MoveProposal(
    string? Id, string Detail, ShardId To, string Node, IReadOnlyList<int> Segments, string Slots, string OtherSlots, long Bytes,
    IReadOnlyList<NodeEffect> Nodes, IReadOnlyList<string> Warnings) : IProposal
{
    /// <summary>The longest time for which a Valkey or Redis source is expected to stall, in ms; null if unknown.</summary>
    public double? ExpectedStallMs { get; init; }
}

/// <summary>The response to a <see cref="MoveRequest"/>. The proposal is null if the request was refused.</summary>
internal sealed record MoveResult(Outcome Outcome, MoveProposal? Proposal = null);
