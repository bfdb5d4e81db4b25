using System.Collections.Concurrent;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Members;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>The result of turning replica migration off.</summary>
/// <param name="Changed">The ids of the servers on which it was on.</param>
internal sealed record DrainReadiness(Progress Progress, IReadOnlyList<string> Changed);

/// <summary>Turns replica migration off for a drain, and on again if the drain is cancelled. Safe for concurrent use.</summary>
internal sealed class DrainGuard(IServerConfig config, RedisAccess access)
{
    private const string Setting = ReplicaMigration.Setting;

    // By server id: the run in which the setting was seen to be off. A restart forgets CONFIG SET.
    private readonly ConcurrentDictionary<string, string> confirmedRuns = [];

    /// <summary>The servers that answer, and are not known to have the setting off since their start.</summary>
    public List<Server> Unconfirmed(IEnumerable<Server> servers) =>
        [.. servers.Where(server => server.Now is { } now && confirmedRuns.GetValueOrDefault(server.Id) != now.Info["run_id"])];

    /// <summary>Stops at the first server that would still leave its shard.</summary>
    public async Task<DrainReadiness> DisableAsync(IEnumerable<Server> servers, CancellationToken cancellation)
    {
        var changed = new List<string>();
        foreach (var server in servers.Where(server => !server.HasFailed && !server.IsManaged))
        {
            var progress = await DisableAsync(server, changed, cancellation);
            if (progress != Progress.Done)
            {
                return new DrainReadiness(progress, changed);
            }
        }

        return new DrainReadiness(Progress.Done, changed);
    }

    /// <summary>False if the server did not reply, so that the call is to be repeated.</summary>
    public async Task<bool> TryRestoreAsync(Server server, CancellationToken cancellation)
    {
        try
        {
            await config.SetAsync(server.Now!.Address, Setting, "yes", cancellation);
            return true;
        }
        catch (ServerException e)
        {
            return e.IsRefusal;
        }
        finally
        {
            confirmedRuns.TryRemove(server.Id, out _);
        }
    }

    private async Task<Progress> DisableAsync(Server server, List<string> changed, CancellationToken cancellation)
    {
        if (server.Now is not { } now)
        {
            return Progress.Waiting($"{server.Name} does not respond, so its {Setting} cannot be checked: {server.Error}");
        }

        try
        {
            var value = await config.GetAsync(now.Address, Setting, cancellation);
            if (!access.MovesSlots)
            {
                // The operator's own tools move the slots, and ShardConsole changes no server.
                return value == "yes" ? Progress.Refused(ReplicaMigration.Refusal(server, "ShardConsole only watches")) : Progress.Done;
            }

            if (value != "no")
            {
                await config.SetAsync(now.Address, Setting, "no", cancellation);
                changed.AddRange(value == "yes" ? [server.Id] : []);
            }

            confirmedRuns[server.Id] = now.Info["run_id"];
            return Progress.Done;
        }
        catch (ServerException e)
        {
            var reason = ReplicaMigration.Refusal(server, e.Message);
            return e.IsRefusal ? Progress.Refused(reason) : Progress.Waiting(reason);
        }
    }
}
