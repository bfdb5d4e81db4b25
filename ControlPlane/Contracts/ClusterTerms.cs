using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>
/// Names things as the cluster's operators do. For Valkey and Redis those are slots and addresses; for our own nodes they are segments
/// and shards.
/// </summary>
/// <param name="Primaries">The address of each shard's primary, by the shard's name; null in a cluster without primaries.</param>
/// <param name="Capacity">The largest node's CPU in millicores. Load is shown as a share of it, if it is known.</param>
internal sealed partial record ClusterTerms(IReadOnlyDictionary<string, string>? Primaries, double Capacity)
{
    public static readonly ClusterTerms OwnNodes = new(null, 0);

    /// <summary>The share of its node's capacity from which a slot's present load names its segment.</summary>
    private const double BusyShare = 0.01;

    private static readonly Dictionary<string, string> Synonyms = new(StringComparer.OrdinalIgnoreCase)
    {
        ["segment"] = "slot range",
        ["segments"] = "slot ranges",
        ["load score"] = "CPU load",
        ["load scores"] = "CPU loads",
        ["leader"] = "primary",
        ["leaders"] = "primaries",
        ["membership"] = "fill or drain",
        ["skill"] = "gain",
    };

    public SlotLayout? Layout { get; init; }

    /// <summary>Looked up only on demand, since it is costly.</summary>
    public Func<KeyGroupReport> KeyGroups { get; init; } = static () => KeyGroupReport.Empty;

    /// <summary>The key or tag that had most of a segment's requests in an imported log; null if none had.</summary>
    public Func<int, string?> ImportedKeyOf { get; init; } = static _ => null;

    /// <summary>Why a node is busy, by its name or address; null if there is no such node.</summary>
    public Func<string, ServerExplanation?> Explain { get; init; } = static _ => null;

    public bool HasPrimaries => Primaries is not null;

    /// <summary>Without a CPU capacity, load is shown in millicores.</summary>
    public bool HasCapacity => Capacity > 0;

    /// <summary>What follows a load to say whose share it is.</summary>
    public string OfCpu => HasCapacity ? $" of a {(HasPrimaries ? "primary" : "node")}'s CPU" : "";

    public NodeNouns Nouns => NodeNouns.Of(HasPrimaries);

    public string SegmentHeading => HasPrimaries ? "Slots" : "Segment";

    public string LeaderHeading => Say("Leader");

    /// <summary>The terms of a cluster that is known by its rows alone.</summary>
    public static ClusterTerms Of(IReadOnlyCollection<NodeRow> nodes)
    {
        var primaries = nodes.SelectMany(node => node.Leads, (node, shard) => (Shard: shard.ToString(), node.Name))
            .DistinctBy(p => p.Shard);
        return new(
            nodes.Any(node => node.Role is not null) ? primaries.ToDictionary() : null,
            nodes.Max(node => (double?)node.Capacity.CpuMillicores) ?? 0);
    }

    /// <summary>Translates a fixed text of the product. It must not be given a user's text.</summary>
    public string Say(string text) => !HasPrimaries ? text : Term().Replace(text, term =>
        char.IsUpper(term.Value[0]) ? Show.Sentence(Synonyms[term.Value]) : Synonyms[term.Value]);

    /// <summary>"10.0.0.1:6379" or "s-07". A shard that is gone keeps its own name.</summary>
    public string Shard(string shard) => Primaries?.GetValueOrDefault(shard) ?? shard;

    public string Shard(ShardId shard) => Shard(shard.ToString());

    /// <summary>"10.0.0.1:6379" or "s-07 on node-2".</summary>
    public string Place(ShardId shard, string node) => HasPrimaries ? node : $"{shard} on {node}";

    /// <summary>"{tenant-3}" or "258", in the first column of a list of moves.</summary>
    public string MoveCell(SegmentId segment) => HasPrimaries ? NameOf(segment.Value) ?? "" : segment.ToString();

    /// <summary>"32 %" of a node's CPU, or "320 millicores".</summary>
    public string Load(double millicores) => HasCapacity ? Show.FinePercent(millicores / Capacity) : Show.Score(millicores);

    /// <summary>The same for a plan's reason, which has no special spaces.</summary>
    public string PlainLoad(double millicores) => HasCapacity ? Words.Percent(millicores / Capacity) : Words.Millicores(millicores);

    /// <summary>"slots 4128–4143" or "segment 258".</summary>
    public string Segment(int segment) => HasPrimaries && segment < Layout?.SegmentCount
        ? $"slots {Show.Slots(Layout.SlotsOf(new SegmentId((ushort)segment)).ToString(), 2)}" : $"segment {segment}";

    /// <summary>"4128–4143" or "258", under the heading <see cref="SegmentHeading"/>.</summary>
    public string SegmentCell(int segment) => Segment(segment).Split(' ', 2)[1];

    /// <summary>"{tenant-3}, slot 4128" if one slot dominates the segment; otherwise as <see cref="Segment"/>.</summary>
    public string Keys(int segment) => KeyGroups().Segments.GetValueOrDefault(segment)?.Label ?? Segment(segment);

    /// <summary>"{tenant-3}"; null if no name dominates the segment.</summary>
    /// <remarks>A quiet segment is in a plan or an event for its past load, of which its stored keys say little.</remarks>
    public string? NameOf(int segment) => KeyGroups().Segments.GetValueOrDefault(segment) is var slot && slot?.Utilisation >= BusyShare
        ? slot.Name : ImportedKeyOf(segment) ?? slot?.Name;

    /// <summary>"{tenant-3}, {tenant-7} and other keys", in the given order; null if no name dominates any of the segments.</summary>
    public string? NamesOf(IEnumerable<SegmentId> segments, int most)
    {
        var names = segments.Select(segment => NameOf(segment.Value)).ToList();
        var named = names.OfType<string>().Distinct().Take(most).ToList();
        if (named.Count == 0)
        {
            return null;
        }

        // A bare key would read as a number or a word of the sentence.
        var quoted = named.ConvertAll(name => name.AsSpan().ContainsAny('{', ':', '*') ? name : $"key “{name}”");
        if (!names.TrueForAll(name => named.Contains(name!)))
        {
            quoted.Add("other keys");
        }

        return quoted.Count == 1 ? quoted[0] : $"{string.Join(", ", quoted.SkipLast(1))} and {quoted[^1]}";
    }

    /// <summary>Valkey and Redis copy and confirm, where our nodes shadow and clean up.</summary>
    public string Phase(MigrationPhase phase) => (HasPrimaries, phase) switch
    {
        (true, MigrationPhase.Shadowing) => "Copying",
        (true, MigrationPhase.Cleaning) => "Confirming",
        _ => phase.Label(),
    };

    [GeneratedRegex(@"\b(segments?|load scores?|leaders?|membership|skill)\b", RegexOptions.IgnoreCase)]
    private static partial Regex Term();
}
