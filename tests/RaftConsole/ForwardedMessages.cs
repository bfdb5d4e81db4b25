using ShardConsole.NodeAgent.Raft;

namespace ShardConsole.RaftConsole;

/// <summary>A proposal on its way from a follower to the leader that it knows.</summary>
internal sealed record ForwardedProposal(ulong From, ulong To, EntryKind Kind, ReadOnlyMemory<byte> Data) : RaftMessage(From, To, 0);

/// <summary>A wish for another leader on its way to the present one. It is of a term: who leads in a later one does not hear it.</summary>
internal sealed record ForwardedTransfer(ulong From, ulong To, ulong Term, ulong Target) : RaftMessage(From, To, Term);

/// <summary>A read on its way to the leader. The upper half of its context is who asks.</summary>
internal sealed record ForwardedRead(ulong From, ulong To, ulong Context) : RaftMessage(From, To, 0);

/// <summary>The leader's answer to <see cref="ForwardedRead"/>.</summary>
internal sealed record ReadAnswer(ulong From, ulong To, ReadState Read) : RaftMessage(From, To, 0);
