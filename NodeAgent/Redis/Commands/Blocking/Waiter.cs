using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.NodeAgent.Redis.Commands.Blocking;

/// <summary>How a stay in a <see cref="WaitList"/> ended.</summary>
/// <param name="Outcome">Of the last pop; Applied if none was proposed.</param>
/// <param name="Reply">The reply for the client; null if it has received nothing.</param>
internal readonly record struct WaitResult(ProposalOutcome Outcome, byte[]? Reply);

/// <summary>One stay of a blocked client in a <see cref="WaitList"/>.</summary>
/// <param name="ticket">The order of arrival. A client keeps its ticket from one stay to the next.</param>
/// <param name="stop">Completes when no further pop may start.</param>
internal sealed class Waiter(BlockingRequest request, int protocol, (long, long) ticket, Task stop)
{
    private readonly TaskCompletionSource<WaitResult> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool isQueued;
    private volatile bool isLeaving;

    public static Comparer<Waiter> ByArrival { get; } = Comparer<Waiter>.Create((a, b) => a.Ticket.CompareTo(b.Ticket));

    public BlockingRequest Request { get; } = request;

    public int Protocol { get; } = protocol;

    /// <summary>False while its pop is in flight, and once it is done.</summary>
    public bool IsQueued { get => isQueued; set => isQueued = value; }

    /// <summary>Whether no further pop may start.</summary>
    public bool IsLeaving { get => isLeaving || stop.IsCompleted; set => isLeaving = value; }

    /// <summary>The timestamp at which its last pop was proposed; 0 if none was.</summary>
    public long ProposedAt { get; set; }

    public Task<WaitResult> Done => done.Task;

    private (long, long) Ticket { get; } = ticket;

    public void Finish(ProposalOutcome outcome = ProposalOutcome.Applied, byte[]? reply = null) => done.SetResult(new(outcome, reply));
}
