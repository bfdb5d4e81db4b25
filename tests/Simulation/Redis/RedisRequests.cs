using System.Buffers;
using System.Text;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Jobs;
using ShardConsole.NodeAgent.Redis.Commands.Transactions;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Simulation.Redis;

/// <summary>How a client sends a write.</summary>
internal enum WriteForm
{
    Command,

    /// <summary>MULTI, a read, the write, a read, EXEC. The key has another name meanwhile.</summary>
    Transaction,

    /// <summary>WATCH and a read; after a while MULTI, the write, EXEC.</summary>
    Watched,

    /// <summary>A script that reads, removes an element depending on what it read, writes, and reads again.</summary>
    Script,

    /// <summary>A script that writes and then exceeds a limit, so that it must change nothing.</summary>
    FailingScript,
}

/// <summary>Serves the clients' operations as Redis commands, transactions and Lua scripts, with the nodes' own code.</summary>
internal sealed class RedisRequests(World world) : IDisposable
{
    private const string ReadScript = "return redis.call(unpack(ARGV))";

    private static readonly string FailingScript =
        $"redis.call(unpack(ARGV)) redis.call('SET', KEYS[1], string.rep('x', {RedisRuntime.MaxValueBytes + 1}))";

    // ARGV: the length of the read, the read, the write.
    private static readonly string WriteScript = $"""
        local key, last = KEYS[1], ARGV[1] + 1
        local before, kind = redis.call(unpack(ARGV, 2, last)), redis.call('TYPE', key).ok
        if #before >= {ContentModel.TrimAt} then
          if kind == 'list' then redis.call('LPOP', key)
          elseif kind == 'zset' then redis.call('ZPOPMIN', key)
          elseif kind == 'stream' then redis.call('XDEL', key, before[1][1])
          else
            table.sort(before)
            redis.call(kind == 'hash' and 'HDEL' or 'SREM', key, before[1])
          end
        end
        redis.call(unpack(ARGV, last + 1))
        before[#before + 1] = redis.call(unpack(ARGV, 2, last))
        return before
        """;

    private readonly RedisRuntime runtime = new(world.Options.Seed);

    /// <summary>The writes that a leader has answered as their form demands.</summary>
    public HashSet<(WriteForm Form, ValueKind Kind)> Covered { get; } = [];

    private ContentModel Model => world.Reference.Contents;

    /// <summary>Reads a key with the handler of its type: see <see cref="ContentModel.ValueOf"/>.</summary>
    public string? Look(SegmentReplica segment, string key)
    {
        var (args, reply) = (KeyCommands.Encode(KeyCommands.ReadAll(key)), new ArrayBufferWriter<byte>());
        var context = runtime.Worker.Reads;
        context.Begin(segment.Table, world.UnixMs);
        context.WorkLeft = long.MaxValue;
        SpecOf(args).Read!(context, DecodedCommand.Of(args), new RespWriter(reply, 2));
        return Model.ValueOf(key, KeyCommands.ElementsOf(Checked(reply.WrittenSpan.ToArray())));
    }

    /// <summary>Reads a key with EVAL_RO.</summary>
    public void Read(SimShard shard, string key, SegmentId segment, Action<Answered, string?> answer) =>
        Submit(shard, key, segment, Script("EVAL_RO", ReadScript, key, KeyCommands.ReadAll(key)), (answered, reply) =>
            answer(answered, answered == Answered.Done ? Model.ValueOf(key, KeyCommands.ElementsOf(Checked(reply))) : null));

    public void Write(SimShard shard, SimCommand command, SegmentId segment, Action<Answered> answer)
    {
        var form = (WriteForm)world.Random.Next((int)WriteForm.FailingScript + 1);
        Model.OnSent(command, trims: form == WriteForm.Script);
        var waiter = (Answered answered, byte[] reply) => answer(answered == Answered.Done ? Judge(form, command, reply) : answered);
        var write = KeyCommands.Write(command, command.Key);
        switch (form)
        {
            case WriteForm.Command:
                Propose(shard, segment, KeyCommands.Encode(write), waiter);
                break;
            case WriteForm.Watched:
                WatchAndWrite(shard, command, segment, waiter);
                break;
            case WriteForm.Transaction:
                Submit(shard, command.Key, segment, RenamingTransaction(command), waiter);
                break;
            case WriteForm.Script:
                var read = KeyCommands.ReadAll(command.Key);
                var script = Script("EVAL", WriteScript, command.Key, [$"{read.Length}", .. read, .. write]);
                Submit(shard, command.Key, segment, script, waiter);
                break;
            default:
                Submit(shard, command.Key, segment, Script("EVAL", FailingScript, command.Key, write), waiter);
                break;
        }
    }

    public void Dispose() => runtime.Dispose();

    private static int SlotOf(string key) => Slot.Of(Encoding.ASCII.GetBytes(key));

    private static CommandSpec SpecOf(byte[] command) => CommandTable.Default.Find(DecodedCommand.Of(command))!;

    private static byte[] Checked(byte[] reply) => reply is [(byte)'-', ..] ? throw Unexpected(reply) : reply;

    private static SimulationFailedException Unexpected(byte[] reply) =>
        new(Invariant.CoreCheck, $"A client got the reply {Encoding.ASCII.GetString(reply)}");

    private static TransactionJob Transaction(string key, Watch? watch, params string[][] commands) =>
        new([.. commands.Select(KeyCommands.Encode).Select(command => new QueuedCommand(SpecOf(command), command, SlotOf(key)))], watch);

    /// <summary>Unless it is atomic, other clients find the key absent. RENAME of an absent key fails; the rest goes on.</summary>
    private static TransactionJob RenamingTransaction(SimCommand command)
    {
        var (key, aside, read) = (command.Key, $"{{{command.Key}}}aside", KeyCommands.ReadAll(command.Key));
        return Transaction(key, null, read, ["RENAME", key, aside], KeyCommands.Write(command, aside), ["RENAME", aside, key], read);
    }

    private IAtomicJob Script(string name, string source, string key, string[] arguments)
    {
        var command = KeyCommands.Encode([name, source, "1", key, .. arguments]);
        return SpecOf(command).Job!(runtime.Services, command);
    }

    /// <summary>What a reply says of the write. The ledger then checks that against the log.</summary>
    private Answered Judge(WriteForm form, SimCommand command, byte[] reply)
    {
        if (form == WriteForm.Watched && reply.SequenceEqual(Execution.Aborted(2)))
        {
            return Answered.NotExecuted;
        }

        Covered.Add((form, KeyCommands.KindOf(command.Key)));
        if (form == WriteForm.FailingScript)
        {
            return reply.AsSpan().EndsWith("changed nothing\r\n"u8) ? Answered.NotExecuted : throw Unexpected(reply);
        }

        var elements = KeyCommands.ElementsOf(Checked(reply));
        if (form is WriteForm.Transaction or WriteForm.Script)
        {
            Model.CheckReads(command, elements);
        }

        return Answered.Done;
    }

    private void Propose(SimShard shard, SegmentId segment, byte[] command, Action<Answered, byte[]> done)
    {
        var ((replica, _), error) = (runtime.Of(shard), new ArrayBufferWriter<byte>());
        var reply = new RespWriter(error, 2);
        var prepared = runtime.Worker.Prepares.Prepare(SpecOf(command), DecodedCommand.Of(command), replica.GroupTimeMs, reply);
        replica.Propose(segment, prepared ?? throw Unexpected(error.WrittenSpan.ToArray()), mayAddData: true, new Waiter(done));
    }

    private void WatchAndWrite(SimShard shard, SimCommand command, SegmentId segment, Action<Answered, byte[]> done)
    {
        var ((replica, _), key) = (runtime.Of(shard), command.Key);
        var watch = new Watch(SlotOf(key));
        _ = watch.TryAdd(Encoding.ASCII.GetBytes(key), CommandRoute.Serve(segment, replica, replica.ServingTerm), replica.GroupTimeMs);
        world.Ledger.OnReadByJob(command.Attempt, Look(replica.Segment(segment), key));
        replica.Post(() => Submit(shard, key, segment, Transaction(key, watch, KeyCommands.Write(command, key)), (answered, reply) =>
        {
            watch.Dispose();
            done(answered, reply);
        }));
    }

    private void Submit(SimShard shard, string key, SegmentId segment, IAtomicJob job, Action<Answered, byte[]> done)
    {
        var (replica, queues) = runtime.Of(shard);
        queues.Submit(replica, segment, SlotOf(key), job, "job", new Waiter(done));
    }

    private sealed class Waiter(Action<Answered, byte[]> done) : IProposalWaiter
    {
        public int Protocol => 2;

        public void Complete(ProposalOutcome outcome, ReadOnlySpan<byte> reply) => done(
            outcome switch
            {
                ProposalOutcome.Applied => Answered.Done,
                ProposalOutcome.Unknown => Answered.Unknown,
                _ => Answered.NotExecuted,
            },
            reply.ToArray());
    }
}
