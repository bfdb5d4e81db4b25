using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Core.Patterns;

/// <summary>Detection of hot keys, co-access groups and access sequences.</summary>
internal sealed class PatternOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Patterns";

    /// <summary>Longest gap between two related accesses of one connection.</summary>
    [Range(1, 60_000)]
    public int WindowMs { get; set; } = 1000;

    /// <summary>Half-life of access counts, in model hours.</summary>
    [Range(1.0, 8760)]
    public double HalfLifeHours { get; set; } = 24;

    /// <summary>Pairs, and also sequences, tracked per segment.</summary>
    [Range(8, 32)]
    public int LinksPerSegment { get; set; } = 32;

    /// <summary>Hot keys tracked per segment.</summary>
    [Range(4, 32)]
    public int HotKeysPerSegment { get; set; } = 32;

    /// <summary>Connections tracked at once. The one that has been idle longest is evicted.</summary>
    [Range(64, 65_536)]
    public int Streams { get; set; } = 16384;

    /// <summary>Total characters of stored hot key names. Further keys are known only by their hash.</summary>
    [Range(0, 8 << 20)]
    public int KeyCharacters { get; set; } = 4 << 20;

    /// <summary>Minimum count of a reported key, pair or sequence.</summary>
    [Range(2.0, 1_000_000)]
    public double LeastCount { get; set; } = 8;

    /// <summary>Minimum ratio of a pattern's odds to those of chance.</summary>
    [Range(1.0, 1000)]
    public double LeastLift { get; set; } = 3;

    /// <summary>Minimum standard deviations above chance.</summary>
    [Range(0.0, 100)]
    public double LeastDeviations { get; set; } = 6;

    /// <summary>Minimum share of a segment's co-accesses that must be within its group.</summary>
    [Range(0.0, 1)]
    public double LeastShare { get; set; } = 0.1;

    /// <summary>Number of strongest pairs that are searched for groups.</summary>
    [Range(1, 1_000_000)]
    public int MaxLinks { get; set; } = 200_000;

    /// <summary>Groups, and also sequences, that are reported.</summary>
    [Range(1, 10_000)]
    public int MaxFound { get; set; } = 1000;
}
