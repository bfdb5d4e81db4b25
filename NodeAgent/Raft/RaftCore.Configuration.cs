namespace ShardConsole.NodeAgent.Raft;

/// <summary>Changes of the configuration: proposed one at a time, in force when they are applied.</summary>
internal sealed partial class RaftCore
{
    private bool AcceptsChange(EntryKind kind, ReadOnlySpan<byte> data) =>
        ConfigurationChange.TryDecode(data, out var change)
        && (!options.ValidateChanges || FitsNow(kind, change));

    private bool FitsNow(EntryKind kind, ConfigurationChange change) =>
        pendingConfigurationIndex <= log.Applied
        && (change.Steps.Count > 0 || Configuration.IsJoint)
        && (kind == EntryKind.ConfigurationV2 || change is { Steps.Count: 1, Transition: ConfigurationTransition.Auto })
        && ConfigurationChanger.TryApply(Configuration, change, out _) is not null;

    private void ApplyChange(in Entry entry)
    {
        // A snapshot that came in while these entries were being applied brought a configuration that is newer than they are.
        // What does not fit changes nothing, at every replica alike.
        if (entry.Index > configurationIndex && ConfigurationChange.TryDecode(entry.Data.Span, out var change)
            && ConfigurationChanger.TryApply(Configuration, change, out _) is { } next)
        {
            Enter(next);
        }
    }

    private void Enter(ConfigurationState next)
    {
        var before = Configuration;
        if (Role == RaftRole.Leader)
        {
            TellLeaving(next);
        }

        peers.Change(next, log.LastIndex);
        Trace("ApplyConfChange");
        if (Role != RaftRole.Leader)
        {
            return;
        }

        leftInTerm.UnionWith(before.Members().Where(id => !next.Contains(id)));

        if (options.StepDownOnRemoval && !peers.MayLead(Id))
        {
            BecomeFollower(Term, 0);
            return;
        }

        UpdateLease();
        if (!peers.MayLead(Id))
        {
            // This replica is no longer a voter. It leads only until the others have elected another leader, and begins nothing new.
            return;
        }

        if (next.Voters.Count > 0)
        {
            // New replicas need not wait for the next heartbeat.
            _ = MaybeCommit();
            foreach (var peer in peers.All)
            {
                Owe(peer, AppendDebt.IfEntries);
            }
        }

        readQueue.Release(peers.ConfirmedRound(), reads);
        if (transferTo != 0 && !peers.MayLead(transferTo))
        {
            transferTo = 0;
        }
    }

    /// <summary>
    /// A replica that is removed may have clients that still wait for what it proposed when it led, and it gets no messages any more. So the leader sends it a last message with
    /// all that is committed, if it was not told yet, and does not wait for an answer.
    /// </summary>
    private void TellLeaving(ConfigurationState next)
    {
        foreach (var peer in peers.All)
        {
            if (!next.Contains(peer.Id) && peer.Id != Id && peer.State != ProgressState.Snapshot && peer.CanUseCommit(log.Commit)
                && peer.Next >= log.FirstIndex && log.TermOf(peer.Next - 1) is { } term)
            {
                early.Add(new AppendRequest(Id, peer.Id, Term, peer.Next - 1, term, log.Read(peer.Next, log.LastIndex + 1, options.MaxMessageBytes), log.Commit));
            }
        }
    }

    private void MaybeLeaveJoint()
    {
        // While leadership is handed over nothing is added to the log: the target would lack it, and might not be elected. The next leader leaves the joint configuration.
        if (Role == RaftRole.Leader && transferTo == 0 && peers.Find(Id) is not null && Configuration.AutoLeave && log.Applied >= pendingConfigurationIndex)
        {
            Append(EntryKind.ConfigurationV2, ConfigurationChange.Leave.Encode());
        }
    }
}
