using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.HyperLogLog;

/// <summary>PFADD, PFCOUNT, PFMERGE and PFDEBUG, on strings in <see cref="HyperLogLogFormat"/>.</summary>
internal sealed class HyperLogLogCommands : ICommandFamily
{
    private const int Level = 7;
    private const string NotHyperLogLog = "WRONGTYPE Key is not a valid HyperLogLog string value.";
    private const string Corrupted = "INVALIDOBJ Corrupted HLL object detected";
    private const CommandFlags Grows = CommandFlags.Write | CommandFlags.DenyOom;

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        new()
        {
            Name = "pfadd", Arity = -2, Since = "2.8.9", Summary = "Adds elements to a HyperLogLog.", Group = "hyperloglog",
            Complexity = "O(N)", Flags = Grows | CommandFlags.Fast, FirstKey = 1, LastKey = 1, KeyStep = 1,
            Level = Level, Prepare = Reserve, Write = Add,
        },
        new()
        {
            Name = "pfcount", Arity = -2, Since = "2.8.9", Summary = "Estimates the cardinality of a union of HyperLogLogs.",
            Group = "hyperloglog", Complexity = "O(N)", Flags = CommandFlags.ReadOnly, FirstKey = 1, LastKey = -1, KeyStep = 1,
            Read = Count,
        },
        new()
        {
            Name = "pfmerge", Arity = -2, Since = "2.8.9", Summary = "Merges HyperLogLogs into one.", Group = "hyperloglog",
            Complexity = "O(N)", Flags = Grows, FirstKey = 1, LastKey = -1, KeyStep = 1,
            Level = Level, Prepare = ReserveForMerge, Write = Merge,
        },
        new()
        {
            Name = "pfdebug", Arity = 3, Since = "2.8.9", Summary = "Shows or changes the encoding of a HyperLogLog.",
            Group = "hyperloglog", Flags = Grows | CommandFlags.Admin, FirstKey = 2, LastKey = 2, KeyStep = 1,
            Level = Level, Prepare = Reserve, Write = Inspect,
        },
    ];

    private static bool Reserve(PrepareContext context, CommandArgs args, RespWriter reply)
    {
        context.ExtraBytes = HyperLogLogFormat.DenseBytes;
        return true;
    }

    // Each source costs every replica's raft loop some 20 µs, and nothing else runs there meanwhile.
    private static bool ReserveForMerge(PrepareContext context, CommandArgs args, RespWriter reply)
    {
        const int MaxSources = 10_000;
        if (args.Count - 2 > MaxSources)
        {
            reply.Error($"ERR PFMERGE takes at most {MaxSources} source keys, not {args.Count - 2}; merge them in several calls");
            return false;
        }

        return Reserve(context, args, reply);
    }

    private static void Add(WriteContext context, CommandArgs args, RespWriter reply)
    {
        var exists = context.TryGet(args[1], out var old);
        if (exists && Check(old) is { } error)
        {
            reply.Error(error);
            return;
        }

        if (exists && HyperLogLogFormat.IsDense(old.Bytes))
        {
            reply.Integer(AddToDense(context, args, old) ? 1 : 0);
            return;
        }

        Span<byte> registers = stackalloc byte[HyperLogLogSketch.Registers];
        if (exists && !HyperLogLogFormat.TryMergeInto(old.Bytes, registers))
        {
            reply.Error(Corrupted);
            return;
        }

        var changed = !exists;
        for (var i = 2; i < args.Count; i++)
        {
            var (index, rank) = HyperLogLogSketch.Locate(args[i]);
            changed |= rank > registers[index];
            registers[index] = Math.Max(registers[index], rank);
        }

        if (changed)
        {
            Store(context, args[1], registers, dense: false, old.ExpiresAtMs);
        }

        reply.Integer(changed ? 1 : 0);
    }

    /// <summary>Most elements of a large set raise no register, so the value is copied only when one does.</summary>
    private static bool AddToDense(WriteContext context, CommandArgs args, in StoredValue old)
    {
        for (var first = 2; first < args.Count; first++)
        {
            var (index, rank) = HyperLogLogSketch.Locate(args[first]);
            if (rank > HyperLogLogFormat.GetDense(old.Bytes, index))
            {
                RaiseDense(context, args, first, old);
                return true;
            }
        }

        return false;
    }

    private static void RaiseDense(WriteContext context, CommandArgs args, int first, in StoredValue old)
    {
        Span<byte> value = stackalloc byte[HyperLogLogFormat.DenseBytes];
        old.Bytes.CopyTo(value);
        for (var i = first; i < args.Count; i++)
        {
            var (index, rank) = HyperLogLogSketch.Locate(args[i]);
            HyperLogLogFormat.SetDense(value, index, Math.Max(rank, HyperLogLogFormat.GetDense(value, index)));
        }

        context.Table.Set(args[1], ValueKind.String, value, old.ExpiresAtMs);
    }

    /// <summary>Unlike Redis, it does not store the count in the value: that would turn a read into a replicated write.</summary>
    private static void Count(ReadContext context, CommandArgs args, RespWriter reply)
    {
        context.WorkLeft -= (long)(args.Count - 1) * HyperLogLogSketch.Registers;
        if (context.WorkLeft < 0)
        {
            return;
        }

        Span<byte> registers = stackalloc byte[HyperLogLogSketch.Registers];
        for (var i = 1; i < args.Count; i++)
        {
            if (!context.TryGet(args[i], out var value))
            {
                continue;
            }

            if (args.Count == 2 && Check(value) is null && HyperLogLogFormat.CachedCount(value.Bytes) is { } cached)
            {
                reply.Integer(cached);
                return;
            }

            if (MergeInto(value, registers) is { } error)
            {
                reply.Error(error);
                return;
            }
        }

        reply.Integer(HyperLogLogSketch.Estimate(registers));
    }

    private static void Merge(WriteContext context, CommandArgs args, RespWriter reply)
    {
        Span<byte> registers = stackalloc byte[HyperLogLogSketch.Registers];
        var (dense, expiresAtMs) = (false, 0L);
        for (var i = 1; i < args.Count; i++)
        {
            if (!context.TryGet(args[i], out var value))
            {
                continue;
            }

            if (MergeInto(value, registers) is { } error)
            {
                reply.Error(error);
                return;
            }

            dense |= HyperLogLogFormat.IsDense(value.Bytes);
            expiresAtMs = i == 1 ? value.ExpiresAtMs : expiresAtMs;
        }

        Store(context, args[1], registers, dense, expiresAtMs);
        reply.Ok();
    }

    private static void Inspect(WriteContext context, CommandArgs args, RespWriter reply)
    {
        Span<byte> registers = stackalloc byte[HyperLogLogSketch.Registers];
        if ((context.TryGet(args[2], out var value) ? MergeInto(value, registers) : "ERR The specified key does not exist") is { } error)
        {
            reply.Error(error);
            return;
        }

        var dense = HyperLogLogFormat.IsDense(value.Bytes);
        if (args.Is(1, "ENCODING"u8))
        {
            reply.Simple(dense ? "dense" : "sparse");
        }
        else if (args.Is(1, "TODENSE"u8))
        {
            Store(context, args[2], registers, dense: true, value.ExpiresAtMs);
            reply.Integer(dense ? 0 : 1);
        }
        else if (args.Is(1, "GETREG"u8))
        {
            reply.Array(registers.Length);
            foreach (var register in registers)
            {
                reply.Integer(register);
            }
        }
        else
        {
            var shown = args[1][..Math.Min(args[1].Length, 128)];
            reply.Error($"ERR Unknown PFDEBUG subcommand '{System.Text.Encoding.Latin1.GetString(shown)}'");
        }
    }

    private static string? Check(in StoredValue value) =>
        value.Kind != ValueKind.String ? Errors.WrongType : HyperLogLogFormat.IsValid(value.Bytes) ? null : NotHyperLogLog;

    /// <summary>Returns the error, or null.</summary>
    private static string? MergeInto(in StoredValue value, scoped Span<byte> registers) =>
        Check(value) ?? (HyperLogLogFormat.TryMergeInto(value.Bytes, registers) ? null : Corrupted);

    private static void Store(WriteContext context, ReadOnlySpan<byte> key, ReadOnlySpan<byte> registers, bool dense, long expiresAtMs)
    {
        Span<byte> value = stackalloc byte[HyperLogLogFormat.DenseBytes];
        context.Table.Set(key, ValueKind.String, value[..HyperLogLogFormat.Encode(registers, dense, value)], expiresAtMs);
    }
}
