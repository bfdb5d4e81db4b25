using System.Text;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.Unit.NodeAgent.State.Tables.Collections;

/// <summary>Trees against a plain list: they grow to several levels and shrink to nothing, saved and reopened on the way.</summary>
public sealed class TreeTests : IDisposable
{
    private const int Rounds = 60;

    private readonly SegmentTable table = new(new NativeArena(poison: true), splitBytes: 16 << 10);

    public void Dispose() => table.Dispose();

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0, Traits = ["Tier", "Slow"])]
    [InlineData(3, 600, Traits = ["Tier", "Slow"])]
    public void A_sorted_tree_behaves_like_a_sorted_list(int seed, int sharedPrefix)
    {
        var (random, model) = (new Random(seed), new List<(string Key, string Value)>());
        var byKey = Comparer<(string Key, string)>.Create((a, b) => string.CompareOrdinal(a.Key, b.Key));
        Run(random, model, (tree, grows) =>
        {
            var key = !grows && model.Count > 0 ? model[random.Next(model.Count)].Key : new string('p', sharedPrefix) + random.Next(9000);
            var at = model.BinarySearch((key, ""), byKey);
            Assert.Equal((at < 0 ? ~at : at, at >= 0), (tree.Rank(Bytes(key), out var found), found));
            Assert.Equal(at >= 0 ? model[at].Value : null, tree.TryGet(Bytes(key), out var stored) ? Text(stored) : null);
            if (at >= 0)
            {
                model.RemoveAt(at);
            }

            if (grows)
            {
                var value = Value(random);
                model.Insert(at < 0 ? ~at : at, (key, value));
                Assert.Equal(at < 0, tree.Put(Bytes(key), Bytes(value)));
            }
            else
            {
                Assert.Equal(at >= 0, tree.Remove(Bytes(key)));
            }
        });
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2, Traits = ["Tier", "Slow"])]
    public void A_positional_tree_behaves_like_a_list(int seed)
    {
        var (random, model) = (new Random(seed), new List<(string Key, string Value)>());
        Run(random, model, (tree, grows) =>
        {
            var (rank, value) = (random.Next(3) switch { 0 => 0, 1 => model.Count, _ => random.Next(model.Count + 1) }, Value(random));
            if (grows)
            {
                model.Insert(rank, ("", value));
                tree.Insert(rank, Bytes(value));
            }
            else if (rank < model.Count)
            {
                Assert.Equal(model[rank].Value, Text(tree.At(rank).Value));
                model[rank] = ("", value);
                tree.Replace(rank, Bytes(value));
            }
        });
    }

    [Fact]
    public void A_field_map_keeps_insertion_order_while_it_is_small_and_a_scan_survives_its_changes()
    {
        using var hash = Collection.Scratch(ValueKind.Hash);
        var names = Enumerable.Range(0, 3000).Select(i => $"field{i * 7919 % 3000}").ToList();
        names[..FieldMap.MaxPackedFields].ForEach(name => hash.Fields.Add(Bytes(name)));
        Assert.Equal(names[..FieldMap.MaxPackedFields], Read(hash.Fields.All()).Select(field => field.Key));
        names.ForEach(name => hash.Fields.Add(Bytes(name)));

        var (seen, cursor) = (new List<string>(), 0UL);
        do
        {
            var step = Read(hash.Fields.Scan(cursor, 25, out cursor));
            Assert.InRange(step.Count, 1, 26);
            seen.AddRange(step.Select(field => field.Key));
            step.ForEach(field => hash.Fields.Remove(Bytes(field.Key)));
            hash.Fields.Add(Bytes($"late{seen.Count}"));
        }
        while (cursor != 0);

        Assert.Equal(names.Order(), seen.Where(name => name[0] == 'f').Order());
    }

    [Fact]
    public void Score_keys_sort_like_their_scores()
    {
        double[] scores = [double.NegativeInfinity, -1e300, -1, -double.Epsilon, 0, double.Epsilon, 1.5, double.PositiveInfinity];
        var keys = scores.Select(score =>
        {
            var key = new byte[ScoreKey.Bytes];
            ScoreKey.Write(key, score);
            return key;
        });

        Assert.Equal(scores, keys.OrderBy(Convert.ToHexString, StringComparer.Ordinal).Select(key => ScoreKey.Read(key)));
    }

    private static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    private static string Text(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);

    private static string Value(Random random) =>
        $"{random.Next(1000)}".PadRight(random.Next(600) switch { 0 => 70_000, < 12 => 1500, _ => random.Next(60) });

    private static List<(string Key, string Value)> Read(ElementCursor elements)
    {
        var all = new List<(string, string)>();
        foreach (var element in elements)
        {
            all.Add((Text(element.Key), Text(element.Value)));
        }

        return all;
    }

    private void Run(Random random, List<(string Key, string Value)> model, Action<Tree, bool> change)
    {
        var tallest = 0;
        for (var round = 0; round < Rounds || model.Count > 0; round++)
        {
            _ = table.TryGet("key"u8, out var stored);
            using var collection = Collection.Edit(table, "key"u8, ValueKind.List, stored, nowMs: 1);
            var tree = collection.Items;
            for (var i = random.Next(200); i > 0; i--)
            {
                change(tree, random.Next(10) < (round < Rounds ? 8 : 2));
            }

            var first = random.Next(model.Count / 2);
            var count = Math.Min(model.Count - first, random.Next(round < Rounds ? 20 : 300));
            Assert.Equal(model.GetRange(first, count), Read(tree.Range(first, count)));
            Assert.Equal(Enumerable.Reverse(model.GetRange(first, count)), Read(tree.Reverse(first + count - 1, count)));
            model.RemoveRange(first, count);
            tree.RemoveRange(first, count);
            collection.Save();

            Assert.True(model.SequenceEqual(Read(tree.Range(0, long.MaxValue))), $"The elements differ in round {round}.");
            _ = table.TryGet("key"u8, out stored);
            Assert.Equal(table.PageCount, CollectionValue.Read(stored.Bytes).PageIds(table).Count);
            tallest = Math.Max(tallest, tree.Root.Level);
        }

        Assert.InRange(tallest, 2, 10);
        Assert.Equal((0, 0), (table.RowCount, table.DataBytes));
    }
}
