namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>
/// Counts the committed changes that can end a session, so that an open page queries its session only after one. Only the active instance
/// makes such changes. Safe for concurrent use.
/// </summary>
internal sealed class AccessChanges
{
    private long count;

    public long Count => Interlocked.Read(ref count);

    /// <summary>Counts a commit once it has ended. One that fails counts too, since it may have taken effect.</summary>
    public async Task CountAsync(Task commit)
    {
        try
        {
            await commit;
        }
        finally
        {
            Interlocked.Increment(ref count);
        }
    }
}
