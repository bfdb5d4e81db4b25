using System.Globalization;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>How a client finds a group of keys.</summary>
internal enum KeySearch : byte
{
    /// <summary>From a fixed argument to <see cref="KeySpec.Last"/>.</summary>
    Range,

    /// <summary>A fixed argument gives the number of keys that follow it.</summary>
    Counted,

    /// <summary>The first half of the arguments after the word STREAMS.</summary>
    Streams,
}

/// <summary>A group of a command's keys that are used alike, as COMMAND describes it.</summary>
/// <param name="Flags">What the command does to them, in Redis's words.</param>
/// <param name="Begin">The argument at which the search begins.</param>
/// <param name="Last">The last key of a range: relative to <paramref name="Begin"/>, or to the end if it is negative.</param>
internal sealed record KeySpec(string[] Flags, KeySearch Search, int Begin, int Last, int Step)
{
    // Groups are separated by commas. "#n" marks keys that are counted by argument n, "STREAMS" those after that word. Of the other
    // groups, each but the last is one key. A command that is not listed has "RW update" if it writes, else "RO access".
    private static readonly Dictionary<string, string> ByName = CommandTraits.Index(
        ("RO", "exists hexists hlen hstrlen llen scard sismember strlen touch type watch xlen zcard"),
        ("RO", "memory|usage object|freq object|idletime object|encoding object|refcount"),
        ("RW insert", "append hsetnx linsert lpush lpushx pfadd rpush rpushx sadd"),
        ("RW access", "pfcount pfdebug"),
        ("RW access update", "decr decrby getex getset hincrby hincrbyfloat incr incrby incrbyfloat setbit zincrby"),
        ("RW access update variable_flags", "bitfield set"),
        ("RW access delete", "blpop brpop bzpopmax bzpopmin getdel lpop rpop spop zpopmax zpopmin"),
        ("RW delete", "hdel lrem ltrim srem xdel xtrim zrem zremrangebylex zremrangebyrank zremrangebyscore"),
        ("RM delete", "del unlink"),
        ("OW update", "mset psetex restore restore-asking setex"),
        ("OW insert", "msetnx setnx"),
        ("not_key", "spublish ssubscribe sunsubscribe"),
        ("OW update,RO access", "bitop sdiffstore sunionstore zrangestore"),
        ("RW update,RO access", "sinterstore"),
        ("RW access insert,RO access", "pfmerge"),
        ("RO access,OW update", "copy"),
        ("RW access delete,RW insert", "blmove brpoplpush lmove rpoplpush smove"),
        ("RW access delete,OW update", "rename"),
        ("RW access delete,OW insert", "renamenx"),
        ("RO access #1", "sintercard zdiff zinter zintercard zunion"),
        ("RO access #2", "eval_ro evalsha_ro"),
        ("RW access update #2", "eval evalsha"),
        ("RW access delete #1", "lmpop zmpop"),
        ("RW access delete #2", "blmpop bzmpop"),
        ("OW update,RO access #2", "zdiffstore zinterstore zunionstore"),
        ("RO access STREAMS", "xread"));

    /// <summary>The groups of a command, in the order of its arguments; empty if it has no keys.</summary>
    public static IReadOnlyList<KeySpec> Of(CommandSpec spec)
    {
        if (spec.FirstKey == 0 && spec.MovableKeys is null)
        {
            return [];
        }

        var groups = (ByName.GetValueOrDefault(spec.Name) ?? (spec.Has(CommandFlags.Write) ? "RW update" : "RO access")).Split(',');
        return [.. groups.Select((group, i) => Parse(group.Split(' '), spec, spec.FirstKey + i, isLast: i == groups.Length - 1))];
    }

    public void Write(RespWriter reply)
    {
        reply.Map(3);
        reply.Bulk("flags"u8);
        CommandDescription.WriteSet(Flags, reply);
        if (Search == KeySearch.Streams)
        {
            BeginStep("begin_search", "keyword", 2, reply);
            reply.Bulk("keyword"u8);
            reply.Bulk("STREAMS"u8);
            WriteNumbers(reply, ("startfrom", Begin));
        }
        else
        {
            BeginStep("begin_search", "index", 1, reply);
            WriteNumbers(reply, ("index", Begin));
        }

        if (Search == KeySearch.Counted)
        {
            BeginStep("find_keys", "keynum", 3, reply);
            WriteNumbers(reply, ("keynumidx", 0), ("firstkey", 1), ("keystep", Step));
        }
        else
        {
            BeginStep("find_keys", "range", 3, reply);
            WriteNumbers(reply, ("lastkey", Last), ("keystep", Step), ("limit", Search == KeySearch.Streams ? 2 : 0));
        }
    }

    private static KeySpec Parse(string[] words, CommandSpec spec, int first, bool isLast) => words[^1] switch
    {
        "STREAMS" => new(words[..^1], KeySearch.Streams, 1, -1, 1),
        ['#', .. var index] => new(words[..^1], KeySearch.Counted, int.Parse(index, CultureInfo.InvariantCulture), 0, 1),
        _ => new(words, KeySearch.Range, first, !isLast ? 0 : spec.LastKey < 0 ? spec.LastKey : spec.LastKey - first, spec.KeyStep),
    };

    private static void BeginStep(string name, string type, int fields, RespWriter reply)
    {
        reply.Bulk(name);
        reply.Map(2);
        reply.Bulk("type"u8);
        reply.Bulk(type);
        reply.Bulk("spec"u8);
        reply.Map(fields);
    }

    private static void WriteNumbers(RespWriter reply, params (string Name, int Value)[] fields)
    {
        foreach (var (name, value) in fields)
        {
            reply.Bulk(name);
            reply.Integer(value);
        }
    }
}
