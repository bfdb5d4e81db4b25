using System.Buffers;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Commands.SortedSets;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Dump;

/// <summary>
/// A decoded and checked payload, in the form that goes into the log, so that replicas never parse what a client sent.
/// <para>
/// Persisted. A string's body is the string. A collection's is a name and a value for each element, each after its length (varint):
/// field and value, member and nothing, nothing and list element, member and <see cref="ScoreKey"/>, or stream id and entry.
/// </para>
/// </summary>
internal sealed class RestoredValue(ValueKind kind, RestoreBudget budget)
{
    private readonly ArrayBufferWriter<byte> body = new();
    private readonly HashSet<UInt128> names = [];

    public ValueKind Kind => kind;

    public RestoreBudget Budget => budget;

    public long Count { get; private set; }

    /// <summary>The <see cref="Collection.Header"/>.</summary>
    public byte[] Header { get; set; } = [];

    public ReadOnlySpan<byte> Body => body.WrittenSpan;

    /// <summary>Fills an empty collection from a <see cref="Body"/>.</summary>
    public static void Fill(Collection collection, ReadOnlySpan<byte> body)
    {
        for (var elements = new WireReader(body); elements.Left > 0;)
        {
            var name = elements.Bytes(int.MaxValue);
            var value = elements.Bytes(int.MaxValue);
            switch (collection.Kind)
            {
                case ValueKind.List:
                    collection.Items.Insert(collection.Count, value);
                    break;
                case ValueKind.Stream:
                    _ = collection.Items.Put(name, value);
                    break;
                case ValueKind.SortedSet:
                    new ScoredMembers(collection).Add(name, ScoreKey.Read(value));
                    break;
                default:
                    _ = collection.Fields.Put(name, value);
                    break;
            }
        }
    }

    public void SetString(ReadOnlySpan<byte> text)
    {
        budget.StoreString(text);
        body.Write(text);
    }

    /// <summary>Adds an element of a hash, set, list or sorted set. A repeated name is malformed.</summary>
    public void Add(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        budget.Store(name, value);
        PayloadException.Require(kind == ValueKind.List || names.Add(TableHash.OfValue(name)));
        AddEntry(name, value);
    }

    public void Add(ReadOnlySpan<byte> member, double score)
    {
        PayloadException.Require(!double.IsNaN(score));
        Span<byte> key = stackalloc byte[ScoreKey.Bytes];
        ScoreKey.Write(key, score);
        Add(member, key);
    }

    /// <summary>Adds a stream entry that the caller has checked and charged.</summary>
    public void AddEntry(ReadOnlySpan<byte> id, ReadOnlySpan<byte> entry)
    {
        body.Bytes(id);
        body.Bytes(entry);
        Count++;
    }
}
