using ShardConsole.ControlPlane.Core.Patterns;

namespace ShardConsole.Unit.ControlPlane.Core.Patterns;

public sealed class SavedPatternsTests
{
    private const int Segments = 16;

    [Fact]
    public void Format_1_is_read_whole()
    {
        var (options, stream) = (new PatternOptions(), new MemoryStream());
        var sketch = new AccessSketch(Segments, options);
        Enumerable.Range(0, 300).ToList().ForEach(k => sketch.Add((ulong)(k / 3), 0, k % 3, (ulong)(k % 3), $"key{k % 3}"));
        sketch.Write(new BinaryWriter(stream));

        // It has another version, and lacks the last two of the six counts per segment.
        const int Header = 20, Count = Segments * sizeof(double);
        byte[] bytes = [.. stream.ToArray()[..(Header + (4 * Count))], .. stream.ToArray()[(Header + (6 * Count))..]];
        bytes[4] = 1;

        var saved = SavedPatterns.Read(bytes, Segments, options);

        Assert.Null(saved.Imported);
        Assert.Equal((300, 100, 100), (saved.All.Total, saved.All.Uses[1], saved.All.Chain(0, 1, 2).Count));
    }
}
