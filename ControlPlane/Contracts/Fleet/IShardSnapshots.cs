using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>Reads keys for a backup. Registered only for a fleet whose keys ShardConsole stores.</summary>
internal interface IShardSnapshots
{
    /// <summary>Asks the shard's leader for a snapshot and returns its frames: Part, any number of Library and Keys, End.</summary>
    /// <exception cref="BackupException">The leader cannot be reached, or refuses. A later attempt may succeed.</exception>
    Task<Stream> OpenAsync(ShardId shard, ShardPartRequest request, CancellationToken cancellation);
}
