using System.Buffers;
using ShardConsole.NodeAgent.Platform.Primitives;

namespace ShardConsole.NodeAgent.Raft;

/// <summary>
/// Bytes of the messages between replicas: kind (1), from (8), to (8), term, then the fields in the order of the record. Numbers are base-128 varints of at
/// most 10 bytes, ids 8 bytes little endian, flags one byte 0 or 1. On the wire: append-only, never renumber the kinds.
/// Entries of a message are consecutive, so their indices do not travel; a byte holds the kind and, as its highest bit, whether a new term follows.
/// </summary>
internal static class RaftMessageCodec
{
    private const byte NewTerm = 0x80;

    private enum Kind : byte
    {
        PreVoteRequest = 1,
        PreVoteResponse = 2,
        VoteRequest = 3,
        VoteResponse = 4,
        AppendRequest = 5,
        AppendResponse = 6,
        HeartbeatRequest = 7,
        HeartbeatResponse = 8,
        SnapshotRequest = 9,
        TimeoutNowRequest = 10,
    }

    /// <summary>Writes <paramref name="message"/>; the data of entries are copied.</summary>
    public static void Write(IBufferWriter<byte> to, RaftMessage message)
    {
        to.U8((byte)KindOf(message));
        to.U64(message.From);
        to.U64(message.To);
        to.Varint(message.Term);
        switch (message)
        {
            case PreVoteRequest m: to.Varints(m.LastIndex, m.LastTerm); break;
            case PreVoteResponse m: to.Flag(m.Rejected); to.Varints(m.Commit, m.CommitTerm); break;
            case VoteRequest m: to.Varints(m.LastIndex, m.LastTerm); to.Flag(m.Forced); break;
            case VoteResponse m: to.Flag(m.Rejected); to.Varints(m.Commit, m.CommitTerm); break;
            case AppendRequest m: to.Varints(m.PrevIndex, m.PrevTerm); to.Varint(m.Commit); WriteEntries(to, m.Entries.InPlace()); break;
            case AppendResponse m: to.Varint(m.Index); to.Flag(m.Rejected); to.Varints(m.HintIndex, m.HintTerm); break;
            case HeartbeatRequest m: to.Varints(m.Commit, m.LeaderCommit); to.Varint(m.Round); break;
            case HeartbeatResponse m: to.Varint(m.Round); break;
            case SnapshotRequest m: WriteMark(to, m.Mark); break;
        }
    }

    /// <summary>Reads one message from the beginning of <paramref name="bytes"/>. False: this is no message; nothing is thrown. Nothing of the result points into <paramref name="bytes"/>.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out RaftMessage? message, out int consumed)
    {
        var from = new WireReader(bytes);
        message = Read(ref from);
        consumed = from.Failed ? 0 : from.Position;
        message = from.Failed || message is null || message.From == 0 || message.To == 0 ? null : message;
        return message is not null;
    }

    /// <summary>Writes a snapshot mark as it stands in a message; for stores too.</summary>
    public static void WriteMark(IBufferWriter<byte> to, SnapshotMark mark)
    {
        var c = mark.Configuration;
        to.Varints(mark.Index, mark.Term);
        to.Ids(c.Voters);
        to.Ids(c.VotersOutgoing);
        to.Ids(c.Learners);
        to.Ids(c.LearnersNext);
        to.Flag(c.AutoLeave);
    }

    /// <summary>Reads what <see cref="WriteMark(IBufferWriter{byte}, SnapshotMark)"/> wrote. False: this is no mark.</summary>
    public static bool TryReadMark(ReadOnlySpan<byte> bytes, out SnapshotMark mark, out int consumed)
    {
        var from = new WireReader(bytes);
        var read = ReadMark(ref from);
        (mark, consumed) = from.Failed ? (SnapshotMark.None, 0) : (read, from.Position);
        return !from.Failed;
    }

    private static Kind KindOf(RaftMessage message) => message switch
    {
        PreVoteRequest => Kind.PreVoteRequest,
        PreVoteResponse => Kind.PreVoteResponse,
        VoteRequest => Kind.VoteRequest,
        VoteResponse => Kind.VoteResponse,
        AppendRequest => Kind.AppendRequest,
        AppendResponse => Kind.AppendResponse,
        HeartbeatRequest => Kind.HeartbeatRequest,
        HeartbeatResponse => Kind.HeartbeatResponse,
        SnapshotRequest => Kind.SnapshotRequest,
        TimeoutNowRequest => Kind.TimeoutNowRequest,
        _ => throw new ArgumentException($"{message.GetType().Name} has no place on the wire.", nameof(message)),
    };

    private static RaftMessage? Read(ref WireReader b)
    {
        var kind = (Kind)b.U8();
        var (from, to, term) = (b.U64(), b.U64(), b.Varint());
        return kind switch
        {
            Kind.PreVoteRequest => new PreVoteRequest(from, to, term, b.Varint(), b.Varint()),
            Kind.PreVoteResponse => new PreVoteResponse(from, to, term, b.Flag(), b.Varint(), b.Varint()),
            Kind.VoteRequest => new VoteRequest(from, to, term, b.Varint(), b.Varint(), b.Flag()),
            Kind.VoteResponse => new VoteResponse(from, to, term, b.Flag(), b.Varint(), b.Varint()),
            Kind.AppendRequest => ReadAppend(ref b, from, to, term),
            Kind.AppendResponse => new AppendResponse(from, to, term, b.Varint(), b.Flag(), b.Varint(), b.Varint()),
            Kind.HeartbeatRequest => new HeartbeatRequest(from, to, term, b.Varint(), b.Varint(), b.Varint()),
            Kind.HeartbeatResponse => new HeartbeatResponse(from, to, term, b.Varint()),
            Kind.SnapshotRequest => new SnapshotRequest(from, to, term, ReadMark(ref b)),
            Kind.TimeoutNowRequest => new TimeoutNowRequest(from, to, term),
            _ => null,
        };
    }

    private static void WriteEntries(IBufferWriter<byte> to, ReadOnlySpan<Entry> entries)
    {
        to.Varint((ulong)entries.Length);
        to.Varint((ulong)entries.DataBytes());
        var term = 0UL;
        foreach (ref readonly var entry in entries)
        {
            to.U8((byte)((byte)entry.Kind | (entry.Term != term ? NewTerm : 0)));
            if (entry.Term != term)
            {
                to.Varint(term = entry.Term);
            }

            to.Varint((ulong)entry.Data.Length);
        }

        for (var i = 0; i < entries.Length; i++)
        {
            to.Write(entries[i].Data.Span);
        }
    }

    private static AppendRequest? ReadAppend(ref WireReader b, ulong from, ulong to, ulong term)
    {
        var (previous, previousTerm, commit) = (b.Varint(), b.Varint(), b.Varint());
        var count = b.Varint();
        var size = b.Varint();

        // An entry takes two bytes at least: no more is allocated than what has arrived could mean.
        if (b.Failed || count > (ulong)b.Left / 2 || size > (ulong)b.Left || previous > ulong.MaxValue - count)
        {
            b.Fail();
            return null;
        }

        var entries = count == 0 ? [] : new Entry[count];
        var data = size == 0 ? [] : new byte[size];
        var (entryTerm, at) = (0UL, 0);
        for (var i = 0; i < entries.Length; i++)
        {
            var tag = b.U8();
            entryTerm = (tag & NewTerm) != 0 ? b.Varint() : entryTerm;
            var length = b.Varint();
            var kind = tag & ~NewTerm;
            if (b.Failed || length > (ulong)(data.Length - at) || kind > (byte)EntryKind.ConfigurationV2)
            {
                b.Fail();
                return null;
            }

            entries[i] = new Entry(entryTerm, previous + 1 + (ulong)i, (EntryKind)kind, data.AsMemory(at, (int)length));
            at += (int)length;
        }

        if (at != data.Length || b.Left < data.Length)
        {
            b.Fail();
            return null;
        }

        b.Take(data.Length).CopyTo(data);
        return new AppendRequest(from, to, term, previous, previousTerm, entries, commit);
    }

    private static SnapshotMark ReadMark(ref WireReader b) =>
        new(b.Varint(), b.Varint(), new ConfigurationState(ReadIds(ref b), ReadIds(ref b), ReadIds(ref b), ReadIds(ref b), b.Flag()));

    private static void Varints(this IBufferWriter<byte> to, ulong first, ulong second)
    {
        to.Varint(first);
        to.Varint(second);
    }

    private static void Ids(this IBufferWriter<byte> to, IReadOnlyList<ulong> ids)
    {
        to.Varint((ulong)ids.Count);
        for (var i = 0; i < ids.Count; i++)
        {
            to.U64(ids[i]);
        }
    }

    private static ulong[] ReadIds(ref WireReader b)
    {
        var ids = new ulong[b.Count(b.Left / sizeof(ulong))];
        for (var i = 0; i < ids.Length; i++)
        {
            ids[i] = b.U64();
        }

        return ids;
    }
}
