namespace ShardConsole.NodeAgent.State.Tables.Collections;

/// <summary>One element of a collection. Its spans are valid until the collection or its table next changes.</summary>
internal readonly ref struct Element(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
{
    public ReadOnlySpan<byte> Key { get; } = key;

    public ReadOnlySpan<byte> Value { get; } = value;
}
