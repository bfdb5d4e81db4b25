using System.Buffers;
using System.Globalization;
using System.Text;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.Simulation;

/// <summary>
/// Stores each client key as a collection of its latest writes, large enough to need pages. A read visits every page and returns the
/// newest write, so the invariants of string keys cover the pages too.
/// </summary>
internal sealed class SimCollections : ICommandExecutor
{
    public static readonly SimCollections Instance = new();

    private const int MaxElements = 16;
    private const int ElementBytes = 600;
    private const int NumberDigits = 8;

    private static readonly ValueKind[] Kinds = [ValueKind.Hash, ValueKind.Set, ValueKind.List, ValueKind.SortedSet, ValueKind.Stream];

    public void Execute(ReadOnlySpan<byte> command, SegmentTable table, long nowMs, int protocol, IBufferWriter<byte>? reply)
    {
        var decoded = SimCommand.Decode(command);
        if (decoded.Removes || decoded.ExpiresAtMs != 0)
        {
            SimExecutor.Instance.Execute(command, table, nowMs, protocol, reply);
            return;
        }

        // A key gets another type each time that it is created.
        var key = Encoding.UTF8.GetBytes(decoded.Key);
        var kind = table.TryGet(key, out var value) ? value.Kind : Kinds[nowMs % Kinds.Length];
        using var collection = Collection.Edit(table, key, kind, value, nowMs);
        Append(collection, decoded.Attempt);
        collection.Save();
        reply?.Write("+OK\r\n"u8);
    }

    /// <summary>The newest write. Throws if an earlier one is missing between the others.</summary>
    public static string Newest(SegmentTable table, in StoredValue value)
    {
        using var collection = Collection.Read(table, value.Kind, value);
        var elements = Elements(collection);
        return Number(elements[^1]) - Number(elements[0]) + 1 == elements.Count
            ? elements[^1][NumberDigits..].TrimEnd()
            : throw new SimulationFailedException(Invariant.NoStaleRead, $"A {value.Kind} lacks some of its elements.");
    }

    private static void Append(Collection collection, string attempt)
    {
        var elements = Elements(collection);
        var number = elements.Count == 0 ? 0 : Number(elements[^1]) + 1;
        var element = Encoding.UTF8.GetBytes((number.ToString($"D{NumberDigits}", CultureInfo.InvariantCulture) + attempt)
            .PadRight(ElementBytes));
        var isFull = elements.Count == MaxElements;
        if (collection.Kind is ValueKind.Hash or ValueKind.Set)
        {
            _ = collection.Fields.Add(element);
            _ = isFull && collection.Fields.Remove(Encoding.UTF8.GetBytes(elements[0]));
            return;
        }

        if (collection.Kind == ValueKind.List)
        {
            collection.Items.Insert(collection.Count, element);
        }
        else
        {
            _ = collection.Items.Put(element, []);
        }

        if (isFull)
        {
            collection.Items.RemoveRange(0, 1);
        }
    }

    private static List<string> Elements(Collection collection)
    {
        var elements = new List<string>();
        foreach (var element in collection.Elements(0))
        {
            elements.Add(Encoding.UTF8.GetString(collection.Kind == ValueKind.List ? element.Value : element.Key));
        }

        elements.Sort(StringComparer.Ordinal);
        return elements;
    }

    private static int Number(string element) => int.Parse(element.AsSpan(0, NumberDigits), CultureInfo.InvariantCulture);
}
