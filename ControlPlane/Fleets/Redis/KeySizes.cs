using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Estimates the memory of each slot from a few of its keys, where the server does not track it. One caller at a time.</summary>
internal sealed class KeySizes(ClusterClient client)
{
    private const int KeysPerSlot = 3;
    private const int ElementsPerKey = 5;

    /// <summary>A server that refused is not asked again for this long; every refusal is an entry in its ACL log.</summary>
    private static readonly TimeSpan RefusalKept = TimeSpan.FromMinutes(10);

    private readonly SlotSizes sizes = new();
    private readonly Dictionary<string, DateTimeOffset> refused = [];

    /// <summary>Samples the slots of each primary that are due.</summary>
    public async Task SampleAsync(ClusterView view)
    {
        foreach (var id in refused.Where(r => view.At - r.Value > RefusalKept).Select(r => r.Key).ToList())
        {
            refused.Remove(id);
        }

        var primaries = view.Shards.Select(s => s.Primary).Where(p => p.Now?.Counters is not null && !refused.ContainsKey(p.Id)).ToList();
        var accepted = await Task.WhenAll(primaries.Select(p => TrySampleAsync(p, view.At)));
        foreach (var (primary, _) in primaries.Zip(accepted).Where(p => !p.Second))
        {
            refused[primary.Id] = view.At;
        }
    }

    /// <inheritdoc cref="SlotSizes.For"/>
    public Func<SlotCounters, long> For(NodeSnapshot server) => sizes.For(server.Info, server.Counters ?? []);

    private async Task<bool> TrySampleAsync(Server primary, DateTimeOffset now)
    {
        var info = primary.Now!.Info;
        var due = sizes.Due(info, primary.Now.Counters!.Value, now);
        try
        {
            var server = client.To(primary);
            async Task SampleAsync(SlotCounters slot)
            {
                var keys = await SlotKeys.SampleAsync(server, slot.Slot, KeysPerSlot, ElementsPerKey);
                sizes.Record(info, slot, now, keys.Average(key => (double?)key.Bytes));
            }

            // One slot first, so that a missing right costs one refusal.
            await Task.WhenAll(due.Take(1).Select(SampleAsync));
            await Task.WhenAll(due.Skip(1).Select(SampleAsync));
            return true;
        }
        catch (ServerException e)
        {
            // The doctor reports a missing right, and the next poll a lost connection.
            return e.Fault is ServerFault.Unreachable or ServerFault.Refused;
        }
    }
}
