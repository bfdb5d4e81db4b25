using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Reads a few key names of the slots that the key groups ask for. One caller at a time.</summary>
internal sealed class KeyNameSampler(ClusterClient client, KeyGroupCache groups, SlowLogReader slowLogs)
{
    private const int SlotsPerPoll = 64;
    private const int KeysPerSlot = 8;
    private const int ElementsPerKey = 5;

    /// <summary>Every refusal is an entry in the server's ACL log.</summary>
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromMinutes(10);

    private Dictionary<string, Refusal> refusals = [];

    public async Task SampleAsync(ClusterView view)
    {
        var due = groups.Due(SlotsPerPoll);
        var results = await Task.WhenAll(view.Shards.Select(shard => shard.Primary).Where(primary => primary.Now is not null)
            .Select(async p => (p.Id, Refusal: refusals.GetValueOrDefault(p.Id) is { } refusal && refusal.Until > view.At
                ? refusal : await TrySampleAsync(p, [.. due[p.Name]], view.At))));
        refusals = results.Where(result => result.Refusal is not null).ToDictionary(result => result.Id, result => result.Refusal!);
        groups.Refusal = refusals.Values.FirstOrDefault()?.Reason;
    }

    private async Task<Refusal?> TrySampleAsync(Server primary, List<int> slots, DateTimeOffset now)
    {
        async Task SampleAsync(int slot)
        {
            var keys = await SlotKeys.SampleAsync(client.To(primary), slot, KeysPerSlot, ElementsPerKey);
            var sample = keys.ConvertAll(key => new SampledKey(KeyName.Of(key.Name), key.Bytes));
            groups.Record(slot, sample);
            sample.ForEach(key => slowLogs.Weigh(primary, key.Name, key.Bytes, now));
        }

        try
        {
            // One slot first, so that a missing right costs one refusal.
            await Task.WhenAll(slots.Take(1).Select(SampleAsync));
            await Task.WhenAll(slots.Skip(1).Select(SampleAsync));
            return null;
        }
        catch (ServerException e)
        {
            // The next poll reports a lost connection, and a slot that has just moved is sampled on its new primary.
            return e.Fault is ServerFault.Unreachable or ServerFault.Refused
                ? null : new Refusal(now + PauseAfterRefusal, $"{primary.Name} gives no key names. {e.Message}");
        }
    }

    private sealed record Refusal(DateTimeOffset Until, string Reason);
}
