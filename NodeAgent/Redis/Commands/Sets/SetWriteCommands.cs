using System.Security.Cryptography;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Sets;

/// <summary>SADD, SREM, SMOVE and SPOP. In the log, SPOP is "SPOP key seed [count]": the leader draws the seed.</summary>
internal sealed class SetWriteCommands : ICommandFamily
{
    private const CommandFlags Fast = CommandFlags.Fast;

    // The framing of one member in a reply, at most.
    private const int FrameBytes = 16;

    private static readonly CollectionRows Rows = new("set");

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Rows.Write("sadd", -3, Fast | CommandFlags.DenyOom, "1.0.0", "Adds members to a set.", Add),
        Rows.Write("srem", -3, Fast, "1.0.0", "Removes members from a set, and the key with the last one.", Remove),
        Rows.Write("smove", 4, Fast, "1.0.0", "Moves a member from one set to another.", Move, lastKey: 2),
        Rows.Write("spop", -2, Fast | CommandFlags.LargeReply, "1.0.0", "Removes and returns random members of a set.", Pop, PreparePop),
    ];

    private static void Add(WriteContext context, CommandArgs args, RespWriter reply)
    {
        using var set = context.Open(args[1], ValueKind.Set, reply);
        if (set is null)
        {
            return;
        }

        var before = set.Count;
        for (var i = 2; i < args.Count; i++)
        {
            set.Fields.Add(args[i]);
        }

        set.Save();
        reply.Integer(set.Count - before);
    }

    private static void Remove(WriteContext context, CommandArgs args, RespWriter reply) =>
        FieldRemoval.Run(context, args, reply, ValueKind.Set);

    private static void Move(WriteContext context, CommandArgs args, RespWriter reply)
    {
        if (!context.Has(args[1]))
        {
            reply.Integer(0);
            return;
        }

        using var source = context.Open(args[1], ValueKind.Set, reply);
        using var target = source is null ? null : context.Open(args[2], ValueKind.Set, reply);
        if (source is null || target is null)
        {
            return;
        }

        var found = source.Fields.Contains(args[3]);
        if (found && !args[1].SequenceEqual(args[2]))
        {
            source.Fields.Remove(args[3]);
            target.Fields.Add(args[3]);
            source.Save();
            target.Save();
        }

        reply.Integer(found ? 1 : 0);
    }

    private static bool PreparePop(PrepareContext context, CommandArgs args, RespWriter reply)
    {
        if (args.Count > 3 || (args.Count == 3 && !(RespNumber.TryParseInteger(args[2], out var count) && count >= 0)))
        {
            reply.Error(args.Count > 3 ? Errors.Syntax : "ERR value is out of range, must be positive");
            return false;
        }

        var command = context.Rewrite().Add("SPOP"u8).Add(args[1]).Add(RandomNumberGenerator.GetInt32(int.MaxValue));
        if (args.Count == 3)
        {
            command.Add(args[2]);
        }

        return true;
    }

    private static void Pop(WriteContext context, CommandArgs args, RespWriter reply)
    {
        using var set = context.Open(args[1], ValueKind.Set, reply);
        if (set is null)
        {
            return;
        }

        _ = RespNumber.TryParseInteger(args[2], out var seed);
        if (args.Count == 4 && RespNumber.TryParseInteger(args[3], out var count))
        {
            PopMany(set, RandomPicks.Many(set.Count, count, (ulong)seed), reply);
        }
        else if (set.Exists)
        {
            var state = (ulong)seed;
            var rank = RandomPicks.One(set.Count, ref state);
            reply.Bulk(set.Fields.At(rank).Key);
            set.Fields.RemoveAt(rank);
        }
        else
        {
            reply.Null();
        }

        set.Save();
    }

    private static void PopMany(Collection set, long[] ranks, RespWriter reply)
    {
        if (set.Bytes + (FrameBytes * set.Count) > CollectionRows.MaxPoppedBytes
            && ranks.Sum(rank => (long)FrameBytes + set.Fields.At(rank).Key.Length) > CollectionRows.MaxPoppedBytes)
        {
            reply.Error(CollectionRows.PopTooLarge);
            return;
        }

        reply.Set(ranks.Length);
        foreach (var rank in ranks)
        {
            reply.Bulk(set.Fields.At(rank).Key);
        }

        // From the highest rank down, so that the others stay valid.
        Array.Sort(ranks);
        for (var i = ranks.Length - 1; i >= 0; i--)
        {
            set.Fields.RemoveAt(ranks[i]);
        }
    }
}
