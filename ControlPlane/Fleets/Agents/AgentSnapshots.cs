using System.Text.Json;
using Microsoft.AspNetCore.Mvc;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Agents;

/// <summary>Fetches shard snapshots from the admin ports of our nodes.</summary>
internal sealed class AgentSnapshots(IFleet fleet, AgentClient client) : IShardSnapshots
{
    /// <summary>Above the time that a node takes to confirm its leadership.</summary>
    private static readonly TimeSpan ResponseLimit = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public async Task<Stream> OpenAsync(ShardId shard, ShardPartRequest request, CancellationToken cancellation)
    {
        var state = fleet.State;
        if (state.ClaimedLeaderOf(shard) is not { } leader || state.Find(leader)?.Member is not { } node)
        {
            throw new BackupException("It has no leader. Bring a majority of its replicas back.");
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(ResponseLimit);
        try
        {
            var address = node.Addresses.Endpoint(node.Addresses.AdminPort);
            var response = await client.OpenAsync(address, AdminRoutes.SnapshotOf(shard), request, limit.Token);
            if (response.IsSuccessStatusCode)
            {
                return await response.Content.ReadAsStreamAsync(cancellation);
            }

            using (response)
            {
                var problem = await response.Content.ReadFromJsonAsync<ProblemDetails>(limit.Token);
                throw new BackupException($"Node {node.Name} refused: {problem?.Detail}");
            }
        }
        catch (Exception e) when (e is HttpRequestException or IOException or JsonException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            throw new BackupException($"Node {node.Name} did not respond ({(limit.IsCancellationRequested ? "timed out" : e.Message)}).");
        }
    }
}
