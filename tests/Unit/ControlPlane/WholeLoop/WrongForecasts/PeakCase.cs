using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.WrongForecasts;

/// <summary>A peak on the first node's tenants at minute 0, and what the product is told about it. The defaults are the simplest.</summary>
internal sealed record PeakCase
{
    private const int Day = 24 * 60;
    private const double Overhead = SimulatedLoad.BaseMillicores / Topology.NodeMillicores;

    public int Nodes { get; init; } = 3;

    /// <summary>Each node's utilisation outside the peak.</summary>
    public double Quiet { get; init; } = 0.25;

    /// <summary>The first node's utilisation at the peak, if nothing moves.</summary>
    public double Height { get; init; } = 1.4;

    /// <summary>A node's tenants have the weights 1 ÷ rank to this power.</summary>
    public double Skew { get; init; }

    public int Minutes { get; init; } = 15;

    public int RampMinutes { get; init; }

    /// <summary>The height that the product is told ÷ the true one.</summary>
    public double Told { get; init; } = 1;

    /// <summary>By how much the peak comes later than the product is told.</summary>
    public int LateMinutes { get; init; }

    /// <summary>The product is told of a peak on the second node's tenants.</summary>
    public bool WrongTenants { get; init; }

    /// <summary>The peak does not come.</summary>
    public bool IsAbsent { get; init; }

    /// <summary>The product learns the peak from the past days instead of the calendar.</summary>
    public bool IsLearned { get; init; }

    public bool HasRollbackWindow { get; init; }

    private Topology Cluster => Topology.Primaries with { Nodes = Nodes, RetainSeconds = HasRollbackWindow ? 600 : 0 };

    /// <summary>The cluster is at most 80 % full at the peak.</summary>
    public static PeakCase Draw(int seed)
    {
        var random = new Random(seed);
        double Between(double low, double high) => Math.Round(low + (random.NextDouble() * (high - low)), 2);

        var (nodes, quiet, kind) = (random.Next(3, 13), Between(0.1, 0.6), random.Next(10));
        return new PeakCase
        {
            Nodes = nodes,
            Quiet = quiet,
            Height = Between(1.05, (0.8 * nodes) - ((nodes - 1) * quiet)),
            Skew = random.Next(2) == 0 ? 0 : Between(0.2, 1),
            Minutes = random.Next(6, 31),
            RampMinutes = random.Next(2) == 0 ? 0 : random.Next(1, 16),
            Told = Math.Round(Math.Pow(2, Between(-1, 1)), 2),
            LateMinutes = random.Next(2) == 0 ? 0 : random.Next(-20, 21),
            WrongTenants = kind < 2,
            IsAbsent = kind == 2,
            IsLearned = random.Next(3) == 0,
            HasRollbackWindow = random.Next(3) == 0,
        };
    }

    /// <summary>Cases that differ from this one by one step towards the defaults.</summary>
    public IEnumerable<PeakCase> Simpler()
    {
        PeakCase[] candidates =
        [
            this with { IsLearned = false }, this with { HasRollbackWindow = false }, this with { WrongTenants = false },
            this with { LateMinutes = 0 }, this with { RampMinutes = 0 }, this with { Skew = 0 }, this with { Told = 1 },
            this with { Minutes = Math.Min(Minutes, 8) }, WithNodes(3), WithNodes(Math.Max(3, Nodes - 2)),
        ];
        return candidates.Distinct().Where(candidate => candidate != this);
    }

    /// <summary>Whether the peak fits with every node below 90 %, by placing the largest tenant first on the emptiest node.</summary>
    public bool Fits()
    {
        var nodes = Enumerable.Repeat(Overhead, Nodes).ToArray();
        var load = Load(0, Height, _ => 1);
        foreach (var tenant in Cluster.Homes.Select((_, tenant) => load(tenant, 0)).OrderDescending())
        {
            nodes[Array.IndexOf(nodes, nodes.Min())] += tenant;
        }

        return nodes.Max() < 0.9;
    }

    /// <summary>The run with the knowledge, or the same load as a surprise.</summary>
    public Scenario ToScenario(bool isTold)
    {
        var (toldNode, toldHeight) = (WrongTenants ? 1 : 0, Math.Max(Quiet, Told * Height));
        var today = Load(0, Height, minute => IsAbsent ? 0 : Shape(minute));
        var past = Load(toldNode, toldHeight, minute => isTold && IsLearned ? Shape(((minute + LateMinutes) % Day) + Day) : 0);
        var (from, end) = (5 * (int)Math.Floor(Math.Min(-LateMinutes - 25, -5) / 5.0), RampMinutes + Minutes + 3);
        TenantLoad load = (tenant, minute) => minute < -Day / 2 ? past(tenant, minute) : today(tenant, minute);
        var first = toldNode * Topology.TenantsPerNode;
        return new Scenario(ToString(), load, IsLearned ? 4 : 2, isTold ? from : -5, end)
        {
            Cluster = Cluster,
            Event = isTold && !IsLearned
                ? new EventInput(
                    "sale", $"once {Scenario.Zero.AddMinutes(-LateMinutes):yyyy-MM-dd HH:mm}", RampMinutes + Minutes, "UTC",
                    $"segments {first}-{first + Topology.TenantsPerNode - 1}", Math.Min(1000, (toldHeight - Overhead) / (Quiet - Overhead)))
                : null,
        };
    }

    private PeakCase WithNodes(int nodes) =>
        this with { Nodes = nodes, Height = Math.Round(Math.Min(Height, (0.8 * nodes) - ((nodes - 1) * Quiet)), 2) };

    private double Shape(double minute) => minute % Day is var since && since >= 0 && since < RampMinutes + Minutes
        ? RampMinutes == 0 ? 1 : Math.Min(1, since / RampMinutes)
        : 0;

    private TenantLoad Load(int node, double height, Func<double, double> shape)
    {
        var homes = Cluster.Homes;
        double[] weights = [.. homes.Select((home, tenant) => Math.Pow(1 + tenant - Array.IndexOf(homes, home), -Skew))];
        double[] shares =
            [.. weights.Select((weight, tenant) => weight / weights.Where((_, other) => homes[other] == homes[tenant]).Sum())];
        return (tenant, minute) => shares[tenant] * (Quiet - Overhead + (homes[tenant] == node ? (height - Quiet) * shape(minute) : 0));
    }
}
