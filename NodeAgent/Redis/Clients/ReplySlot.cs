using System.Text;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>What became of a slot's write so far.</summary>
internal enum SlotState : byte
{
    /// <summary>Proposed; the answer will come from the raft loop thread.</summary>
    Proposed,

    /// <summary>Answered; the reply can go out when it is its turn.</summary>
    Answered,

    /// <summary>Certainly not executed, because the segment or the leadership is elsewhere: to be routed again.</summary>
    Refused,
}

/// <summary>
/// The place of one write in the order of a connection's replies. Used again and again by its ring. All members are touched under the ring's gate or by the one
/// who drains it, except <see cref="Complete"/> and <see cref="Record"/>.
/// </summary>
internal sealed class ReplySlot(ReplyRing ring, ClientServices services, ClientSession session) : ClientWrite
{
    private const int KeptBytes = 512;
    private const int LargeBytes = 64 * 1024;

    private byte[] reply = new byte[32];
    private int replyLength;
    private bool isWrite;

    /// <summary>Holds the reply where it is larger than <see cref="LargeBytes"/>; else null.</summary>
    private ReplyBlock? large;

    public SlotState State { get; set; }

    /// <summary>The state that its recorded result leads to, once the ring completes it.</summary>
    public SlotState Recorded { get; private set; }

    public bool WasApplied { get; private set; }

    public CommandSpec Spec { get; private set; } = null!;

    /// <summary>The hash slot of its keys.</summary>
    public int HashSlot { get; private set; }

    /// <summary>How often it was proposed.</summary>
    public int Proposals { get; set; }

    /// <summary>Whether the client wants no reply.</summary>
    public bool IsSilent { get; private set; }

    /// <summary>The size of the command on the wire.</summary>
    public int BytesIn { get; private set; }

    private long StartedAt { get; set; }

    /// <summary>Processor time spent before it is proposed, clock ticks; set before it is.</summary>
    public long CpuTicks { get; set; }

    /// <summary>Takes a write that is about to be proposed.</summary>
    public void Begin(CommandSpec spec, ReadOnlyMemory<byte> command, SegmentId segment, int hashSlot, int bytesIn, long startedAt)
    {
        (Spec, Command, Segment, HashSlot, Protocol) = (spec, command, segment, hashSlot, session.Protocol);
        (IsSilent, MayAddData) = (session.Replies != ReplyMode.On, spec.Has(CommandFlags.DenyOom));
        IsQuick = spec.Has(CommandFlags.Fast) || spec.Group == "string";
        (BytesIn, StartedAt, CpuTicks, Proposals, replyLength) = (bytesIn, startedAt, 0, 1, 0);
        (WasApplied, isWrite) = (false, true);
        State = SlotState.Proposed;
    }

    /// <summary>Hands the write, or the script, to the replica that serves its segment.</summary>
    public void Propose(IShardReplica replica)
    {
        var job = Spec.Job?.Invoke(services, Command.ToArray());
        isWrite = job is not { IsReadOnly: true };
        if (job is null)
        {
            replica.Propose(Segment, Command, MayAddData, this);
        }
        else
        {
            services.Jobs.Submit(replica, Segment, HashSlot, job, Spec.Name, this);
        }
    }

    /// <inheritdoc/>
    public override void Charge(long cpuTicks) => CpuTicks += cpuTicks;

    /// <inheritdoc/>
    public override void Complete(ProposalOutcome outcome, ReadOnlySpan<byte> reply)
    {
        Record(outcome, reply);
        ring.Complete([this]);
    }

    /// <inheritdoc/>
    public override void Record(ProposalOutcome outcome, ReadOnlySpan<byte> reply)
    {
        Recorded = SlotState.Answered;
        if (outcome == ProposalOutcome.Applied)
        {
            WasApplied = true;
            Keep(reply);
        }
        else if (Replies.Of(outcome) is { } error)
        {
            KeepError(error);
        }
        else
        {
            Recorded = SlotState.Refused;
        }
    }

    /// <summary>A hint that <see cref="Count"/> will follow at about this timestamp.</summary>
    public void ExpectCount(long answeredAt) => services.Load.Expect(Segment, answeredAt - StartedAt);

    /// <summary>Counts the write where it was executed, as answered at this timestamp.</summary>
    public void Count(long answeredAt)
    {
        var head = reply.AsSpan(0, large is null ? replyLength : 0);
        services.Observer.Written(Spec, Command.Span, WasApplied, answeredAt - StartedAt, head, IsSilent ? 0 : replyLength, session);
        if (WasApplied)
        {
            services.Load.Served(Segment, isWrite, BytesIn, replyLength, CpuTicks, answeredAt - StartedAt);
            if (CpuTicks >= WorkLog.SlowTicks)
            {
                var isKeySecond = Spec.FirstKey == 1 && !Command.IsEmpty;
                services.Load.Work.AddSlow(Spec.Name, isKeySecond ? CommandEncoder.SecondArgument(Command.Span) : [], CpuTicks);
            }
        }
    }

    /// <summary>Hands the reply over, a large one without copying it.</summary>
    public void GiveReply(ReplyChain replies)
    {
        if (large is null)
        {
            replies.Write(reply.AsSpan(0, replyLength));
            return;
        }

        replies.Append(large, replyLength);
        large = null;
    }

    /// <summary>Makes an error the reply.</summary>
    public void KeepError(string error)
    {
        Span<byte> text = stackalloc byte[512];
        text[0] = (byte)'-';
        var length = 1 + Encoding.UTF8.GetBytes(error.AsSpan(0, Math.Min(error.Length, 160)), text[1..]);
        text[length] = (byte)'\r';
        text[length + 1] = (byte)'\n';
        Keep(text[..(length + 2)]);
    }

    /// <summary>Forgets command and reply.</summary>
    public void Release()
    {
        Command = default;
        replyLength = 0;
        reply = reply.Length > KeptBytes ? new byte[32] : reply;
        DisposeLarge();
    }

    private void Keep(ReadOnlySpan<byte> bytes)
    {
        DisposeLarge();
        replyLength = bytes.Length;
        if (bytes.Length > LargeBytes)
        {
            large = services.ReplyMemory.Rent(bytes.Length, anyway: true);
            bytes.CopyTo(large.GetSpan());
            return;
        }

        if (bytes.Length > reply.Length)
        {
            reply = new byte[Math.Max(KeptBytes, bytes.Length)];
        }

        bytes.CopyTo(reply);
    }

    private void DisposeLarge()
    {
        ((IDisposable?)large)?.Dispose();
        large = null;
    }
}
