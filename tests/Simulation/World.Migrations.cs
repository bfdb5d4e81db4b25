using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Simulation;

/// <summary>Migrations, and what is aimed at them: an operator's controls and the faults of those who take part, in the phase that has just begun.</summary>
internal sealed partial class World
{
    private const int LateMs = 3500;
    private const int Controls = 7;
    private const int Faults = 4;
    private static readonly string[] Roles = ["source", "target", "meta", "all"];

    private readonly Random aim;
    private readonly Dictionary<ulong, MigrationPhase> phases = [];
    private readonly Dictionary<MigrationPhase, int> turns = [];
    private readonly List<Flush> flushes = [];

    private int BeginMigration()
    {
        var state = Reference.Meta.State;
        var segment = Keys[Random.Next(Keys.Length)].Segment;
        if (state.Map.SegmentCount == 0)
        {
            return 0;
        }

        var from = state.Map.OwnerOf(segment);
        if (state.Limits == MigrationLimits.Default)
        {
            // Slow enough that crashes and leaders' changes meet migrations in every phase.
            ProposeToMeta(new ChangeLimits(UnixMs, new MigrationLimits(3, 4000 * Options.DataScale, Random.Next(300, 3000) * Options.DataScale, 0, Random.Next(3), 500)));
        }

        var others = state.Map.Shards.Where(s => s.Id != from).ToList();
        if (others.Count == 0)
        {
            return 0;
        }

        ProposeToMeta(new BeginMigration(UnixMs, $"plan{Now}", 1, segment, from, others[Random.Next(others.Count)].Id, "sim", "because"));
        var latest = state.Migrations.Keys.LastOrDefault();
        if (Random.Next(3) == 0 && state.Migrations.Values.LastOrDefault(m => m.Phase == Shared.Plans.MigrationPhase.Retaining) is { } kept)
        {
            ProposeToMeta(new RollBack(UnixMs, kept.Id, "sim", "worse than before"));
        }

        switch (Random.Next(8))
        {
            case 0: ProposeToMeta(new AbortMigration(UnixMs, latest, "sim", "cancelled")); break;
            case 1:
                ProposeToMeta(new PauseMigration(UnixMs, latest, true, "sim", ""));
                After(700, () => ProposeToMeta(new PauseMigration(UnixMs, latest, false, "sim", "")));
                break;
        }

        return 1;
    }

    /// <summary>Looks which migrations have entered a phase, and lets something happen in some of them before it is over.</summary>
    private void AimAtMigrations()
    {
        foreach (var record in Reference.Meta.State.Migrations.Values)
        {
            if (phases.TryGetValue(record.Id, out var known) && known == record.Phase)
            {
                continue;
            }

            phases[record.Id] = record.Phase;

            // Those that come seldom are met more often; who is retained can be rolled back only when the target has told M that it serves.
            var seldom = record.Phase is MigrationPhase.Retaining or MigrationPhase.Cleaning or MigrationPhase.RollingBack;
            if (aim.Next(6) >= (seldom ? 3 : 1))
            {
                continue;
            }

            // One after the other, from where the seed says, so that few seeds meet all of them in each phase.
            var turn = turns[record.Phase] = turns.GetValueOrDefault(record.Phase, Options.Seed % 1000) + 9;
            After(aim.Next(0, record.Phase == MigrationPhase.Retaining ? 60 : 3), () =>
            {
                if (turn % 2 == 0)
                {
                    Control(record.Id, turn / 2 % Controls);
                }
                else
                {
                    Strike(record.Id, Roles[turn / 2 % Roles.Length], turn / 8 % Faults);
                }
            });
        }

        if (aim.Next(1500) == 0)
        {
            FlushAll();
        }
    }

    /// <summary>An operator asks for something; sometimes twice, sometimes again when it is too late.</summary>
    private void Control(ulong id, int which)
    {
        MetaCommand command = which switch
        {
            0 => new PauseMigration(UnixMs, id, true, "sim", ""),
            1 => new PauseMigration(UnixMs, id, false, "sim", ""),
            2 => new AbortMigration(UnixMs, id, "sim", "cancelled"),
            3 => new RollBack(UnixMs, id, "sim", "worse than before"),
            4 => new FinishMigration(UnixMs, id),
            5 => new ChangeHalt(UnixMs, true, "sim", ""),
            _ => new ChangeLimits(UnixMs, new MigrationLimits(aim.Next(1, 4), 4000 * Options.DataScale, aim.Next(300, 3000) * Options.DataScale, 0, aim.Next(3), 500, aim.Next(3), aim.Next(1, 4))),
        };
        ProposeToMeta(command);
        switch (aim.Next(4))
        {
            case 0: ProposeToMeta(command); break;
            case 1: After(aim.Next(1, LateMs), () => ProposeToMeta(command)); break;
        }

        if (command is PauseMigration or ChangeHalt)
        {
            After(aim.Next(1, LateMs), () =>
            {
                ProposeToMeta(new PauseMigration(UnixMs, id, false, "sim", ""));
                ProposeToMeta(new ChangeHalt(UnixMs, false, "sim", ""));
            });
        }
    }

    /// <summary>Something befalls who leads the source, the target or M, or all nodes at once.</summary>
    private void Strike(ulong id, string role, int what)
    {
        if (!disturbed || !Reference.Meta.State.Migrations.TryGetValue(id, out var record))
        {
            return;
        }

        var (source, target) = (LeaderOf(GroupId.Of(record.From)), LeaderOf(GroupId.Of(record.To)));
        var victims = role switch
        {
            "source" => [source],
            "target" => [target],
            "meta" => [LeaderOf(GroupId.Meta)],
            _ => Nodes.Select(n => n.Id).ToArray(),
        };
        if (source == 0 || target == 0 || victims.Contains(0UL))
        {
            return;
        }

        // Mostly short, so that there are migrations to be met; sometimes longer than a target may be silent.
        var ms = aim.Next(20, aim.Next(6) == 0 ? LateMs : 300);
        if (what == 3)
        {
            if (source != target)
            {
                Cut(source, target);
                After(ms, cut.Clear);
                Options.Met?.Add(new Cell("cut", "source and target", record.Phase, true));
            }

            return;
        }

        foreach (var node in victims.Select(Node).Where(n => n.IsUp))
        {
            switch (what)
            {
                case 0: Kill(node, ms); break;
                case 1: node.Pause(ms); break;
                default: node.Disk.Fail(DiskFault.Full, Now + ms); break;
            }
        }

        Options.Met?.Add(new Cell(what switch { 0 => "killed", 1 => "stopped", _ => "disk full" }, role, record.Phase, true));
    }

    /// <summary>Clears everything that one shard serves, as FLUSHALL does.</summary>
    private void FlushAll()
    {
        var serving = Nodes.Where(n => n.IsUp).SelectMany(n => n.Shards).Where(s => s.Serves && s.Machine!.Owned.Count > 0).ToList();
        if (serving.Count == 0)
        {
            return;
        }

        var leader = serving[aim.Next(serving.Count)];
        var flush = new Flush([.. leader.Machine!.Owned.Select(s => s.Id)], Now);
        flushes.Add(flush);
        if (!leader.ProposeTimed(ShardEntryCodec.Flush([.. flush.Segments]), done => (flush.Done, flush.End) = (done, Now)))
        {
            flush.Done = false;
        }
    }

    /// <summary>One FLUSHALL, an operation on every key of its segments.</summary>
    private sealed class Flush(HashSet<SegmentId> segments, long start)
    {
        public HashSet<SegmentId> Segments => segments;

        public long Start => start;

        /// <summary>When it was answered.</summary>
        public long End { get; set; }

        /// <summary>False: certainly not executed; null: nobody knows.</summary>
        public bool? Done { get; set; }
    }
}
