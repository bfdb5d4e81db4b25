using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Names and weighs some stored keys of each slot, for its size and for the key groups. One caller at a time.</summary>
internal sealed class KeySampler(
    ClusterClient client, KeyGroupCache groups, SlowLogReader slowLogs, IntakeOptions options, TimeProvider time)
{
    private const int ElementsPerKey = 5, SlotsAtOnce = 64;

    /// <summary>A sample stands for a slot that has this share of its keys in database 0.</summary>
    private const double TypicalShare = 0.9;

    /// <summary>A saturated server answers slowly, and its poll must not wait for more samples.</summary>
    private static readonly TimeSpan SampleFor = TimeSpan.FromMilliseconds(250);

    /// <summary>Every refusal is an entry in the server's ACL log.</summary>
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromMinutes(10);

    private readonly SlotSizes sizes = new();
    private Dictionary<string, Refusal> refusals = [];

    /// <summary>Samples the slots that are due, on each primary whose counters were read.</summary>
    public async Task SampleAsync(ClusterView view)
    {
        refusals = refusals.Where(refusal => refusal.Value.Until > view.At).ToDictionary();
        var primaries = view.Shards.Select(shard => shard.Primary)
            .Where(primary => primary.Now?.Counters is not null && !refusals.ContainsKey(primary.Id) && !options.NoKeyNames).ToList();
        foreach (var (primary, reason) in primaries.Zip(await Task.WhenAll(primaries.Select(p => TrySampleAsync(p, view.At)))))
        {
            if (reason is not null)
            {
                refusals[primary.Id] = new Refusal(view.At + PauseAfterRefusal, $"{primary.Name} gives no key names. {reason}");
            }
        }

        groups.Refusal = refusals.Values.FirstOrDefault()?.Reason ?? primaries.Where(primary => primary.Now!.Info.HasOtherDatabases)
            .Select(primary => $"{primary.Name} has keys outside database 0, whose names are unknown.").FirstOrDefault();
    }

    /// <summary>The bytes of a slot of a primary.</summary>
    public Func<SlotCounters, long> SizesOf(Server server) =>
        sizes.For(server.Now!.Info, server.Line.IsPrimary ? server.Now.Counters ?? [] : [], slowLogs.KeysOf(server));

    /// <summary>The bytes of a primary that samples account for.</summary>
    public long SampledBytesOf(Server primary) => sizes.SampledBytes(primary.Line.Slots.Slots);

    /// <summary>Returns why the server refused, or null.</summary>
    private async Task<string?> TrySampleAsync(Server primary, DateTimeOffset now)
    {
        var info = primary.Now!.Info;
        async Task SampleAsync((SlotCounters Slot, int Keys) due)
        {
            var keys = await SlotKeys.SampleAsync(client.To(primary), due.Slot.Slot, due.Keys, ElementsPerKey);
            var sample = keys.ConvertAll(key => new SampledKey(KeyName.Of(key.Name), key.Bytes));
            var listable = info.HasOtherDatabases
                ? await SlotKeys.CountAsync(client.To(primary), SlotSet.Of([due.Slot.Slot])) : due.Slot.Keys;
            var share = Math.Min(1, listable / Math.Max(1.0, due.Slot.Keys));
            sizes.Record(info, due.Slot, now, sample.ConvertAll(key => key.Bytes), share);

            // The key groups divide a slot's load and memory by its sample, so the sample has to be typical.
            groups.Record(due.Slot.Slot, share >= TypicalShare ? sample : [], due.Slot.Keys, MemoryAccount.Dataset(info));
            slowLogs.Weigh(primary, due.Slot, sample, now);
        }

        try
        {
            // One slot first, so that a missing right costs few refusals.
            var due = sizes.Due(info, primary.Now.Counters!.Value, now);
            await Task.WhenAll(due.TakeLast(1).Select(SampleAsync));
            var began = time.GetTimestamp();
            foreach (var batch in due.SkipLast(1).Chunk(SlotsAtOnce).TakeWhile((_, i) => i == 0 || time.GetElapsedTime(began) < SampleFor))
            {
                await Task.WhenAll(batch.Select(SampleAsync));
            }

            return null;
        }
        catch (ServerException e)
        {
            // The next poll reports a lost connection, and a slot that has just moved is sampled on its new primary.
            return e.Fault is ServerFault.Unreachable or ServerFault.Refused ? null : e.Message;
        }
    }

    private sealed record Refusal(DateTimeOffset Until, string Reason);
}
