using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Live;

/// <summary>A live component that names nodes: each with the place that decides its colour everywhere.</summary>
public abstract class FleetComponent : LiveComponent
{
    private Dictionary<NodeId, (string Name, int Index)> names = [];

    /// <summary>Makes forecasts, and knows how much of the history is learnt.</summary>
    [Inject]
    private protected IForecastTrigger Trigger { get; set; } = null!;

    /// <summary>Nodes by name.</summary>
    private protected IReadOnlyList<NodeRow> Nodes { get; private set; } = [];

    /// <summary>The nodes that count as capacity. A primary's replicas do not.</summary>
    private protected IEnumerable<NodeRow> Serving => Nodes.Where(n => !Can.HasPrimaries || n.Follows.Count == 0);

    /// <summary>Shards by id.</summary>
    private protected IReadOnlyList<ShardRow> Shards { get; private set; } = [];

    /// <summary>What is hot among them.</summary>
    private protected HotSpots Heat { get; private set; } = HotSpots.None;

    private protected HotSpotText HeatWords
    {
        get
        {
            var now = Queries.Summary().Now;
            return new(now, at => Zone.When(at, now));
        }
    }

    /// <summary>The sharding threshold in millicores; NaN without a shard.</summary>
    private protected double Threshold => Shards is [var any, ..] ? any.Threshold : double.NaN;

    private protected double Comfort => Nodes.SelectMany(n => n.Dimensions).Select(d => d.ComfortZone).FirstOrDefault(0.7);

    /// <summary>Whether anything is predicted for the nodes: without a forecast nothing can be said of their comfort zones.</summary>
    private protected bool IsForecast => Nodes.Any(n => n.Dimensions.Any(d => double.IsFinite(d.Peak)));

    /// <summary>Why there is no forecast to show: none was ever made, the first one is on its way, or the next one after a restart.</summary>
    private protected string NoForecast => Queries.Summary().ForecastAt is not null ? "The first forecast since the restart is being computed."
        : Trigger.LearntShare is var share and < 1 ? $"No forecast yet: the models are training on the history ({Show.Percent(share)} done)."
        : "No forecast yet: it needs a few minutes of load or imported history.";

    /// <summary>Takes nodes and shards of this moment.</summary>
    private protected void TakeFleet()
    {
        Nodes = [.. Queries.Nodes().OrderBy(n => n.Name, StringComparer.Ordinal)];
        Shards = [.. Queries.Shards().OrderBy(s => s.Id)];
        Heat = new HotSpots(Nodes, Shards);
        names = Nodes.Select((n, i) => (n.Id, n.Name, i)).ToDictionary(x => x.Id, x => (x.Name, x.i));
    }

    /// <summary>Name of a node; "none" for the absent one.</summary>
    private protected string NameOf(NodeId node) => node.IsNone ? "none" : names.TryGetValue(node, out var found) ? found.Name : node.ToString()[..6];

    private protected string PlaceOf(ShardId shard, NodeId leader) => leader.IsNone ? Terms.Shard(shard) : Terms.Place(shard, NameOf(leader));

    /// <summary>Source or target of a move: its primary where the cluster has primaries and the shard still exists, otherwise the shard.</summary>
    private protected string EndOf(ShardId shard, NodeId node) => Can.HasPrimaries && !node.IsNone ? NameOf(node) : shard.ToString();

    /// <summary>Place of a node; -1 for an unknown one.</summary>
    private protected int IndexOf(NodeId node) => names.TryGetValue(node, out var found) ? found.Index : -1;

    /// <summary>The node that leads a shard.</summary>
    private protected NodeId LeaderOf(ShardId shard) => Shards.FirstOrDefault(s => s.Id == shard)?.Leader ?? default;
}
