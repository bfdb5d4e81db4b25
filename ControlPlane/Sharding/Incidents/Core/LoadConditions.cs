using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Finds the servers and shards that exceed a limit, now or in the forecast.</summary>
/// <param name="hotKeyOf">A segment's hottest key; null if it is unknown.</param>
internal sealed class LoadConditions(
    FleetState state, ScoreBoard board, Relief relief, ClusterTerms terms, Func<SegmentId, HotKey?> hotKeyOf)
{
    /// <summary>The planner leaves a load alone that is barely above its limit.</summary>
    private const double Far = 1 + PlanLimits.Far;

    private const string NoPlan = "No plan relieves it; the latest planner run gives the reason.";

    private static readonly PageLink Plans = new(Urls.Plans, "View plans");

    public List<Condition> Find()
    {
        List<Condition> measured = [.. OfCpu(), .. OfShards()];
        var overloaded = measured.Select(condition => condition.Subject).ToHashSet();
        return [.. measured, .. Predicted().Where(c => !overloaded.Contains(c.Subject)), .. OfGrowth(), .. OfOtherResources()];
    }

    private static double Ratio(double? used, double capacity) => capacity > 0 ? used / capacity ?? double.NaN : double.NaN;

    private IEnumerable<Condition> OfCpu()
    {
        // The moving mean filters out single readings. The latest reading shows the height, and the end, without delay.
        var nodes = board.Members.Where(member => member.Alive).Select(member => (
            Node: member, Mean: Ratio(member.Use?.CpuMillicores, member.Member.Capacity.CpuMillicores),
            Latest: Ratio(state.Find(member.Member.Id)?.Use.CpuMillicores, member.Member.Capacity.CpuMillicores))).ToList();
        var average = nodes.Where(n => n.Node.IsPrimary != false).Select(n => n.Latest).Where(double.IsFinite).DefaultIfEmpty().Average();
        var isClusterFull = average > board.ComfortZone;
        foreach (var (node, _, latest) in nodes.Where(n => n.Mean > board.ComfortZone / Far && n.Latest > board.ComfortZone))
        {
            var name = node.Member.Name;
            if (latest >= PlanLimits.Full)
            {
                yield return Of(ConditionTable.Saturated, $"{Label(name)} is saturated");
            }

            if (isClusterFull || latest > Far * board.ComfortZone)
            {
                yield return Of(ConditionTable.Overload, $"{Label(name)} exceeds its CPU comfort zone");
            }

            Condition Of(ConditionRule rule, string title)
            {
                var advice = isClusterFull && !nodes.Exists(n => n.Node.IsPrimary != false && n.Latest < board.ComfortZone / Far)
                    ? $"The {terms.Nouns.Primaries} average {Words.Percent(average)}, so no move helps. Add capacity, or reduce the load."
                    : "";
                var evidence = $"Its CPU is at {Words.Percent(latest)} (comfort zone {Words.Percent(board.ComfortZone)}).";
                return rule.On(name, title, IncidentText.Join(evidence, advice)) with
                {
                    Cause = MainCause.OfCpu(terms, name),
                    IsMending = relief.IsUnderWay(name, FindingResource.Cpu),
                };
            }
        }
    }

    private IEnumerable<Condition> OfShards()
    {
        foreach (var shard in board.Shards.Where(shard => shard.Now > Far * board.ThresholdMillicores))
        {
            var (name, leader) = (shard.Shard.ToString(), LeaderOf(shard.Shard));
            var isMending = relief.IsUnderWay(name, FindingResource.Cpu);
            var evidence = $"Its load is {terms.PlainLoad(shard.Now)} (limit {terms.PlainLoad(board.ThresholdMillicores)}).";
            var condition = ConditionTable.ShardOverload.On(leader, $"{Label(shard.Shard)} exceeds its {Threshold()}", evidence) with
            {
                Instance = name,
                Cause = MainCause.OfCpu(terms, leader),
                IsMending = isMending,
                Page = Plans,
            };
            yield return condition;

            var hottest = board.Segments.Where(s => board.Map.Owners[s.Segment.Value] == shard.Shard).MaxBy(s => s.Now);
            if (hottest?.Now > board.ThresholdMillicores / 2 && hotKeyOf(hottest.Segment) is { Share: > HotKeySketch.HotShare } key)
            {
                yield return condition with
                {
                    Rule = ConditionTable.HotKey,
                    Title = $"Hot key in {terms.Segment(hottest.Segment.Value)}",
                    Evidence = $"{condition.Title}, and no migration can split one key. {ConditionTable.HotKey.Remedy}",
                    Cause = $"{key.Key} causes about {Words.Percent(key.Share)} of {terms.Say("the segment's load")}.",
                    Page = new PageLink(Urls.Segment(hottest.Segment), "View hot keys"),
                };
            }
        }
    }

    private IEnumerable<Condition> Predicted()
    {
        if (board.Reactive is not null || (board.Shards.All(s => s.CrossesAt is null) && board.Nodes.All(n => n.CrossesAt is null)))
        {
            yield break;
        }

        var ahead = board.Sustained();
        var shards = ahead.Shards.Where(shard => shard.Peak > Far * board.ThresholdMillicores);
        var nodes = ahead.Nodes.Zip(ahead.Members, (score, member) => (Score: score, member.Member.Name))
            .Where(node => node.Score.PeakRatio > Far * board.ComfortZone);

        // An overload that is too unlikely for a plan is no reason for an incident either.
        var evidence = new HotSpotEvidence(new PlanningInput(ahead.MadeAt, ahead, []));
        var likely = evidence.HotSpots.Where(spot => spot.Resource is null && !evidence.IsDoubtful(spot)).Select(s => s.Name).ToHashSet();
        foreach (var (score, name) in nodes.Where(node => likely.Contains(node.Name)))
        {
            yield return Of(name, name, $"{Label(name)} is predicted to exceed its CPU comfort zone", score.CrossesAt);
        }

        foreach (var shard in shards.Where(shard => likely.Contains(shard.Shard.ToString())))
        {
            var title = $"{Label(shard.Shard)} is predicted to exceed its {Threshold()}";
            yield return Of(LeaderOf(shard.Shard), shard.Shard.ToString(), title, shard.CrossesAt);
        }

        Condition Of(string server, string name, string title, DateTimeOffset? at) =>
            ConditionTable.OverloadPredicted.On(server, title, NoPlan) with
            {
                Instance = name,
                IsMending = relief.IsPlanned(name, FindingResource.Cpu, at),
                Page = Plans,
                DueAt = at,
            };
    }

    private IEnumerable<Condition> OfGrowth()
    {
        foreach (var course in board.Resources.Where(course => course.FullAt is not null))
        {
            var (name, rule) = (NameOf(course.Node), ConditionTable.MemoryRunsOut);
            var evidence = $"At its current growth, it is full at about {Words.Time(course.FullAt!.Value, board.MadeAt)} UTC.";
            yield return rule.On(name, $"{Label(name)} is running out of memory", $"{evidence} {rule.Remedy}") with
            {
                Cause = MainCause.OfGrowth(terms, name),
                IsMending = relief.IsUnderWay(name, FindingResource.Memory),
                DueAt = course.FullAt,
            };
        }
    }

    private IEnumerable<Condition> OfOtherResources()
    {
        foreach (var node in board.Members.Where(member => member.Alive))
        {
            var (name, has) = (node.Member.Name, node.Member.Capacity);
            (FindingResource Resource, double Ratio)[] uses =
            [
                (FindingResource.Memory, node.Evicts ? 0 : Ratio(node.Use?.MemoryBytes, has.MemoryBytes)),
                (FindingResource.Disk, Ratio(node.Use?.DiskBytesPerSecond, has.DiskBytesPerSecond)),
                (FindingResource.Network, Ratio(node.Use?.NetworkBytesPerSecond, has.NetworkBytesPerSecond)),
            ];
            foreach (var (resource, ratio) in uses.Where(use => use.Ratio > board.ComfortZone))
            {
                var rule = resource == FindingResource.Memory ? ConditionTable.MemoryHigh : ConditionTable.TrafficHigh;
                var evidence = $"Utilisation is {Words.Percent(ratio)} (limit {Words.Percent(board.ComfortZone)}). {NoPlan} {rule.Remedy}";
                yield return rule.On(name, $"{Label(name)} exceeds its {Show.Word(resource)} comfort zone", evidence) with
                {
                    Instance = Show.Word(resource),
                    Cause = resource == FindingResource.Memory ? MainCause.OfMemory(terms, name) : "",
                    IsMending = relief.IsPlanned(name, resource, null),
                };
            }
        }
    }

    private string NameOf(NodeId node) => state.Find(node)?.Member.Name ?? "";

    private string LeaderOf(ShardId shard) => NameOf(state.LeaderOf(shard));

    private string Label(string node) => $"{Show.Sentence(terms.Nouns.Server)} {node}";

    private string Label(ShardId shard) => $"{(terms.HasPrimaries ? "Primary" : "Shard")} {terms.Shard(shard)}";

    private string Threshold() => terms.Say("sharding threshold");
}
