namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>Learns which keys of a table a command has written. Called under the segment's lock.</summary>
internal interface IKeyListener
{
    /// <summary>A row was set. The change is still in progress, so the table must not be used.</summary>
    void OnSet(ReadOnlySpan<byte> key, ValueKind kind);

    /// <summary>The command has ended, and the table may be read.</summary>
    void OnApplied();
}
