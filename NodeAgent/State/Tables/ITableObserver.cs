namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>Sees every physical change of a table, as it was made. Spans are valid during the call; it must not change the table.</summary>
internal interface ITableObserver
{
    /// <summary>A key, or a page if the kind is <see cref="ValueKind.Page"/>.</summary>
    /// <param name="old">The row that is replaced; the default value if there is none, or if it was changed in place.</param>
    void OnSet(ReadOnlySpan<byte> key, in StoredValue value, in StoredValue old);
    void OnRemove(ReadOnlySpan<byte> key);
    void OnRemovePage(ReadOnlySpan<byte> name);
    void OnClear();
}
