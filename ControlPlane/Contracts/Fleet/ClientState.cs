namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>What a Valkey or Redis server keeps for its clients outside their keys.</summary>
/// <param name="IsCalledByDigest">Clients have called EVALSHA since its start.</param>
internal sealed record ClientState(long CachedScripts, bool IsCalledByDigest, long ShardChannels)
{
    /// <summary>The scripts that clients may expect a move's target to have.</summary>
    public long CalledScripts => IsCalledByDigest ? CachedScripts : 0;
}
