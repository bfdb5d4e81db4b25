using System.Collections.Immutable;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>The counters of a server's slots, and whether they include load.</summary>
/// <param name="Slots">Null if the server does not even count their keys.</param>
internal sealed record SlotReading(SlotStats Stats, ImmutableArray<SlotCounters>? Slots)
{
    /// <summary>The same, with a server's keys spread evenly where they are not counted.</summary>
    public ImmutableArray<SlotCounters> OrEven(SlotSet owned, ServerInfo info)
    {
        if (Slots is not { } counted)
        {
            return Spread([.. owned.Slots.Select(slot => new SlotCounters(slot, 0, 0, 0, 0))], info.Keys);
        }

        // COUNTKEYSINSLOT counts only database 0.
        return Stats is SlotStats.Denied or SlotStats.Unsupported ? Spread(counted, info.KeysOutsideDatabase0) : counted;
    }

    private static ImmutableArray<SlotCounters> Spread(ImmutableArray<SlotCounters> slots, long keys) => keys == 0 ? slots
        : [.. slots.Select((slot, i) => slot with { Keys = slot.Keys + ((i + 1) * keys / slots.Length) - (i * keys / slots.Length) })];
}

/// <summary>Reads the counters of a server's slots in pieces. One reply for 5,000 slots would stall its clients for 4 ms.</summary>
internal static class SlotStatsReader
{
    private const int SlotsPerPiece = 256, MostSlotsPerPiece = 2048;

    /// <summary>Up to this round trip a piece has its usual size. Beyond it, a piece grows in proportion and takes 2 % of it.</summary>
    private static readonly TimeSpan QuickRoundTrip = TimeSpan.FromMilliseconds(10);

    /// <param name="stats">What the last probe found. The setting and the right can have changed since.</param>
    /// <param name="owned">The slots of the server's shard.</param>
    /// <param name="countsKeys">Without statistics, the keys of each slot are to be counted.</param>
    public static async Task<SlotReading> ReadAsync(
        ServerConnection server, SlotStats stats, SlotSet owned, bool countsKeys, TimeProvider time)
    {
        if (stats is SlotStats.Denied or SlotStats.Unsupported)
        {
            return new SlotReading(stats, countsKeys ? await CountKeysAsync(server, owned) : null);
        }

        var slots = ImmutableArray.CreateBuilder<SlotCounters>(owned.Count);
        var roundTrip = TimeSpan.Zero;
        foreach (var piece in Pieces(owned, () => roundTrip))
        {
            var (at, sent) = (time.GetUtcNow(), time.GetTimestamp());
            var (reply, error) = await server.AskRawAsync("CLUSTER", "SLOT-STATS", "SLOTSRANGE", piece.First, piece.Last).OrErrorAsync();
            roundTrip = time.GetElapsedTime(sent);
            if (reply is null)
            {
                return !error!.IsRefusal ? throw error
                    : await ReadAsync(
                        server, error.Fault == ServerFault.Denied ? SlotStats.Denied : SlotStats.Unsupported, owned, countsKeys, time);
            }

            using var leased = reply;
            var isFirst = slots.Count == 0;
            if (SlotStatsReply.AddTo(slots, reply, at) is { } found)
            {
                // If the setting changed between two pieces, some of the counters are missing.
                stats = isFirst || found == stats ? found : SlotStats.Disabled;
            }
        }

        return new SlotReading(stats, slots.DrainToImmutable());
    }

    /// <summary>Ranges with a bounded number of owned slots. They cover all slots, so slots that have just arrived are read too.</summary>
    /// <param name="roundTrip">That of the previous piece. On a saturated server each piece waits for all of its clients.</param>
    public static IEnumerable<SlotRange> Pieces(SlotSet owned, Func<TimeSpan> roundTrip)
    {
        int Size() => (int)Math.Clamp(SlotsPerPiece * (roundTrip() / QuickRoundTrip), SlotsPerPiece, MostSlotsPerPiece);

        var (first, left) = (0, Size());
        foreach (var slot in owned.Slots)
        {
            if (left == 0)
            {
                yield return new SlotRange(first, slot - 1);
                (first, left) = (slot, Size());
            }

            left--;
        }

        yield return new SlotRange(first, Slot.Count - 1);
    }

    private static async Task<ImmutableArray<SlotCounters>?> CountKeysAsync(ServerConnection server, SlotSet owned)
    {
        // One slot first, so that a missing right costs one refusal.
        if ((await server.AskAsync("CLUSTER", "COUNTKEYSINSLOT", 0).OrErrorAsync()).Error is { IsRefusal: true })
        {
            return null;
        }

        var slots = ImmutableArray.CreateBuilder<SlotCounters>(owned.Count);
        foreach (var piece in owned.Slots.Chunk(SlotsPerPiece))
        {
            var keys = await Task.WhenAll(piece.Select(slot => server.AskAsync("CLUSTER", "COUNTKEYSINSLOT", slot)));
            slots.AddRange(piece.Zip(keys, (slot, count) => new SlotCounters(slot, (long)count, 0, 0, 0)));
        }

        return slots.DrainToImmutable();
    }
}
