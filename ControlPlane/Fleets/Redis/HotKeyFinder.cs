using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.Shared.Cluster;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>
/// Names the keys of slots that turn hot, with commands that only read. A <see cref="HotKeySearch"/> takes seconds, so it runs beside
/// the polls. One caller at a time.
/// </summary>
internal sealed class HotKeyFinder(ClusterClient client, KeyGroupCache groups, IntakeOptions options, TimeProvider time)
{
    /// <summary>The keys that one search of a server may ask about. Each costs it a few microseconds.</summary>
    private const int MostKeys = 50_000;

    /// <summary>Polls share the connection, so no more requests than this are ahead of one.</summary>
    private const int KeysAtOnce = 5000;

    /// <summary>The next search waits for this long per key, which keeps a server's cost the same at every size.</summary>
    private static readonly TimeSpan PausePerKey = TimeSpan.FromMilliseconds(1);

    /// <summary>The pause between two searches of a slot doubles from the first to the second.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(8), LongestPause = TimeSpan.FromMinutes(1);

    /// <summary>Every refusal is an entry in the server's ACL log.</summary>
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromMinutes(10);

    private Dictionary<string, Searches> servers = [];

    /// <summary>Why a server's hot keys cannot be named; null if nothing is known against it.</summary>
    public string? WhyUnnamed(Server server)
    {
        if (IgnoresReads(server))
        {
            return "Under an LRM eviction policy, reads leave no trace on a key.";
        }

        return servers.GetValueOrDefault(server.Id) is { } own ? own.Refusal ?? own.Crowded : null;
    }

    /// <summary>Starts the searches that are due.</summary>
    public async Task TurnAsync(ClusterView view, Func<Server, IReadOnlyList<BusySlot>> busiest, CancellationToken stopping)
    {
        var primaries = view.Shards.Select(shard => shard.Primary).Where(p => p.Now is not null && !options.NoKeyNames).ToList();
        servers = primaries.ToDictionary(primary => primary.Id, primary => servers.GetValueOrDefault(primary.Id) ?? new Searches());
        foreach (var primary in primaries)
        {
            var own = servers[primary.Id];
            if (own.Running is { IsCompleted: true } ended)
            {
                own.Running = null;
                own.Refusal = await ended;
                own.PausedUntil = own.Refusal is null ? own.PausedUntil : view.At + PauseAfterRefusal;
            }

            // A server does not update access times while it has a fork.
            if (own.Running is null && own.PausedUntil <= view.At && !primary.Now!.Info.HasFork && !IgnoresReads(primary)
                && own.TakeDue(busiest(primary), view.At) is [_, ..] due)
            {
                own.PausedUntil = view.At + (due.Sum(slot => slot.Keys) * PausePerKey);
                own.Running = SearchAsync(client.To(primary), primary.Now.Info, due, stopping);
            }
        }
    }

    private static bool IgnoresReads(Server server) =>
        server.Latest?.Info["maxmemory_policy"].EndsWith("lrm", StringComparison.Ordinal) == true;

    /// <summary>Returns why the server refused, or null.</summary>
    private async Task<string?> SearchAsync(ServerConnection server, ServerInfo info, List<BusySlot> slots, CancellationToken stopping)
    {
        var isLfu = info["maxmemory_policy"].EndsWith("lfu", StringComparison.Ordinal);
        async Task<long?> AskAsync(RedisResult key) => (long?)await server.AskAsync("OBJECT", isLfu ? "FREQ" : "IDLETIME", (RedisValue)key);

        try
        {
            var searches = new List<(int Slot, RedisResult[] Keys, HotKeySearch Search)>();
            foreach (var slot in slots)
            {
                var keys = await SlotKeys.ListAsync(server, slot.Slot, MostKeys);
                searches.Add((slot.Slot, keys, new HotKeySearch(slot, keys.Length, isLfu)));
            }

            // One key first, so that a missing right costs one refusal.
            await Task.WhenAll(searches.SelectMany(search => search.Keys).Take(1).Select(AskAsync));
            var clock = new ServerInfo($"{await server.AskAsync("INFO", "server")}").Number("server_time_usec") / 1e6;
            var began = time.GetTimestamp();
            for (var round = 0; round < HotKeySearch.Rounds; round++)
            {
                var now = clock + time.GetElapsedTime(began).TotalSeconds;
                await Task.Delay(TimeSpan.FromSeconds(Math.Ceiling(now) - now + HotKeySearch.PhaseSeconds), time, stopping);
                var answers = new Queue<long?>();
                foreach (var batch in searches.SelectMany(s => s.Search.Candidates.Select(key => s.Keys[key])).Chunk(KeysAtOnce))
                {
                    Array.ForEach(await Task.WhenAll(batch.Select(AskAsync)), answers.Enqueue);
                }

                searches.ForEach(s => s.Search.Add([.. s.Search.Candidates.Select(_ => answers.Dequeue())]));
            }

            searches.ForEach(s => groups.RecordHot(s.Slot, s.Search.Hot().ConvertAll(key => KeyName.Of((byte[])s.Keys[key]!))));
            return null;
        }
        catch (ServerException e)
        {
            // The next poll reports a lost connection, and a slot that has just moved is searched on its new primary.
            return e.Fault is ServerFault.Denied or ServerFault.UnknownCommand ? e.Message : null;
        }
        catch (Exception e) when (e is InvalidCastException or FormatException)
        {
            return "The server's reply to OBJECT cannot be read.";
        }
    }

    private sealed class Searches
    {
        private Dictionary<int, (DateTimeOffset At, TimeSpan Pause)> searched = [];

        public Task<string?>? Running { get; set; }

        public string? Refusal { get; set; }

        public DateTimeOffset PausedUntil { get; set; }

        public string? Crowded { get; private set; }

        public List<BusySlot> TakeDue(IReadOnlyList<BusySlot> busiest, DateTimeOffset now)
        {
            Crowded = busiest.Where(slot => slot.Keys > MostKeys)
                .Select(slot => $"Slot {slot.Slot} has more than {MostKeys} keys, too many to search.").FirstOrDefault();
            searched = searched.Where(slot => now - slot.Value.At < 2 * LongestPause).ToDictionary();
            var (due, budget) = (new List<BusySlot>(), (long)MostKeys);
            foreach (var slot in busiest)
            {
                var (at, pause) = searched.GetValueOrDefault(slot.Slot);
                if (now - at >= pause && slot.Keys > 0 && slot.Keys <= budget)
                {
                    searched[slot.Slot] = (now, TimeSpan.FromTicks(Math.Clamp(2 * pause.Ticks, FirstPause.Ticks, LongestPause.Ticks)));
                    budget -= slot.Keys;
                    due.Add(slot);
                }
            }

            return due;
        }
    }
}
