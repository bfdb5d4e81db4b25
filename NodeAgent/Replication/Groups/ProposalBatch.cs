namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// Writes that reach the raft loop as one queue item, in order. One thread fills and submits it; then it belongs to the loop.
/// </summary>
internal sealed class ProposalBatch(int capacity) : ILoopProposal
{
    private readonly ILoopProposal[] proposals = new ILoopProposal[capacity];
    private RaftLoop? loop;

    public int Count { get; private set; }

    public void Add(RaftLoop to, ILoopProposal proposal) => (loop, proposals[Count++]) = (to, proposal);

    public void Submit() => loop?.Propose(this);

    public void Begin(long now)
    {
        foreach (var proposal in proposals.AsSpan(0, Count))
        {
            proposal.Begin(now);
        }
    }

    public void Refuse()
    {
        foreach (var proposal in proposals.AsSpan(0, Count))
        {
            proposal.Refuse();
        }
    }
}
