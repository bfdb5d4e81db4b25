using System.CommandLine;
using System.Text.Json;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>"top": the hottest slots, segments and keys.</summary>
internal static class TopCommand
{
    private const string NotTracked = "This cluster does not track hot keys.";

    public static Command Create(Func<CommandHost> host)
    {
        var verb = new Verb("top", "Lists the hottest slots and keys, and whose they are.", host);
        var limit = Verb.Limit(10);
        var peak = new Option<bool>("--peak") { Description = "Order the segments by forecast peak instead of current load" };
        verb.Command.With(limit, peak);
        return verb.Runs(run => RunAsync(run, run.Parsed.GetValue(limit), run.Parsed.GetValue(peak)));
    }

    private static async Task<int> RunAsync(Invocation run, int limit, bool byPeak)
    {
        var cluster = (await run.GetAsync("cluster")).Read<ClusterSummary>();
        var segments = (await run.Api.ListAsync("segments", run.Cancellation)).EnumerateArray()
            .Select(json => (Json: json, Row: json.Read<SegmentRow>()))
            .OrderByDescending(segment => byPeak ? segment.Row.ScorePeak : 0).ThenByDescending(segment => segment.Row.ScoreNow)
            .Take(limit).ToList();
        var keys = (await run.Api.ListAsync("patterns/hot-keys", run.Cancellation, enough: limit)).EnumerateArray().Take(limit).ToList();
        var unknown = cluster.HotKeysUnknown ?? (cluster.Capabilities.ServesClients ? null : NotTracked);
        var slots = (await SlotsAsync(run, limit)).Take(limit).ToList();
        var result = new { Segments = segments.Select(segment => segment.Json), HotKeys = keys, HotKeysUnknown = unknown, Slots = slots };
        run.Print.Result(result, () =>
        {
            // A Valkey or Redis Cluster is shown by its slots alone.
            var bySlots = cluster.Capabilities.HasPrimaries && slots.Count > 0 && !byPeak;
            void PrintSlots() => run.Print.Table(
                ["KEYS", "SLOT", cluster.Capabilities.HasPrimaries ? "PRIMARY" : "LEADER", "CPU", "COUNT", "SIZE"],
                slots.Select(slot => Row(slot.Read<HotSlot>())));

            if (bySlots)
            {
                PrintSlots();
            }
            else
            {
                run.Print.Table(
                    ["SEGMENT", "SLOTS", "SHARD", "LOAD", "PEAK", "READS/S", "WRITES/S", "KEYS", "SIZE"],
                    segments.Select(segment => Row(segment.Row)));
            }

            if (keys.Count > 0)
            {
                run.Print.Table(["KEY", "SEGMENT", "SHARE OF SEGMENT"], keys.Select(Row));
            }
            else if (!bySlots && slots.TrueForAll(slot => slot.Read<HotSlot>().Key is null))
            {
                run.Print.Note(unknown ?? "No hot keys have been sampled.");
            }

            if (!bySlots && slots.Count > 0)
            {
                PrintSlots();
            }

            if (cluster.LoadEstimated is not null)
            {
                run.Print.Note($"Without a recent sample of requests, slots rank by key count. Open {HeatText.MonitorWindow}.");
            }
            else if (slots.Select(slot => slot.Read<HotSlot>()).FirstOrDefault(slot => slot.HidesHotKey) is { } hot)
            {
                run.Print.Note($"Slot {hot.Slot} probably has one hot key. Open {HeatText.MonitorWindow} to name it.");
            }
        });
        return ExitCodes.Ok;
    }

    private static async Task<IEnumerable<JsonElement>> SlotsAsync(Invocation run, int limit)
    {
        try
        {
            return (await run.Api.ListAsync("key-groups/slots", run.Cancellation, enough: limit)).EnumerateArray();
        }
        catch (RemoteException e) when (e.Status is 403)
        {
            // The rest must not depend on the key's other scopes.
            run.Print.Note($"The slots are left out. {e.Message}");
            return [];
        }
    }

    private static Cell[] Row(HotSlot slot) =>
    [
        slot.Name, slot.Slot is { } number ? number : default(Cell), slot.Node,
        (slot.LoadMeasured ? "" : "~") + Show.FinePercent(slot.Utilisation), slot.Keys, Show.Bytes(slot.Bytes),
    ];

    private static Cell[] Row(SegmentRow segment) =>
    [
        segment.Id.ToString(), segment.Slots, segment.Shard.ToString(), Cell.Load(segment.ScoreNow), Cell.Load(segment.ScorePeak),
        Rate(segment.ReadsPerSecond), Rate(segment.WritesPerSecond), segment.Keys, Show.Bytes(segment.DataBytes),
    ];

    private static Cell[] Row(JsonElement json)
    {
        var key = json.Read<HotKeyView>();
        return [key.Key ?? $"(hash {key.Hash})", key.Segment, Show.Percent(key.Share)];
    }

    private static Cell Rate(double perSecond) => double.IsFinite(perSecond) ? (long)Math.Round(perSecond) : default(Cell);
}
