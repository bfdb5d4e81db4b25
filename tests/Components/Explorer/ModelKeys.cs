using System.Text;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Components.Explorer;

internal sealed record ModelKey(byte[] Name, long Bytes)
{
    public KeyName Parsed { get; } = KeyName.Of(Name);

    public int Slot => Parsed.Slot;

    /// <summary>Its CPU as a ratio of one node's.</summary>
    public double Load { get; set; }
}

/// <summary>The stored keys of an explored cluster, and the requests for them.</summary>
internal sealed class ModelKeys
{
    private static readonly string[] OddTags = ["{}#", "{{#}}", "a{#", "}{#}", "{ }#", "{#}{x}", "{:}:#", "#", "{a,b}|#", "{ü#}"];
    private static readonly string[] Markup =
        ["<script>#</script>", "=1+#", "a&b=#?/..", "\"#'", "\u202e#\r\n", "at 25:61 #", "%#%2", "🔥:#", "31 Feb 10:00:#"];

    private readonly Exploration shape;
    private readonly Random random;

    public ModelKeys(Exploration shape, Random random)
    {
        (this.shape, this.random) = (shape, random);
        All = [.. Enumerable.Range(1, shape.Keys).Select(number => new ModelKey(NameOf(number), Size()))];
        Stored = All.ToLookup(key => key.Slot);
        ShiftLoad();
    }

    /// <summary>Clients keep asking for them after a flush.</summary>
    public IReadOnlyList<ModelKey> All { get; }

    public ILookup<int, ModelKey> Stored { get; private set; }

    public IReadOnlyList<ModelKey> Hot { get; private set; } = [];

    public void Flush() => Stored = All.Take(0).ToLookup(key => key.Slot);

    public void ShiftLoad()
    {
        var background = Math.Sign(random.Next(4)) * Math.Min(0.1, shape.Load) * shape.Nodes;
        Hot = [.. All.OrderBy(_ => random.Next()).Take(shape.HotKeys)];
        foreach (var key in All)
        {
            key.Load = Hot.Contains(key) ? shape.Load / Hot.Count : background / All.Count;
        }
    }

    public double[] LoadBySegment(SlotLayout layout)
    {
        var loads = new double[layout.SegmentCount];
        foreach (var key in All)
        {
            loads[layout.SegmentOf(key.Slot).Value] += key.Load;
        }

        return loads;
    }

    public List<SampledKey> SampleStored(IEnumerable<int> slots) =>
        [.. slots.SelectMany(slot => Stored[slot]).OrderBy(_ => random.Next()).Take(16).Select(k => new SampledKey(k.Parsed, k.Bytes))];

    /// <summary>Each connection reads three of the hot keys in order, which makes them co-accessed.</summary>
    public IEnumerable<QuerySample> SampleRequests(SlotLayout layout, long unixMs)
    {
        var baskets = Enumerable.Repeat(Hot.Chunk(3), 12).SelectMany(basket => basket)
            .Concat(All.OrderBy(_ => random.Next()).Take(All.Count / 20).Chunk(2));
        return baskets.SelectMany((basket, connection) => basket.Where(key => key.Load > 0).Select(key => new QuerySample(
            unixMs, "GET", layout.SegmentOf(key.Slot), (ulong)key.Slot, connection, Encoding.UTF8.GetString([.. key.Name.Take(128)]))
        {
            RawKey = QuerySample.RawOf([.. key.Name.Take(128)]),
        }));
    }

    private long Size() => random.Next(50) == 0 ? random.Next(1 << 18, 1 << 22) : random.Next(8, 200);

    private byte[] NameOf(int number)
    {
        byte[] Text(string pattern) => Encoding.UTF8.GetBytes(pattern.Replace("#", $"{number}", StringComparison.Ordinal));

        return (shape.Style == KeyStyle.Mixed ? (KeyStyle)random.Next((int)KeyStyle.Mixed) : shape.Style) switch
        {
            KeyStyle.Untagged => Text("user:#"),
            KeyStyle.Tenants => Text($"cart:{{shop-{number % 17}}}:#"),
            KeyStyle.OddTags => Text(OddTags[number % OddTags.Length]),
            KeyStyle.Long => Text($"{(number % 2 == 0 ? "{" : "")}{new string('k', 2000)}#}}:x"),
            KeyStyle.Markup => Text(Markup[number % Markup.Length]),
            _ => [.. Enumerable.Range(0, random.Next(24)).Select(_ => (byte)random.Next(256))],
        };
    }
}
