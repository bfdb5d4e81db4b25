using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Reads what is new in each server's SLOWLOG and COMMANDLOG, and weighs the keys that they name. One caller at a time.</summary>
internal sealed class SlowLogReader(ClusterClient client, IntakeOptions options)
{
    private const int MostEntries = 32, MostWeighed = 4, ElementsPerKey = 5;

    /// <summary>Every refusal is an entry in the server's ACL log.</summary>
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromMinutes(10);

    private Dictionary<string, Logs> servers = [];

    public async Task ReadAsync(ClusterView view)
    {
        servers = view.Servers.Where(server => server.Latest is not null).ToDictionary(server => server.Id, server =>
            servers.GetValueOrDefault(server.Id) is { } known && known.RunId == server.Latest!.Info["run_id"]
                ? known : new Logs(server.Latest!.Info["run_id"]) { At = view.At });
        await Task.WhenAll(view.Servers.Where(server => server.Now is not null && !options.NoKeyNames).Select(s => ReadAsync(s, view.At)));
    }

    public IReadOnlyList<CostlyKey> KeysOf(Server server) =>
        [.. servers.GetValueOrDefault(server.Id)?.Found.Keys.Where(key => SlowLog.IsCredible(key, server.Latest!.Info)) ?? []];

    /// <summary>Why a server's slow log is not read; null if it is.</summary>
    public string? WhyUnread(Server server) =>
        options.NoKeyNames ? IntakeOptions.KeyNamesOff : servers.GetValueOrDefault(server.Id)?.Slow.Refusal;

    /// <summary>Takes the sizes from a sample of a slot's keys. Safe for concurrent use.</summary>
    public void Weigh(Server server, SlotCounters slot, List<SampledKey> sample, DateTimeOffset now)
    {
        if (servers.GetValueOrDefault(server.Id) is { } logs)
        {
            lock (logs.Found)
            {
                // A key that a whole slot lacks was deleted.
                foreach (var known in logs.Found.Keys.Where(key => key.Name.Slot == slot.Slot && sample.Count >= slot.Keys))
                {
                    logs.Found.Weigh(known.Name, 0, now);
                }

                sample.ForEach(key => logs.Found.Weigh(key.Name, key.Bytes, now));
            }
        }
    }

    private static LoggedCommand Judge(LoggedCommand entry, ServerInfo? before, ServerInfo now) => entry with
    {
        IsStall = before is not null && entry.Amount / 1000.0 is >= ProbeWait.LeastMs and var ms
            && StallCounters.Between(before, now).Blockers.Any(blocker => blocker.Command == entry.Command && 2 * blocker.Ms > ms),
    };

    private async Task ReadAsync(Server server, DateTimeOffset now)
    {
        var (logs, info) = (servers[server.Id], server.Now!.Info);
        try
        {
            var connection = client.To(server);
            var read = await Task.WhenAll(
                logs.Slow.ReadAsync(count => connection.AskAsync("SLOWLOG", "GET", count), info, now),
                info.IsValkey && info.Release >= new Version(8, 1)
                    ? logs.Large.ReadAsync(count => connection.AskAsync("COMMANDLOG", "GET", count, "large-reply"), info, now)
                    : Task.FromResult<List<(LoggedCommand Entry, double Times)>>([]));
            var (slow, large) = (read[0].ConvertAll(found => (Entry: Judge(found.Entry, logs.Info, info), found.Times)), read[1]);
            var elapsed = now - logs.At;
            logs.Found.Add(
                slow, large, Math.Max(1, elapsed.TotalMilliseconds), 1 - Math.Exp(-elapsed.TotalSeconds / options.LiveSeconds), now);
            (logs.At, logs.Info) = (now, info);

            // A replica would redirect the question.
            var keys = slow.Concat(large).Select(found => found.Entry).Where(entry => entry is { Key: not null, IsCut: false })
                .DistinctBy(entry => KeyName.Of(entry.Key)).Take(server.Line.IsPrimary && logs.WeighFrom <= now ? MostWeighed : 0);
            var sizes = await Task.WhenAll(keys.Select(entry => entry.Key!).Select(async key =>
                (key, await connection.AskAsync("MEMORY", "USAGE", (RedisValue)key, "SAMPLES", ElementsPerKey).OrErrorAsync())));
            foreach (var (key, (size, error)) in sizes)
            {
                logs.WeighFrom = error is null or { Fault: ServerFault.Refused } ? now : now + PauseAfterRefusal;

                // The logs name no database, so a key that database 0 lacks may be in another.
                if (size is not null && !(size.IsNull && info.HasOtherDatabases))
                {
                    logs.Found.Weigh(KeyName.Of(key), size.IsNull ? 0 : (long)size, now);
                }
            }
        }
        catch (ServerException)
        {
            // The next poll reports a lost connection.
        }
    }

    private sealed record Logs(string RunId)
    {
        public SlowLog Found { get; } = new();

        public Cursor Slow { get; } = new();

        public Cursor Large { get; } = new();

        public DateTimeOffset At { get; set; }

        public ServerInfo? Info { get; set; }

        public DateTimeOffset WeighFrom { get; set; }
    }

    /// <summary>The position in one log. What it held at the first read is of unknown age, and is skipped.</summary>
    private sealed class Cursor
    {
        private long? last;
        private DateTimeOffset pausedUntil;

        public string? Refusal { get; private set; }

        public async Task<List<(LoggedCommand Entry, double Times)>> ReadAsync(
            Func<long, Task<RedisResult>> ask, ServerInfo info, DateTimeOffset now)
        {
            async Task<List<LoggedCommand>> NewestAsync(long count) =>
            [
                .. (await ask(count)).Items().Select(entry => entry.Items()).Select(fields => LoggedCommand.Of(
                    (long)fields[0], (long)fields[2], [.. fields[3].Items().Select(word => (byte[]?)word ?? [])], info.Commands)),
            ];

            try
            {
                if (now < pausedUntil)
                {
                    return [];
                }

                var (seen, newest) = (last, (await NewestAsync(1)).FirstOrDefault()?.Id ?? last ?? -1);
                (last, Refusal) = (newest, null);
                var fresh = newest > seen ? (await NewestAsync(Math.Min(MostEntries, newest - seen.Value))).FindAll(e => e.Id > seen) : [];
                last = fresh.Max(entry => (long?)entry.Id) ?? newest;
                return fresh.ConvertAll(entry => (entry, (last.Value - seen!.Value) / (double)fresh.Count));
            }
            catch (Exception e) when (e is ServerException { IsRefusal: true } or InvalidCastException or FormatException
                or IndexOutOfRangeException)
            {
                (last, pausedUntil) = (null, now + PauseAfterRefusal);
                Refusal = e is ServerException { Fault: ServerFault.Denied } ? e.Message : "The server does not offer a readable slow log.";
                return [];
            }
        }
    }
}
