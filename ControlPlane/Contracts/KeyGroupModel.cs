using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The keys with one hash tag or one prefix. A key can be in one group of each kind.</summary>
/// <param name="Kind">"tag" or "prefix".</param>
/// <param name="Name">"{tenant-3}" or "session:". It is cut at 64 characters, and unprintable bytes are written as \xNN.</param>
/// <param name="Millicores">Its current CPU load; unknown for a prefix of which no request was seen.</param>
/// <param name="ShareOfLoad">Its share of the whole cluster's load, 0..1.</param>
/// <param name="Bytes">Its memory.</param>
internal sealed record KeyGroup(
    [property: AllowedValues(KeyGroup.Tag, KeyGroup.Prefix)] string Kind,
    string Name, double Millicores, double ShareOfLoad, long Keys, long Bytes)
{
    public const string Tag = "tag", Prefix = "prefix";

    /// <summary>The slot of a tag; null for a prefix, as are the next three.</summary>
    public int? Slot { get; init; }

    public int? Segment { get; init; }

    /// <summary>The primary or leader that serves it.</summary>
    public string? Node { get; init; }

    /// <summary>Its load as a ratio of that node's CPU capacity.</summary>
    public double? Utilisation { get; init; }

    /// <summary>The server measures its slot's load, and every sampled key there is its own. Otherwise the load is estimated.</summary>
    public bool LoadMeasured { get; init; }

    /// <summary>The same for its memory.</summary>
    public bool MemoryMeasured { get; init; }

    /// <summary>The requests of many slots are unknown, so the load of this prefix is a lower bound.</summary>
    public bool LoadPartial { get; init; }
}

/// <summary>A slot with its current load.</summary>
/// <param name="Slot">Null if only its segment is known.</param>
/// <param name="Name">Its hash tag, key or prefix; null if its keys are unknown or mixed.</param>
/// <param name="Node">The primary or leader that serves it.</param>
/// <param name="Utilisation">Its load as a ratio of that node's CPU capacity.</param>
/// <param name="ShareOfNode">Its share of the load of all that node's slots, 0..1.</param>
/// <param name="LoadMeasured">The server has measured most of its load. Otherwise it is estimated.</param>
internal sealed record HotSlot(
    int? Slot, int Segment, string? Name, string Node, double Millicores, double Utilisation, double ShareOfNode, long Keys, long Bytes,
    bool LoadMeasured)
{
    /// <summary>Only a slot with this ratio of its node's CPU capacity is called hot.</summary>
    public const double HotFrom = 0.05;

    /// <summary>The server measures the memory of each slot. Otherwise it is estimated from a sample of its keys.</summary>
    public bool MemoryMeasured { get; init; }

    /// <summary>The key that causes most of its load; null if none does, or if that is unknown.</summary>
    public string? Key { get; init; }

    /// <summary>It is far hotter than slots of keys without a tag get, so it probably has one hot key. A MONITOR window names it.</summary>
    public bool HidesHotKey { get; init; }

    /// <summary>Its keys and bytes are 0 only because no sample has met a stored key of it.</summary>
    public bool SizeUnknown { get; init; }

    internal bool IsHot => Utilisation >= HotFrom;

    /// <summary>Null if it is not followed.</summary>
    internal Baseline? Usual { get; init; }

    /// <summary>"{tenant-3}, slot 4128".</summary>
    internal string Label => (Name is null ? "" : $"{Name}, ") + (Slot is null ? $"segment {Segment}" : $"slot {Slot}");

    /// <summary>"{tenant-3}, slot 4128, 32 % of 10.0.0.1:6379".</summary>
    internal string Description => $"{Label}, {Show.Percent(Utilisation)} of {Node}";
}

/// <summary>Whose keys cause the load and take the memory.</summary>
/// <param name="Groups">The largest of each kind by load and by memory, the highest load first.</param>
/// <param name="HotSlots">The hottest first.</param>
/// <param name="Largest">The slots with the most memory, the largest first.</param>
/// <param name="Segments">For each segment, the slot that has most of its load and memory, if one has.</param>
internal sealed record KeyGroupReport(
    IReadOnlyList<KeyGroup> Groups, IReadOnlyList<HotSlot> HotSlots, IReadOnlyList<HotSlot> Largest,
    IReadOnlyDictionary<int, HotSlot> Segments)
{
    public static readonly KeyGroupReport Empty = new([], [], [], new Dictionary<int, HotSlot>());

    /// <summary>Why key names are missing; null if they are read.</summary>
    public string? Unknown { get; init; }
}
