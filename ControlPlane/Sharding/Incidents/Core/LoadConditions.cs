using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Words the episodes, and the overloads of the forecast, as conditions.</summary>
/// <param name="hotKeyOf">A segment's hottest key; null if it is unknown.</param>
internal sealed class LoadConditions(
    FleetState state, ScoreBoard board, EpisodeLog episodes, Relief relief, ClusterTerms terms, Func<SegmentId, HotKey?> hotKeyOf)
{
    /// <summary>The planner leaves a load alone that is barely above its limit.</summary>
    private const double Far = 1 + PlanLimits.Far;

    private const string NoPlan = "No plan relieves it; the latest planner run gives the reason.";

    private static readonly PageLink Plans = new(Urls.Plans, "View plans");

    public List<Condition> Find()
    {
        List<Condition> measured = [.. OfCpu(), .. OfShards()];
        var overloaded = measured.Select(condition => condition.Subject).ToHashSet();
        var predicted =
            Predicted().Where(c => !overloaded.Contains(c.Subject) && !relief.IsPlanned(c.Instance, FindingResource.Cpu, c.DueAt));
        return [.. measured, .. predicted, .. OfGrowth(), .. OfOtherResources()];
    }

    // A server that is down has a condition of its own.
    private IEnumerable<Episode> Overloads => episodes.Open.Where(episode => episode.IsOver)
        .Where(episode => !board.Members.Any(node => !node.Alive && node.Member.Name == episode.Subject));

    private IEnumerable<Condition> OfCpu()
    {
        var loads = board.Members.Zip(ClusterLoad.Of(board).Latest()).Where(node => node.First.TakesLoad).Select(node => node.Second)
            .Where(double.IsFinite).DefaultIfEmpty().ToList();
        var isClusterFull = loads.Average() > board.ComfortZone;
        var advice = isClusterFull && loads.Min() >= board.ComfortZone / Far
            ? $"The {terms.Nouns.Primaries} average {Words.Percent(loads.Average())}, so no move helps. Add capacity, or reduce the load."
            : "";
        foreach (var episode in Overloads.Where(episode => episode.IsOfNodeCpu))
        {
            var name = episode.Subject;
            if (episode.Load >= PlanLimits.Full)
            {
                yield return Of(ConditionTable.Saturated, $"{Label(name)} is running out of CPU");
            }

            // An overload that wanders lasts on no server, and so is the cluster's.
            if (episode.Load >= PlanLimits.Full && episodes.Episodes.FirstOrDefault(HasJustCooled) is { } earlier)
            {
                var moving = Of(ConditionTable.Saturated, "Saturation keeps moving") with { Subject = "" };
                var path = $"It reached {name} after {earlier.Subject}.";
                yield return moving with { Evidence = path, Progress = IncidentText.Join($"It is now on {name}.", moving.Progress) };
            }

            if (isClusterFull || episode.Load > Far * board.ComfortZone)
            {
                yield return Of(ConditionTable.Overload, $"{Label(name)} exceeds its CPU comfort zone");
            }

            Condition Of(ConditionRule rule, string title)
            {
                var evidence = $"Its CPU is at {Words.Percent(episode.Load)} (comfort zone {Words.Percent(board.ComfortZone)}).";
                return rule.On(name, title, IncidentText.Join(evidence, advice)) with
                {
                    Cause = MainCause.OfCpu(terms, name),
                    Progress = ProgressOf(name, FindingResource.Cpu),
                };
            }
        }
    }

    // With the calm minute that ends an episode, this is less than the hold time. So a saturation that stays is not said to move.
    private bool HasJustCooled(Episode node) => node is { WasFelt: true, IsOver: false } && !(node.EndedAt < board.MadeAt.AddSeconds(-30));

    private string ProgressOf(string name, FindingResource resource) =>
        relief.Running(name, resource) is { } plan ? $"Plan {plan.Id[..4]} is running to relieve it." : "";

    private IEnumerable<Condition> OfShards()
    {
        var overloaded = Overloads.Where(episode => !episode.IsNode && episode.Load > Far).Select(episode => episode.Subject);
        foreach (var shard in board.Shards.IntersectBy(overloaded, shard => shard.Shard.ToString()))
        {
            var (name, leader) = (shard.Shard.ToString(), LeaderOf(shard.Shard));
            var evidence = $"Its load is {terms.PlainLoad(shard.Now)} (limit {terms.PlainLoad(board.ThresholdMillicores)}).";
            var condition = ConditionTable.ShardOverload.On(leader, $"{Label(shard.Shard)} exceeds its sharding threshold", evidence) with
            {
                Instance = name,
                Cause = MainCause.OfCpu(terms, leader),
                Progress = ProgressOf(name, FindingResource.Cpu),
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
                    Cause = $"{key.Key} takes about {terms.PlainLoad(key.Share * hottest.Now)}{terms.OfCpu}.",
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

        var ahead = board.Sustained().Likely();
        var shards = ahead.Shards.Where(shard => (shard.Range?.High ?? shard.Peak) > Far * board.ThresholdMillicores);
        var nodes = ahead.Nodes.Zip(ahead.Members, (score, member) => (Score: score, member.Member))
            .Where(node => (node.Score.Range?.High ?? node.Score.Peak) > Far * board.ComfortZone * node.Member.Capacity.CpuMillicores);
        foreach (var (score, name) in nodes.Where(node => node.Score.CrossesAt is not null).Select(node => (node.Score, node.Member.Name)))
        {
            yield return Of(name, name, $"{Label(name)} is predicted to exceed its CPU comfort zone", score.CrossesAt);
        }

        foreach (var shard in shards.Where(shard => shard.CrossesAt is not null))
        {
            var title = $"{Label(shard.Shard)} is predicted to exceed its sharding threshold";
            yield return Of(LeaderOf(shard.Shard), shard.Shard.ToString(), title, shard.CrossesAt);
        }

        Condition Of(string server, string name, string title, DateTimeOffset? at) =>
            ConditionTable.OverloadPredicted.On(server, title, RemedyOf(name)) with
            {
                Instance = name,
                Page = Plans,
                DueAt = at,
            };
    }

    private string RemedyOf(string name) =>
        relief.Precaution(name) is { } plan ? $"Plan {plan.Id[..4]} relieves it, and needs approval." : NoPlan;

    private IEnumerable<Condition> OfGrowth()
    {
        foreach (var course in board.Resources.Where(course => course.FullAt is not null))
        {
            var (name, rule) = (NameOf(course.Node), ConditionTable.MemoryRunsOut);
            var evidence = $"At its current growth, it is full at about {Words.Time(course.FullAt!.Value, board.MadeAt)} UTC.";
            yield return rule.On(name, $"{Label(name)} is running out of memory", $"{evidence} {rule.Remedy}") with
            {
                Cause = MainCause.OfGrowth(terms, name),
                Progress = ProgressOf(name, FindingResource.Memory),
                DueAt = course.FullAt,
            };
        }
    }

    private IEnumerable<Condition> OfOtherResources()
    {
        foreach (var episode in Overloads.Where(episode => episode.Resource is not null))
        {
            var (name, resource) = (episode.Subject, Enum.Parse<FindingResource>($"{episode.Resource}"));
            var rule = resource == FindingResource.Memory ? ConditionTable.MemoryHigh : ConditionTable.TrafficHigh;
            var evidence = $"Utilisation is {Words.Percent(episode.Load)} (limit {Words.Percent(board.ComfortZone)}). {rule.Remedy}";
            yield return rule.On(name, $"{Label(name)} exceeds its {Show.Word(resource)} comfort zone", evidence) with
            {
                Instance = Show.Word(resource),
                Cause = resource == FindingResource.Memory ? MainCause.OfMemory(terms, name) : "",
                Progress = ProgressOf(name, resource),
            };
        }
    }

    private string NameOf(NodeId node) => state.Find(node)?.Member.Name ?? "";

    private string LeaderOf(ShardId shard) => NameOf(state.LeaderOf(shard));

    private string Label(string node) => $"{Show.Sentence(terms.Nouns.Server)} {node}";

    private string Label(ShardId shard) => $"{(terms.HasPrimaries ? "Primary" : "Shard")} {terms.Shard(shard)}";
}
