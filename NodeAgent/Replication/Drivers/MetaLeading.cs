using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.NodeAgent.Store.Failpoints;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Replication.Drivers;

/// <summary>The meta group's <see cref="MetaLeaderCore"/> while this node leads it.</summary>
internal sealed class MetaLeading(MigrationDriver driver, MetaReplica replica) : IMetaLeading
{
    private const int TickMs = 20;
    private const int PublishMs = 200;
    private static readonly IReadOnlyDictionary<ulong, StreamProgress> NoProgress = new Dictionary<ulong, StreamProgress>();

    private MetaLeaderCore? core;
    private long tickedAt;
    private bool wasClosing;
    private long publishedAt;
    private volatile IReadOnlyDictionary<ulong, StreamProgress> progress = NoProgress;
    private volatile Shown? shown;

    /// <summary>
    /// All migrations that are known, newest first; with progress where this node leads. From any thread, and made on it: the loop does not go through thousands of ended
    /// migrations whenever one of them changes.
    /// </summary>
    public IReadOnlyList<MigrationStatus> Statuses
    {
        get
        {
            var (state, figures) = (replica.Machine.State, progress);
            if (shown is not { } last || last.State != (object)state || last.Progress != figures)
            {
                shown = last = new Shown(state, figures, MetaLeaderCore.Statuses(state, figures));
            }

            return last.Statuses;
        }
    }

    /// <summary>Those that are under way, newest first. From any thread.</summary>
    public IEnumerable<MigrationGossip> UnderWay
    {
        get
        {
            var figures = progress;
            return replica.Machine.State.Migrations.Values.Reverse().Select(m => new MigrationGossip(m.Id, m.Phase, figures.GetValueOrDefault(m.Id)?.CopiedBytes ?? m.Copied?.Bytes ?? 0));
        }
    }

    /// <summary>True while this node leads the meta group and a segment is closed, or about to be.</summary>
    public bool IsClosingSegment => core is { IsClosing: true };

    /// <summary>A message for the meta group's leader; ignored where this node does not lead.</summary>
    public void OnMessage(ShardMessage message)
    {
        if (core is not null)
        {
            core.OnMessage(message, driver.NowMicros);
            driver.StepFirst(replica);
        }
    }

    /// <summary>One look at what the nodes use, those of which gossip hears; where this node leads.</summary>
    public void LookAtUse(MembershipView members)
    {
        if (core is null)
        {
            return;
        }

        core.Comfort.Keep(members.IsAlive);
        foreach (var member in members.Members.Values.Where(m => members.IsAlive(m.Id)))
        {
            core.Comfort.Note(member.Id, member.Meta.Member.Capacity, member.Gossip.Use, member.Gossip.Leads.Sum(l => (double)l.PredictedMillicores));
        }
    }

    /// <summary>Why the target of a move refuses it; null: it does not, or this node does not lead.</summary>
    public string? WhyNotTake(StartMigration move, MembershipView members)
    {
        var heat = members.Members.Values.SelectMany(m => m.Gossip.Hottest).Where(h => h.Segment == move.Segment).Select(h => h.Millicores).DefaultIfEmpty().Max();
        return core?.WhyNotTake(move.From, move.To, heat, move.Limits);
    }

    /// <inheritdoc/>
    public void OnTerm(ulong servingTerm, long now)
    {
        core = servingTerm == 0 ? null : new MetaLeaderCore(replica.Machine, driver.Options, driver.NowMicros, driver.UnixMs);
        progress = NoProgress;
    }

    /// <inheritdoc/>
    public void OnApplied(in Entry entry, MetaResult result)
    {
        core?.OnApplied(result, driver.NowMicros);
        if (!result.Changed.IsEmpty && core is { IsClosing: true })
        {
            driver.StepFirst(replica);
        }
    }

    /// <inheritdoc/>
    public void OnStepped(long now)
    {
        if (core is null)
        {
            return;
        }

        if (now - tickedAt >= TickMs)
        {
            tickedAt = now;
            core.IsIdle = driver.IsIdle;
            core.Tick(driver.NowMicros, driver.UnixMs);
        }

        var work = core.TakeWork();
        if (core.IsClosing != wasClosing)
        {
            wasClosing = core.IsClosing;
            driver.KeepQuiet();
        }

        foreach (var command in work.Proposals)
        {
            if (IsHeld(command))
            {
                continue;
            }

            if (command is CommitMigration)
            {
                Failpoint.Hit("map.commit.before");
            }

            replica.TryPropose(command);
        }

        foreach (var context in work.Reads)
        {
            replica.Confirm(replica.Core.Term, now, confirmed =>
            {
                if (confirmed)
                {
                    core?.OnRead(context, driver.NowMicros);
                }
            });
        }

        foreach (var message in work.Messages)
        {
            driver.Route(message);
        }

        driver.Flush();

        if (now - publishedAt >= PublishMs)
        {
            publishedAt = now;
            progress = core.Progress.Count == 0 ? NoProgress : new Dictionary<ulong, StreamProgress>(core.Progress);
        }
    }

    /// <summary>A failpoint holds a phase open. A proposal that is not made comes again while it is needed.</summary>
    private static bool IsHeld(MetaCommand command) => Failpoint.IsArmed && command switch
    {
        AllowCutOver => Failpoint.Ask("cutover.allow") is not null,
        CommitMigration => Failpoint.Ask("cutover.commit") is not null,
        _ => false,
    };

    private sealed record Shown(MetaState State, IReadOnlyDictionary<ulong, StreamProgress> Progress, IReadOnlyList<MigrationStatus> Statuses);
}
