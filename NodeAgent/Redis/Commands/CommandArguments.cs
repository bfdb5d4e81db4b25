using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>
/// The arguments of each command as COMMAND DOCS tells them: redis-cli shows them behind the cursor while somebody types. Written in the syntax of <see cref="ArgumentSyntax"/>.
/// </summary>
internal static class CommandArguments
{
    private const string Key = "key:key";
    private const string Keys = "key:key*";
    private const string KeyValue = "key:key value:string";
    private const string Call = "numkeys:integer key:key*? arg:string*?";
    private const string Expiry = "condition{NX|XX|GT|LT}?";
    private const string Until = "EX=seconds:integer|PX=milliseconds:integer|EXAT=unix-time-seconds:unix-time|PXAT=unix-time-milliseconds:unix-time";
    private const string GetField = "GET=get-block(encoding:string offset:integer)";
    private const string Restore = "key:key ttl:integer serialized-value:string REPLACE? ABSTTL? IDLETIME=seconds:integer? FREQ=frequency:integer?";
    private const string Trim = "trim(strategy{MAXLEN|MINID} operator:string? threshold:string LIMIT=count:integer?)";
    private const string Flush = "flush-type{ASYNC|SYNC}?";

    private static readonly Dictionary<string, string> All = new(StringComparer.Ordinal)
    {
        ["append"] = KeyValue, ["strlen"] = Key, ["getrange"] = "key:key start:integer end:integer", ["substr"] = "key:key start:integer end:integer", ["setrange"] = "key:key offset:integer value:string",
        ["get"] = Key, ["getdel"] = Key, ["getset"] = KeyValue, ["getex"] = $"key:key expiration{{{Until}|PERSIST}}?", ["mget"] = Keys,
        ["set"] = $"key:key value:string condition{{NX|XX}}? GET? expiration{{{Until}|KEEPTTL}}?", ["setnx"] = KeyValue, ["setex"] = "key:key seconds:integer value:string",
        ["psetex"] = "key:key milliseconds:integer value:string", ["mset"] = "data(key:key value:string)*", ["msetnx"] = "data(key:key value:string)*",
        ["incr"] = Key, ["decr"] = Key, ["incrby"] = "key:key increment:integer", ["decrby"] = "key:key decrement:integer", ["incrbyfloat"] = "key:key increment:double",
        ["lcs"] = "key1:key key2:key LEN? IDX? MINMATCHLEN=min-match-len:integer? WITHMATCHLEN?",
        ["getbit"] = "key:key offset:integer", ["setbit"] = "key:key offset:integer value:integer", ["bitop"] = "operation:string destkey:key key:key*",
        ["bitcount"] = "key:key index(start:integer end:integer index-unit{BYTE|BIT}?)?", ["bitpos"] = "key:key bit:integer index(start:integer end-index(end:integer index-unit{BYTE|BIT}?)?)?",
        ["bitfield"] = $"key:key operation{{{GetField}|write(OVERFLOW=overflow-block{{WRAP|SAT|FAIL}}? write-operation{{SET=set-block(encoding:string offset:integer value:integer)|INCRBY=incrby-block(encoding:string offset:integer increment:integer)}})}}*?",
        ["bitfield_ro"] = $"key:key operation({GetField})*?",
        ["del"] = Keys, ["unlink"] = Keys, ["exists"] = Keys, ["touch"] = Keys, ["type"] = Key, ["rename"] = "key:key newkey:key", ["renamenx"] = "key:key newkey:key",
        ["copy"] = "source:key destination:key DB=destination-db:integer? REPLACE?", ["keys"] = "pattern:pattern",
        ["scan"] = "cursor:integer MATCH=pattern:pattern? COUNT=count:integer? TYPE=type:string?",
        ["expire"] = $"key:key seconds:integer {Expiry}", ["pexpire"] = $"key:key milliseconds:integer {Expiry}", ["expireat"] = $"key:key unix-time-seconds:unix-time {Expiry}",
        ["pexpireat"] = $"key:key unix-time-milliseconds:unix-time {Expiry}", ["ttl"] = Key, ["pttl"] = Key, ["expiretime"] = Key, ["pexpiretime"] = Key, ["persist"] = Key,
        ["object|encoding"] = Key, ["object|freq"] = Key, ["object|idletime"] = Key, ["object|refcount"] = Key, ["memory|usage"] = "key:key SAMPLES=count:integer?",
        ["hget"] = "key:key field:string", ["hexists"] = "key:key field:string", ["hstrlen"] = "key:key field:string", ["hlen"] = Key,
        ["hmget"] = "key:key field:string*", ["hdel"] = "key:key field:string*", ["hkeys"] = Key, ["hvals"] = Key, ["hgetall"] = Key,
        ["hset"] = "key:key data(field:string value:string)*", ["hmset"] = "key:key data(field:string value:string)*",
        ["hsetnx"] = "key:key field:string value:string", ["hincrby"] = "key:key field:string increment:integer",
        ["hincrbyfloat"] = "key:key field:string increment:double", ["hrandfield"] = "key:key options(count:integer WITHVALUES?)?",
        ["hscan"] = "key:key cursor:integer MATCH=pattern:pattern? COUNT=count:integer?",
        ["sscan"] = "key:key cursor:integer MATCH=pattern:pattern? COUNT=count:integer?",
        ["sadd"] = "key:key member:string*", ["srem"] = "key:key member:string*", ["smismember"] = "key:key member:string*",
        ["sismember"] = "key:key member:string", ["scard"] = Key, ["smembers"] = Key, ["sunion"] = Keys, ["sinter"] = Keys, ["sdiff"] = Keys,
        ["smove"] = "source:key destination:key member:string", ["spop"] = "key:key count:integer?",
        ["srandmember"] = "key:key count:integer?", ["sintercard"] = "numkeys:integer key:key* LIMIT=limit:integer?",
        ["sunionstore"] = "destination:key key:key*", ["sinterstore"] = "destination:key key:key*", ["sdiffstore"] = "destination:key key:key*",
        ["sort"] = "key:key BY=by-pattern:pattern? LIMIT=limit(offset:integer count:integer)? order{ASC|DESC}? ALPHA? STORE=destination:key?",
        ["sort_ro"] = "key:key BY=by-pattern:pattern? LIMIT=limit(offset:integer count:integer)? order{ASC|DESC}? ALPHA?",
        ["subscribe"] = "channel:string*", ["psubscribe"] = "pattern:pattern*", ["ssubscribe"] = "shardchannel:string*",
        ["unsubscribe"] = "channel:string*?", ["punsubscribe"] = "pattern:pattern*?", ["sunsubscribe"] = "shardchannel:string*?",
        ["publish"] = "channel:string message:string", ["spublish"] = "shardchannel:string message:string",
        ["pubsub|channels"] = "pattern:pattern?", ["pubsub|shardchannels"] = "pattern:pattern?",
        ["pubsub|numsub"] = "channel:string*?", ["pubsub|shardnumsub"] = "shardchannel:string*?",
        ["dump"] = Key, ["restore"] = Restore, ["restore-asking"] = Restore, ["xlen"] = Key, ["xdel"] = "key:key id:string*",
        ["xadd"] = $"key:key NOMKSTREAM? {Trim}? id:string data(field:string value:string)*", ["xtrim"] = $"key:key {Trim}",
        ["xrange"] = "key:key start:string end:string COUNT=count:integer?", ["xrevrange"] = "key:key end:string start:string COUNT=count:integer?",
        ["xread"] = "COUNT=count:integer? BLOCK=milliseconds:integer? STREAMS=streams(key:key* id:string*)",
        ["xsetid"] = "key:key last-id:string ENTRIESADDED=entries-added:integer? MAXDELETEDID=max-deleted-id:string?",
        ["flushall"] = Flush, ["flushdb"] = Flush, ["function|flush"] = Flush,
        ["ping"] = "message:string?", ["echo"] = "message:string", ["select"] = "index:integer", ["auth"] = "username:string? password:string", ["wait"] = "numreplicas:integer timeout:integer",
        ["hello"] = "arguments(protover:integer AUTH=credentials(username:string password:string)? SETNAME=clientname:string?)?", ["info"] = "section:string*?",
        ["client|list"] = "TYPE=client-type{NORMAL|MASTER|REPLICA|PUBSUB}? ID=client-id:integer*?", ["client|setname"] = "connection-name:string", ["client|setinfo"] = "attr{LIB-NAME=libname:string|LIB-VER=libver:string}", ["client|no-evict"] = "enabled{ON|OFF}", ["client|no-touch"] = "enabled{ON|OFF}",
        ["client|reply"] = "action{ON|OFF|SKIP}", ["command|info"] = "command-name:string*?", ["command|docs"] = "command-name:string*?", ["command|getkeys"] = "command:string arg:string*", ["command|list"] = "FILTERBY=filter{MODULE=module-name:string|ACLCAT=category:string|PATTERN=pattern:pattern}?",
        ["command|getkeysandflags"] = "command:string arg:string*", ["client|unblock"] = "client-id:integer unblock-type{TIMEOUT|ERROR}?",
        ["client|kill"] = "filter{address:string|ID=client-id:integer|TYPE=type:string|USER=username:string|ADDR=address:string"
            + "|LADDR=address:string|SKIPME=skipme{YES|NO}}*",
        ["slowlog|get"] = "count:integer?", ["latency|history"] = "event:string", ["latency|reset"] = "event:string*?",
        ["latency|histogram"] = "command:string*?", ["acl|getuser"] = "username:string", ["acl|cat"] = "category:string?",
        ["acl|genpass"] = "bits:integer?", ["acl|dryrun"] = "username:string command:string arg:string*?",
        ["cluster|replicas"] = "node-id:string", ["cluster|slaves"] = "node-id:string", ["pfadd"] = "key:key element:string*?",
        ["pfcount"] = Keys, ["pfmerge"] = "destkey:key sourcekey:key*?", ["pfdebug"] = "subcommand:string key:key",
        ["watch"] = Keys, ["eval"] = $"script:string {Call}", ["eval_ro"] = $"script:string {Call}",
        ["evalsha"] = $"sha1:string {Call}", ["evalsha_ro"] = $"sha1:string {Call}",
        ["fcall"] = $"function:string {Call}", ["fcall_ro"] = $"function:string {Call}", ["function|delete"] = "library-name:string",
        ["function|load"] = "REPLACE? function-code:string", ["function|list"] = "LIBRARYNAME=library-name-pattern:string? WITHCODE?",
        ["script|load"] = "script:string", ["script|exists"] = "sha1:string*", ["script|flush"] = Flush,
        ["config|get"] = "parameter:string*", ["config|set"] = "data(parameter:string value:string)*",
        ["lpush"] = "key:key element:string*", ["rpush"] = "key:key element:string*", ["lpushx"] = "key:key element:string*",
        ["rpushx"] = "key:key element:string*", ["lpop"] = "key:key count:integer?", ["rpop"] = "key:key count:integer?",
        ["zpopmin"] = "key:key count:integer?", ["zpopmax"] = "key:key count:integer?", ["llen"] = Key, ["zcard"] = Key,
        ["blpop"] = "key:key* timeout:double", ["brpop"] = "key:key* timeout:double", ["bzpopmin"] = "key:key* timeout:double",
        ["bzpopmax"] = "key:key* timeout:double", ["lindex"] = "key:key index:integer", ["lrange"] = "key:key start:integer stop:integer",
        ["ltrim"] = "key:key start:integer stop:integer", ["zremrangebyrank"] = "key:key start:integer stop:integer",
        ["lset"] = "key:key index:integer element:string", ["lrem"] = "key:key count:integer element:string",
        ["linsert"] = "key:key where{BEFORE|AFTER} pivot:string element:string",
        ["lpos"] = "key:key element:string RANK=rank:integer? COUNT=num-matches:integer? MAXLEN=len:integer?",
        ["rpoplpush"] = "source:key destination:key", ["brpoplpush"] = "source:key destination:key timeout:double",
        ["lmove"] = "source:key destination:key wherefrom{LEFT|RIGHT} whereto{LEFT|RIGHT}",
        ["blmove"] = "source:key destination:key wherefrom{LEFT|RIGHT} whereto{LEFT|RIGHT} timeout:double",
        ["lmpop"] = "numkeys:integer key:key* where{LEFT|RIGHT} COUNT=count:integer?",
        ["zmpop"] = "numkeys:integer key:key* where{MIN|MAX} COUNT=count:integer?",
        ["blmpop"] = "timeout:double numkeys:integer key:key* where{LEFT|RIGHT} COUNT=count:integer?",
        ["bzmpop"] = "timeout:double numkeys:integer key:key* where{MIN|MAX} COUNT=count:integer?",
        ["zadd"] = "key:key condition{NX|XX}? comparison{GT|LT}? CH? INCR? data(score:double member:string)*",
        ["zincrby"] = "key:key increment:double member:string", ["zrem"] = "key:key member:string*", ["zmscore"] = "key:key member:string*",
        ["zscore"] = "key:key member:string", ["zrank"] = "key:key member:string", ["zrevrank"] = "key:key member:string",
        ["zcount"] = "key:key min:double max:double", ["zremrangebyscore"] = "key:key min:double max:double",
        ["zlexcount"] = "key:key min:string max:string", ["zremrangebylex"] = "key:key min:string max:string",
        ["zrange"] = "key:key start:string stop:string sortby{BYSCORE|BYLEX}? REV? LIMIT=limit(offset:integer count:integer)? WITHSCORES?",
        ["zrangestore"] = "dst:key src:key min:string max:string sortby{BYSCORE|BYLEX}? REV? LIMIT=limit(offset:integer count:integer)?",
        ["zrevrange"] = "key:key start:integer stop:integer WITHSCORES?",
        ["zrangebyscore"] = "key:key min:double max:double WITHSCORES? LIMIT=limit(offset:integer count:integer)?",
        ["zrevrangebyscore"] = "key:key max:double min:double WITHSCORES? LIMIT=limit(offset:integer count:integer)?",
        ["zrangebylex"] = "key:key min:string max:string LIMIT=limit(offset:integer count:integer)?",
        ["zrevrangebylex"] = "key:key max:string min:string LIMIT=limit(offset:integer count:integer)?",
        ["zrandmember"] = "key:key options(count:integer WITHSCORES?)?",
        ["zscan"] = "key:key cursor:integer MATCH=pattern:pattern? COUNT=count:integer?",
        ["zunion"] = "numkeys:integer key:key* WEIGHTS=weight:double*? AGGREGATE=aggregate{SUM|MIN|MAX}? WITHSCORES?",
        ["zinter"] = "numkeys:integer key:key* WEIGHTS=weight:double*? AGGREGATE=aggregate{SUM|MIN|MAX}? WITHSCORES?",
        ["zunionstore"] = "destination:key numkeys:integer key:key* WEIGHTS=weight:double*? AGGREGATE=aggregate{SUM|MIN|MAX}?",
        ["zinterstore"] = "destination:key numkeys:integer key:key* WEIGHTS=weight:double*? AGGREGATE=aggregate{SUM|MIN|MAX}?",
        ["zdiff"] = "numkeys:integer key:key* WITHSCORES?", ["zdiffstore"] = "destination:key numkeys:integer key:key*",
        ["zintercard"] = "numkeys:integer key:key* LIMIT=limit:integer?",
        ["cluster|keyslot"] = "key:string", ["cluster|countkeysinslot"] = "slot:integer", ["cluster|getkeysinslot"] = "slot:integer count:integer",
        ["cluster|slot-stats"] = "filter{SLOTSRANGE=slots(start-slot:integer end-slot:integer)|ORDERBY=order(metric:string LIMIT=limit:integer? order{ASC|DESC}?)}",
    };

    /// <summary>Those of a command; empty where it has none.</summary>
    public static IReadOnlyList<ArgumentSyntax> Of(CommandSpec spec) => All.TryGetValue(spec.Name, out var text) ? ArgumentSyntax.Read(text) : [];

    /// <summary>Writes those of a command.</summary>
    public static void Write(CommandSpec spec, IReadOnlyList<ArgumentSyntax> arguments, RespWriter reply)
    {
        var keys = 0;
        WriteAll(arguments, Server.KeySpec.Of(spec).Count > 1, ref keys, reply);
    }

    private static void WriteAll(IReadOnlyList<ArgumentSyntax> arguments, bool keysDiffer, ref int keys, RespWriter reply)
    {
        reply.Array(arguments.Count);
        foreach (var argument in arguments)
        {
            var flags = new List<string>();
            if (argument.IsOptional)
            {
                flags.Add("optional");
            }

            if (argument.IsMultiple)
            {
                flags.Add("multiple");
            }

            reply.Map(2 + (argument.Type == "key" ? 1 : 0) + (argument.Token is null ? 0 : 1) + (flags.Count > 0 ? 1 : 0) + (argument.Parts.Count > 0 ? 1 : 0));
            reply.Bulk("name"u8);
            reply.Bulk(argument.Name);
            reply.Bulk("type"u8);
            reply.Bulk(argument.Type);
            if (argument.Type == "key")
            {
                reply.Bulk("key_spec_index"u8);
                reply.Integer(keysDiffer ? keys++ : 0);
            }

            if (argument.Token is { } token)
            {
                reply.Bulk("token"u8);
                reply.Bulk(token);
            }

            if (flags.Count > 0)
            {
                reply.Bulk("flags"u8);
                reply.Set(flags.Count);
                foreach (var flag in flags)
                {
                    reply.Simple(flag);
                }
            }

            if (argument.Parts.Count > 0)
            {
                reply.Bulk("arguments"u8);
                WriteAll(argument.Parts, keysDiffer, ref keys, reply);
            }
        }
    }
}
