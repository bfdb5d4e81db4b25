namespace ShardConsole.NodeAgent.State.Tables.Collections;

/// <summary>Where the pages of large collections are read from: a table, or a snapshot of one.</summary>
internal interface IPageSource
{
    /// <summary>The page's bytes, valid until the table next changes; empty if there is no such page.</summary>
    ReadOnlySpan<byte> ReadPage(ulong id);
}
