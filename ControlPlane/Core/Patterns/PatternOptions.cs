namespace ShardConsole.ControlPlane.Core.Patterns;

/// <summary>Detection of hot keys, co-access groups and access sequences.</summary>
internal sealed class PatternOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Patterns";

    /// <summary>Longest gap between two related accesses of one connection, 1..60000.</summary>
    public int WindowMs { get; set; } = 1000;

    /// <summary>Half-life of access counts, in model hours, 1..8760.</summary>
    public double HalfLifeHours { get; set; } = 24;

    /// <summary>Pairs, and also sequences, tracked per segment, 8..32.</summary>
    public int LinksPerSegment { get; set; } = 32;

    /// <summary>Hot keys tracked per segment, 4..32.</summary>
    public int HotKeysPerSegment { get; set; } = 32;

    /// <summary>Connections tracked at once, 64..65536. The one that has been idle longest is evicted.</summary>
    public int Streams { get; set; } = 16384;

    /// <summary>Total characters of stored hot key names, 0..8388608. Further keys are known only by their hash.</summary>
    public int KeyCharacters { get; set; } = 4 << 20;

    /// <summary>Minimum count of a reported key, pair or sequence, 2..1000000.</summary>
    public double LeastCount { get; set; } = 8;

    /// <summary>Minimum ratio of a pattern's odds to those of chance, 1..1000.</summary>
    public double LeastLift { get; set; } = 3;

    /// <summary>Minimum standard deviations above chance, 0..100.</summary>
    public double LeastDeviations { get; set; } = 6;

    /// <summary>Minimum share of a segment's co-accesses that must be within its group, 0..1.</summary>
    public double LeastShare { get; set; } = 0.1;

    /// <summary>Number of strongest pairs that are searched for groups, 1..1000000.</summary>
    public int MaxLinks { get; set; } = 200_000;

    /// <summary>Groups, and also sequences, that are reported, 1..10000.</summary>
    public int MaxFound { get; set; } = 1000;

    /// <summary>All that is wrong with these options, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        var checks = new (string Name, double Value, double Least, double Most)[]
        {
            (nameof(WindowMs), WindowMs, 1, 60_000), (nameof(HalfLifeHours), HalfLifeHours, 1, 8760), (nameof(LinksPerSegment), LinksPerSegment, 8, 32),
            (nameof(HotKeysPerSegment), HotKeysPerSegment, 4, 32), (nameof(Streams), Streams, 64, 65_536), (nameof(KeyCharacters), KeyCharacters, 0, 8 << 20),
            (nameof(LeastCount), LeastCount, 2, 1e6), (nameof(LeastLift), LeastLift, 1, 1000), (nameof(LeastDeviations), LeastDeviations, 0, 100),
            (nameof(LeastShare), LeastShare, 0, 1), (nameof(MaxLinks), MaxLinks, 1, 1e6), (nameof(MaxFound), MaxFound, 1, 10_000),
        };
        return checks.Where(c => !(c.Value >= c.Least && c.Value <= c.Most))
            .Select(c => string.Create(System.Globalization.CultureInfo.InvariantCulture, $"{Section}:{c.Name} {c.Value} is outside {c.Least}..{c.Most}."));
    }
}
