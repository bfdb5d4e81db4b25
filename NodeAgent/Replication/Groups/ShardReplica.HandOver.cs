namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>Leadership on its way to another replica.</summary>
internal sealed partial class ShardReplica
{
    private readonly List<ShardProposal> heldBack = [];
    private long nextReturnCheck;

    private bool IsHandingOver => Core.TransferTarget != 0 || heldBack.Count > 0;

    /// <summary>
    /// Keeps a client's write back while leadership is handed over: none is taken meanwhile, and it lasts some milliseconds, or an election timeout where the other does not answer.
    /// Then the write begins again, here or at the new leader. False: propose it.
    /// </summary>
    public bool TryHoldBack(ShardProposal proposal)
    {
        // Also behind those that were held back and have not begun again yet: a client's later write must not overtake its earlier one.
        if (!IsHandingOver || heldBack.Count >= services.Options.MaxWaitingPerGroup)
        {
            return false;
        }

        heldBack.Add(proposal);
        return true;
    }

    /// <inheritdoc/>
    public override void FailWaiting()
    {
        base.FailWaiting();
        RefuseHeldBack();
    }

    private void BeginHeldBack(long now)
    {
        if (heldBack.Count == 0 || Core.TransferTarget != 0)
        {
            return;
        }

        var waiting = heldBack.ToArray();
        heldBack.Clear();
        foreach (var proposal in waiting)
        {
            proposal.Propose(now);
        }
    }

    /// <summary>The replica goes: none of them was proposed.</summary>
    private void RefuseHeldBack()
    {
        heldBack.ForEach(p => p.Overwritten());
        heldBack.Clear();
        Holds.RefuseAll();
        Admission.RefuseAll();
    }

    private void MaybeReturnLeadership(long now)
    {
        if (servingTerm == 0 || now < nextReturnCheck)
        {
            return;
        }

        nextReturnCheck = now + services.Options.ReturnLeadershipMs;
        var preferred = services.Knowledge.Map.Find(Shard)?.PreferredLeader ?? default;
        if (Checking is { IsBusy: true } || preferred.IsNone || preferred.Value == Core.Id || !services.Knowledge.IsAlive(preferred) || Core.TransferTarget != 0)
        {
            return;
        }

        var peer = Core.Status().Peers.FirstOrDefault(p => p.Id == preferred.Value);
        if (peer is { RecentlyActive: true } && !services.PeerDisks.IsImpaired(preferred, now)
            && peer.Match + services.Options.ReturnLeadershipLag >= Core.LastIndex)
        {
            Core.TransferLeadership(preferred.Value, now);
        }
    }
}
