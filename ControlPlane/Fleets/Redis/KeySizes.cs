using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Estimates the memory of each slot from a few of its keys, where the server does not track it. One caller at a time.</summary>
internal sealed class KeySizes(ClusterClient client)
{
    private const int SlotsPerPoll = 64;
    private const int KeysPerSlot = 3;
    private const int ElementsPerKey = 5;

    private static readonly TimeSpan Kept = TimeSpan.FromHours(6);

    /// <summary>A server that refused is not asked again for this long; every refusal is an entry in its ACL log.</summary>
    private static readonly TimeSpan RefusalKept = TimeSpan.FromMinutes(10);

    private readonly Sample?[] samples = new Sample?[Slot.Count];
    private readonly Dictionary<string, DateTimeOffset> refused = [];

    /// <summary>
    /// Samples some slots of each primary: those without a sample first, then those whose key count changed or that are old.
    /// </summary>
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

    /// <summary>The bytes of a slot of this server. Without a sample, its keys count as the server's average key.</summary>
    public Func<SlotCounters, long> For(NodeSnapshot server)
    {
        var mean = server.Info.Number("used_memory_dataset") / Math.Max(1.0, server.Counters?.Sum(c => c.Keys) ?? 0);
        return slot => slot.MemoryBytes ?? (long)(slot.Keys * (samples[slot.Slot]?.BytesPerKey ?? mean));
    }

    private async Task<bool> TrySampleAsync(Server primary, DateTimeOffset now)
    {
        bool IsDue(SlotCounters c) => samples[c.Slot] is not { } s || now - s.At > Kept || c.Keys > 2 * s.Keys || 2 * c.Keys < s.Keys;
        var due = primary.Now!.Counters!.Value.Where(c => c is { Keys: > 0, MemoryBytes: null } && IsDue(c))
            .OrderBy(c => samples[c.Slot]?.At).Take(SlotsPerPoll).ToList();
        try
        {
            var server = client.To(primary);
            async Task SampleAsync(SlotCounters slot) =>
                samples[slot.Slot] = await SlotKeys.WeighAsync(server, slot.Slot, KeysPerSlot, ElementsPerKey) is { Keys: > 0 } weighed
                    ? new Sample(now, slot.Keys, weighed.Bytes / (double)weighed.Keys) : new Sample(now, slot.Keys, null);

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

    private sealed record Sample(DateTimeOffset At, long Keys, double? BytesPerKey);
}
