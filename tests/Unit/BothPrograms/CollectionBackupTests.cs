using System.Buffers;
using System.Reflection;
using System.Text;
using ShardConsole.ControlPlane.Backup;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;
using ShardConsole.Shared.Backup;
using ShardConsole.Unit.ControlPlane.Backup;
using ShardConsole.Unit.NodeAgent.Redis.Differential;
using ShardConsole.Unit.NodeAgent.State.Machines;
using StackExchange.Redis;

namespace ShardConsole.Unit.BothPrograms;

/// <summary>Collections of every type, from a shard's snapshot through a backup file into Redis.</summary>
public sealed class CollectionBackupTests
{
    private const int Elements = 400;
    private const long ExpiresAtMs = 4_102_444_800_000;

    // Large enough for several records in each collection.
    private static readonly string[] Texts = [.. Enumerable.Range(0, Elements).Select(i => $"{i}:".PadRight(1000, 'x'))];

    private readonly MachineScript shard = new(owned: true);
    private readonly Lock gate = new();

    public CollectionBackupTests()
    {
        shard.Run(["HSET", "hash", .. Texts.SelectMany(text => new[] { text[..4], text })]);
        shard.Run("PEXPIREAT", "hash", $"{ExpiresAtMs}");
        shard.Run(["SADD", "set", .. Texts]);
        shard.Run("SADD", "small", "a", "b");
        Add("list", ValueKind.List, Elements, (tree, i) => tree.Insert(i, Bytes(Texts[i])));
        Add("zset", ValueKind.SortedSet, Elements, (tree, i) =>
        {
            byte[] key = [.. new byte[ScoreKey.Bytes], .. Bytes(Texts[i])];
            ScoreKey.Write(key, ScoreOf(i));
            tree.Put(key, []);
        });
        Add("empty", ValueKind.Stream, 0, (_, _) => { });
        Add("stream", ValueKind.Stream, Elements, (tree, i) =>
        {
            var fields = new ArrayBufferWriter<byte>();
            fields.Bytes("field"u8);
            fields.Bytes(Bytes(Texts[i]));
            tree.Put(StreamId(7, i), fields.WrittenSpan);
        });
    }

    [Theory]
    [InlineData("HSET hash 7:xx changed;SPOP set 1 300;DEL list;RENAME zset other;SET stream text")]
    [InlineData("HSET hash 7:xx changed;FLUSH")]
    public void A_snapshot_has_the_elements_of_its_start_whatever_changes_meanwhile(string commands)
    {
        static IEnumerable<string> Content(List<KeyRecord> records) =>
            records.Select(record => $"{Convert.ToHexString(record.Key.Span)} {TableHash.OfValue(record.Value.Span)}").Order();
        void Change() => Array.ForEach(commands.Split(';'), command => (command == "FLUSH"
            ? shard.Replica.Table!.Clear
            : (Action)(() => shard.Run(command.Split(' '))))());
        var expected = Snapshot(() => { });

        Assert.Equal(Content(expected), Content(Snapshot(Change)));
        Assert.All(expected, record => Assert.InRange(record.Value.Length, 1, 70_000));
        Assert.Null(shard.Replica.Table!.Snapshot);
    }

    [Fact]
    public void Changed_pages_count_against_the_snapshots_budget()
    {
        using var snapshot = ShardSnapshot.TryBegin(shard.Machine, _ => gate, new HashSet<int> { MachineScript.Segment.Value }, 100_000)!;

        shard.Run("DEL", "hash");

        Assert.Contains("outpaced", Assert.Throws<BackupException>(() => snapshot.TryRead(new ArrayBufferWriter<byte>())).Message);
    }

    [Fact]
    public async Task A_backup_with_a_missing_repeated_or_malformed_record_is_refused()
    {
        var list = Snapshot(() => { }).FindAll(record => record.Type == BackupValueType.List);
        async Task<string> RefusalAsync(List<KeyRecord> records) =>
            (await Assert.ThrowsAsync<BackupException>(() => FileAsync(records))).Message;

        Assert.Equal(1, (await FileAsync(list)).Summary.Keys);
        Assert.Contains("incomplete", await RefusalAsync(list[..^1]));
        Assert.Contains("out of order", await RefusalAsync(list[1..]));
        Assert.Contains("out of order", await RefusalAsync([.. list[..2], .. list[1..]]));
        Assert.Contains("malformed", await RefusalAsync([list[0] with { Value = list[0].Value[..^1] }]));
        Assert.Contains("malformed", await RefusalAsync([list[0] with { Value = list[0].Value[..9] }]));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_restore_recreates_every_type_and_appends_once_although_a_reply_is_lost()
    {
        using var server = await ReferenceServer.StartAsync();
        await using var connection = await ConnectionMultiplexer.ConnectAsync(new ConfigurationOptions { EndPoints = { server.EndPoint } });
        var redis = connection.GetDatabase();
        await redis.StringSetAsync("list", "another type");
        var restore = new KeyRestore(LosesOneReply.Around<IConnectionMultiplexer>(connection), TimeProvider.System);

        Assert.Equal((7, 0), await restore.RunAsync(await FileAsync(Snapshot(() => { })), _ => { }, default));

        Assert.Equal(Texts, (await redis.ListRangeAsync("list")).ToStringArray());
        Assert.Equal(Texts.Order(), (await redis.SetMembersAsync("set")).ToStringArray().Order());
        Assert.Equal(Texts, (await redis.HashGetAsync("hash", [.. Texts.Select(text => (RedisValue)text[..4])])).ToStringArray());
        Assert.Equal((ExpiresAtMs, 2), ((long)await redis.ExecuteAsync("PEXPIRETIME", "hash"), await redis.SetLengthAsync("small")));
        var (scored, entries) = (await redis.SortedSetRangeByRankWithScoresAsync("zset"), await redis.StreamRangeAsync("stream"));
        Assert.Equal(Texts.Select((text, i) => new SortedSetEntry(text, ScoreOf(i))), scored);
        Assert.Equal(Texts.Select((text, i) => $"7-{i} {text}"), entries.Select(entry => $"{entry.Id} {entry["field"]}"));
        Assert.Equal("9-1", (await redis.StreamInfoAsync("stream")).LastGeneratedId.ToString());
        Assert.Equal((RedisType.Stream, 0), (await redis.KeyTypeAsync("empty"), await redis.StreamLengthAsync("empty")));
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData("XADD s 1-1 a b;XADD s 2-1 a b;XADD s 3-1 a b;XDEL s 2-1", "2 3-1 2-1 3")]
    [InlineData("XADD s 1-1 a b;XADD s 2-1 a b;XTRIM s MAXLEN 0", "0 2-1 0-0 2")]
    [InlineData("XADD s MAXLEN 0 1-1 a b;XSETID s 0-0 ENTRIESADDED 0", "0 0-0 0-0 0")]
    [InlineData("XADD s 1-1 a b;XADD s 5-1 a b;XDEL s 5-1;XSETID s 2-1", "1 2-1 2-1 2")]
    public async Task A_stream_keeps_its_last_id_and_its_counts(string commands, string expected)
    {
        Array.ForEach(commands.Split(';'), command => shard.Run(command.Split(' ')));

        Assert.Equal(expected, await RestoreStreamAsync(Snapshot(() => { }).FindAll(record => record.Key.Span is [(byte)'s'])));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_stream_of_a_backup_without_counts_is_restored()
    {
        var value = new ArrayBufferWriter<byte>();
        CollectionPiece.WriteHeader(value, first: 0, total: 1);
        CollectionPiece.WriteString(value, "9-1"u8);
        CollectionPiece.WriteString(value, "7-1"u8);
        CollectionPiece.WriteString(value, [1, 0, 0, 0, (byte)'a', 1, 0, 0, 0, (byte)'b']);

        Assert.Equal("1 9-1 0-0 1", await RestoreStreamAsync([new KeyRecord((BackupValueType)6, Bytes("s"), value.WrittenMemory, 0)]));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_restore_loads_the_function_libraries_and_can_be_repeated()
    {
        using var server = await ReferenceServer.StartAsync();
        await using var connection = await ConnectionMultiplexer.ConnectAsync(new ConfigurationOptions { EndPoints = { server.EndPoint } });
        var backup = await FileAsync([], "#!lua name=lib\nredis.register_function('f', function() return 7 end)");
        var restore = new KeyRestore(connection, TimeProvider.System);

        await restore.RunAsync(backup, _ => { }, default);
        await restore.RunAsync(backup, _ => { }, default);

        Assert.Equal(7, (int)await connection.GetDatabase().ExecuteAsync("FCALL", "f", "0"));
    }

    /// <summary>Returns the length, last id, highest deleted id and added entries of the key "s" in Redis.</summary>
    private static async Task<string> RestoreStreamAsync(List<KeyRecord> records)
    {
        using var server = await ReferenceServer.StartAsync();
        await using var connection = await ConnectionMultiplexer.ConnectAsync(new ConfigurationOptions { EndPoints = { server.EndPoint } });
        await new KeyRestore(connection, TimeProvider.System).RunAsync(await FileAsync(records), _ => { }, default);
        var info = (await connection.GetDatabase().ExecuteAsync("XINFO", "STREAM", "s")).ToDictionary();
        return $"{info["length"]} {info["last-generated-id"]} {info["max-deleted-entry-id"]} {info["entries-added"]}";
    }

    private static double ScoreOf(int i) => i == 0 ? double.NegativeInfinity : i / 3.0;

    private static byte[] Bytes(string text) => Encoding.ASCII.GetBytes(text);

    private static byte[] StreamId(long ms, long sequence) => Convert.FromHexString($"{ms:x16}{sequence:x16}");

    private static async Task<BackupFile> FileAsync(List<KeyRecord> records, params string[] libraries)
    {
        var payload = new ArrayBufferWriter<byte>();
        records.ForEach(record => KeyRecords.Write(payload, record.Type, record.Key.Span, record.Value.Span, record.ExpiresAtMs));
        var part = new ShardPart("s-01", 1, [.. Enumerable.Range(0, FakeShards.SegmentCount)], records.Count(record => record.StartsKey));
        var file = await FakeShards.FileAsync(async writer =>
        {
            await writer.WriteJsonAsync(FrameKind.Part, part, default);
            foreach (var library in libraries)
            {
                await writer.WriteAsync(FrameKind.Library, Bytes(library), default);
            }

            await writer.WriteAsync(FrameKind.Keys, payload.WrittenMemory, default);
            await writer.WriteAsync(FrameKind.PartEnd, default, default);
        });
        return await BackupFile.VerifyAsync(new MemoryStream(file), _ => { }, default);
    }

    private void Add(string key, ValueKind kind, int count, Action<Tree, int> add)
    {
        using var collection = Collection.Create(shard.Replica.Table!, Bytes(key), kind, 0, nowMs: 1);
        collection.Header = kind == ValueKind.Stream ? [.. StreamId(9, 1), .. new byte[24]] : [];
        Enumerable.Range(0, count).ToList().ForEach(i => add(collection.Items, i));
        collection.Save();
    }

    /// <param name="change">Runs after the first frame, when a collection is partly read.</param>
    private List<KeyRecord> Snapshot(Action change)
    {
        using var snapshot = ShardSnapshot.TryBegin(shard.Machine, _ => gate, new HashSet<int> { MachineScript.Segment.Value })!;
        var (records, frame, frames) = (new List<KeyRecord>(), new ArrayBufferWriter<byte>(), 0);
        while (snapshot.TryRead(frame))
        {
            records.AddRange(KeyRecords.Read(frame.WrittenSpan.ToArray()));
            if (++frames == 1)
            {
                change();
            }
        }

        Assert.Equal((2, snapshot.Part.Keys), (frames, records.Count(record => record.StartsKey)));
        return records;
    }

    /// <summary>Forwards every call, but reports the second RPUSH as failed after Redis has executed it.</summary>
    public class LosesOneReply : DispatchProxy
    {
        private object? target;
        private int pushes;

        public static T Around<T>(T target)
        {
            var proxy = Create<T, LosesOneReply>();
            ((LosesOneReply)(object)proxy!).target = target;
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => targetMethod!.Invoke(target, args) switch
        {
            IDatabase database when targetMethod.Name == nameof(IConnectionMultiplexer.GetDatabase) => Around(database),
            Task<RedisResult> reply when args![0] is "RPUSH" && ++pushes == 2 => LoseAsync(reply),
            var result => result,
        };

        private static async Task<RedisResult> LoseAsync(Task<RedisResult> reply)
        {
            await reply;
            throw new RedisException("The connection was closed.");
        }
    }
}
