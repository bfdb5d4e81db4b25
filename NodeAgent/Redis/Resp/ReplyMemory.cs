namespace ShardConsole.NodeAgent.Redis.Resp;

/// <summary>
/// What the node holds for the replies of all clients together, beyond the small buffer that each has: counted, limited, and given back to the system when a client has taken its
/// replies or has left. Safe for concurrent use.
/// </summary>
/// <param name="maxBytes">Most that is held; what has to be held anyway comes on top.</param>
internal sealed class ReplyMemory(long maxBytes)
{
    private long heldBytes;

    /// <summary>Bytes held: those of replies, and those of stored values that replies lend.</summary>
    public long HeldBytes => Interlocked.Read(ref heldBytes);

    /// <summary>A block for replies. It counts as held until it is disposed.</summary>
    /// <param name="bytes">Its length at least.</param>
    /// <param name="anyway">Also over the limit: for the reply of what has been executed.</param>
    /// <exception cref="ReplyTooLargeException">It would be over the limit.</exception>
    public ReplyBlock Rent(int bytes, bool anyway) => new(this, bytes, anyway);

    /// <summary>Counts bytes as held.</summary>
    /// <inheritdoc cref="Rent"/>
    public void Hold(long bytes, bool anyway)
    {
        if (Interlocked.Add(ref heldBytes, bytes) > maxBytes && !anyway)
        {
            Release(bytes);
            throw new ReplyTooLargeException(
                $"OOM unsent replies have reached the limit of {maxBytes} bytes ({ClientProtocolOptions.Section}:{nameof(ClientProtocolOptions.NodeOutputBytes)}); retry later, or request less data");
        }
    }

    /// <summary>Counts bytes as held no longer.</summary>
    public void Release(long bytes) => Interlocked.Add(ref heldBytes, -bytes);
}
