using System.Text;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>An entry of SLOWLOG or COMMANDLOG, without its values.</summary>
/// <param name="Amount">Its microseconds, or the bytes of its reply.</param>
/// <param name="Key">Null if it has none.</param>
internal sealed record LoggedCommand(long Id, long Amount, string Command, byte[]? Key)
{
    /// <summary>The server has cut the key, so its slot and size are unknown. The length is configurable, so only its note tells.</summary>
    public bool IsCut => Key.AsSpan().EndsWith(" more bytes)"u8);

    /// <summary>It stalled the server, whose counters confirm that.</summary>
    public bool IsStall { get; init; }

    /// <param name="commands">Those that the server has run. No other text becomes a command's name.</param>
    public static LoggedCommand Of(long id, long amount, IReadOnlyList<byte[]> arguments, IEnumerable<string> commands)
    {
        List<string> words = [.. arguments.Select(word => Encoding.ASCII.GetString(word, 0, Math.Min(word.Length, 32)).ToUpperInvariant())];
        var name = commands.FirstOrDefault(known => known.Split('|').SequenceEqual(
            words.Take(known.Contains('|', StringComparison.Ordinal) ? 2 : 1), StringComparer.OrdinalIgnoreCase));
        var position = name is null ? -1 : CommandKinds.KeyPosition(words);

        // A note replaces the arguments beyond a configurable number.
        var hasKey = position >= 0 && !arguments[position].AsSpan().EndsWith(" more arguments)"u8);
        return new LoggedCommand(id, Math.Max(0, amount), name ?? "", hasKey ? arguments[position] : null);
    }
}

/// <summary>The keys that one server's logs and samples have named lately. Not safe for concurrent use.</summary>
internal sealed class SlowLog
{
    private const int MostKeys = 16;

    /// <summary>Building and sending a reply takes about this long.</summary>
    private const double MicrosPerByte = 0.002;

    /// <summary>Any command is logged when the server is held during it. A small key has to be logged this often.</summary>
    private const int LeastEntries = 3;

    /// <summary>A command is cheap if its mean and its 99.9th percentile are below these.</summary>
    private const double CheapMicros = 100, CheapTailMicros = 1000;

    private static readonly TimeSpan Kept = TimeSpan.FromMinutes(30);

    private Dictionary<KeyName, Entry> entries = [];

    /// <summary>The costliest first.</summary>
    public IReadOnlyList<CostlyKey> Keys =>
        [.. entries.Values.Where(e => e.Key.IsBig || e.Key.HasStalled || e.Count >= LeastEntries).Select(e => e.Key)];

    /// <summary>False for a cheap command on a small key. A quota holds the server most often during those of its hottest key.</summary>
    public static bool IsCredible(CostlyKey key, ServerInfo info) => key.IsBig || key.HasStalled || key.LongestMs is null
        || info.Part($"cmdstat_{key.Command}", "usec_per_call") is null or >= CheapMicros
        || info.Part($"latency_percentiles_usec_{key.Command}", "p99.9") >= CheapTailMicros;

    /// <summary>Takes what was logged in an interval.</summary>
    /// <param name="slow">Each with the number of entries for which it stands, as <paramref name="large"/> has.</param>
    /// <param name="weight">Of the interval in the moving means.</param>
    public void Add(
        IEnumerable<(LoggedCommand Entry, double Times)> slow, IEnumerable<(LoggedCommand Entry, double Times)> large, double intervalMs,
        double weight, DateTimeOffset now)
    {
        var next = entries.ToDictionary(
            e => e.Key, e => e.Value with { Key = e.Value.Key with { Millicores = (1 - weight) * e.Value.Key.Millicores } });
        var logged = slow.Select(s => (s.Entry, s.Times, IsSlow: true)).Concat(large.Select(l => (l.Entry, l.Times, IsSlow: false)));
        foreach (var same in logged.Where(found => found.Entry.Key is not null).GroupBy(found => KeyName.Of(found.Entry.Key)))
        {
            var (known, times) = (next.GetValueOrDefault(same.Key), same.Where(found => found.IsSlow).ToList());
            var micros = Math.Max(
                times.Sum(found => found.Times * found.Entry.Amount),
                same.Where(found => !found.IsSlow).Sum(found => found.Times * found.Entry.Amount * MicrosPerByte));
            var key = new CostlyKey(
                same.First().Entry.IsCut ? same.Key with { Slot = -1 } : same.Key, same.First().Entry.Command, known?.Key.Bytes,
                (known?.Key.Millicores ?? 0) + (weight * micros / intervalMs),
                times.Max(found => found.Entry.Amount / (double?)1000) ?? known?.Key.LongestMs)
            {
                HasStalled = times.Exists(found => found.Entry.IsStall),
                SlowAt = times.Count > 0 ? now : known?.Key.SlowAt,
            };
            next[same.Key] = new Entry(key, (known?.Count ?? 0) + same.Count(), now);
        }

        entries = next.Where(e => now - e.Value.At < Kept).OrderByDescending(e => (e.Value.Key.Millicores, e.Value.Key.Bytes))
            .Take(MostKeys).ToDictionary();
    }

    /// <summary>Takes the memory of a logged or sampled key.</summary>
    public void Weigh(KeyName name, long bytes, DateTimeOffset now)
    {
        if (entries.TryGetValue(name, out var known))
        {
            entries[name] = known with { Key = known.Key with { Bytes = bytes }, At = now };
        }
        else if (bytes >= CostlyKey.BigBytes)
        {
            entries[name] = new Entry(new CostlyKey(name, null, bytes, 0, null), 0, now);
        }
    }

    private sealed record Entry(CostlyKey Key, int Count, DateTimeOffset At);
}
