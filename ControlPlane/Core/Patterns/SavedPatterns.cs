namespace ShardConsole.ControlPlane.Core.Patterns;

/// <summary>The persisted form of the access patterns: the sketch of everything, followed by that of the imported logs, if any.</summary>
internal sealed record SavedPatterns(AccessSketch All, AccessSketch? Imported)
{
    /// <inheritdoc cref="AccessSketch.Read"/>
    public static SavedPatterns Read(byte[] bytes, int segments, PatternOptions options)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        var all = AccessSketch.Read(reader, segments, options);
        return new(all, reader.BaseStream.Position < bytes.Length ? AccessSketch.Read(reader, segments, options) : null);
    }
}
