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
        ["flushall"] = Flush, ["flushdb"] = Flush, ["function|flush"] = Flush,
        ["ping"] = "message:string?", ["echo"] = "message:string", ["select"] = "index:integer", ["auth"] = "username:string? password:string", ["wait"] = "numreplicas:integer timeout:integer",
        ["hello"] = "arguments(protover:integer AUTH=credentials(username:string password:string)? SETNAME=clientname:string?)?", ["info"] = "section:string*?",
        ["client|list"] = "TYPE=client-type{NORMAL|MASTER|REPLICA|PUBSUB}? ID=client-id:integer*?", ["client|setname"] = "connection-name:string", ["client|setinfo"] = "attr{LIB-NAME=libname:string|LIB-VER=libver:string}", ["client|no-evict"] = "enabled{ON|OFF}", ["client|no-touch"] = "enabled{ON|OFF}",
        ["client|reply"] = "action{ON|OFF|SKIP}", ["command|info"] = "command-name:string*?", ["command|docs"] = "command-name:string*?", ["command|getkeys"] = "command:string arg:string*", ["command|list"] = "FILTERBY=filter{MODULE=module-name:string|ACLCAT=category:string|PATTERN=pattern:pattern}?",
        ["watch"] = Keys, ["eval"] = $"script:string {Call}", ["eval_ro"] = $"script:string {Call}",
        ["evalsha"] = $"sha1:string {Call}", ["evalsha_ro"] = $"sha1:string {Call}",
        ["fcall"] = $"function:string {Call}", ["fcall_ro"] = $"function:string {Call}", ["function|delete"] = "library-name:string",
        ["function|load"] = "REPLACE? function-code:string", ["function|list"] = "LIBRARYNAME=library-name-pattern:string? WITHCODE?",
        ["script|load"] = "script:string", ["script|exists"] = "sha1:string*", ["script|flush"] = Flush,
        ["config|get"] = "parameter:string*", ["config|set"] = "data(parameter:string value:string)*",
        ["cluster|keyslot"] = "key:string", ["cluster|countkeysinslot"] = "slot:integer", ["cluster|getkeysinslot"] = "slot:integer count:integer",
        ["cluster|slot-stats"] = "filter{SLOTSRANGE=slots(start-slot:integer end-slot:integer)|ORDERBY=order(metric:string LIMIT=limit:integer? order{ASC|DESC}?)}",
    };

    /// <summary>Those of a command; empty where it has none.</summary>
    public static IReadOnlyList<ArgumentSyntax> Of(CommandSpec spec) => All.TryGetValue(spec.Name, out var text) ? ArgumentSyntax.Read(text) : [];

    /// <summary>Writes those of a command.</summary>
    public static void Write(CommandSpec spec, IReadOnlyList<ArgumentSyntax> arguments, RespWriter reply)
    {
        var keys = 0;
        WriteAll(arguments, CommandHints.OfKeys(spec).Count() > 1, ref keys, reply);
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
