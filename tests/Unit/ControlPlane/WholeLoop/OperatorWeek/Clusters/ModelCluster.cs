using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Clusters;

/// <summary>The servers of a week, which outlive the control plane. They are known by number, and open no socket.</summary>
internal abstract class ModelCluster
{
    private long sequence;

    protected ModelCluster(WeekShape shape, TimeProvider time) => (Shape, Time, Provisioner) = (shape, time, new(this, time));

    public ModelProvisioner Provisioner { get; }

    /// <summary>What has begun since the caller last emptied the list.</summary>
    public List<Start> Starts { get; } = [];

    public HashSet<int> Down { get; } = [];

    /// <summary>The members of the cluster.</summary>
    public abstract IReadOnlyList<int> Servers { get; }

    /// <summary>The jobs, migrations and replica changes that have begun and not ended.</summary>
    public abstract int InFlight { get; }

    /// <summary>The segments that are in their rollback window.</summary>
    public virtual IReadOnlyList<int> Retained => [];

    protected WeekShape Shape { get; }

    protected TimeProvider Time { get; }

    public abstract string NameOf(int server);

    public abstract NodeId IdOf(int server);

    public abstract int NumberOf(NodeId node);

    public abstract int LeaderOf(int segment);

    /// <summary>A number that is equal for the segments of one shard.</summary>
    public virtual int ShardOf(int segment) => LeaderOf(segment);

    public IEnumerable<int> SegmentsOf(int server) => Enumerable.Range(0, WeekShape.Segments).Where(s => LeaderOf(s) == server);

    public abstract Dictionary<string, string?> Flags(Mode mode);

    /// <summary>Connects a new control plane.</summary>
    public abstract void Register(IServiceCollection services);

    public abstract Task OpenAsync(WeekPlane plane);

    /// <summary>Shows the control plane the servers, and their load during the last step.</summary>
    public abstract Task PollAsync(WeekPlane plane, double[] rates);

    /// <summary>Starts what may start. The control plane has had its turn at this instant, so it could withdraw queued work.</summary>
    public abstract Task WorkAsync(WeekPlane plane);

    /// <summary>Lets time pass while nothing is copied.</summary>
    public virtual void Idle(TimeSpan time)
    {
    }

    /// <summary>Starts an empty server, and returns its number.</summary>
    public abstract int Provision();

    /// <summary>Another tool adds a node, or a primary with its replica and a few segments.</summary>
    public virtual void Grow() => Provision();

    /// <param name="shards">Each a primary, then its replicas.</param>
    public abstract Task<Progress> JoinAsync(IReadOnlyList<IReadOnlyList<Newcomer>> shards);

    public abstract Task<Progress> RemoveAsync(IReadOnlyList<Newcomer> servers, IReadOnlyDictionary<ShardId, int> copies);

    protected Route RouteOf(int from, int to, IEnumerable<(int Segment, int To)> inFlight) => new(
        from, to, [.. Enumerable.Range(0, WeekShape.Segments).Select(ShardOf)], inFlight.DistinctBy(move => move.Segment).ToDictionary());

    protected async Task<List<LoadReport>> ReportAsync(WeekPlane plane, ShardMap map, double[] rates)
    {
        var (state, start) = (plane.Get<IFleet>().State, Time.GetUtcNow() - WeekShape.Step);
        Assert.Null(plane.Get<DataFolder>().Bind(state.ClusterId, WeekShape.Segments));
        var load = new SimulatedLoad(
            new SimulatedOptions { NodeCpuMillicores = WeekShape.Millicores }, (_, _) => rates, [.. state.Nodes.Select(n => n.Member)],
            [.. Enumerable.Range(0, WeekShape.Segments).Select(Shape.BytesOf)]);
        var reports = load.Reports(
            state.ClusterId, map, [], state.Halted, start, start.ToUnixTimeMilliseconds(), (int)WeekShape.Step.TotalMilliseconds,
            boot: 1, ++sequence).ExceptBy(Down.Select(IdOf), report => report.Node).ToList();
        foreach (var report in reports)
        {
            Assert.Equal(new IntakeAnswer(IntakeVerdict.Taken), await plane.Get<ILoadSink>().AcceptAsync(report, default));
        }

        return reports;
    }
}
