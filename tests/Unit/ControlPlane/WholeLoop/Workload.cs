using ShardConsole.ControlPlane.Fleets.Demo;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.Unit.ControlPlane.WholeLoop;

/// <summary>A scenario's load as requests per second of each segment. The noise depends only on the time, so runs repeat exactly.</summary>
internal sealed class Workload(TenantLoad load, int tenants, bool hasSlowNoise)
{
    private static readonly SeededNoise Noise = new(seed: 1);
    private static readonly double RequestsPerNode = Topology.NodeMillicores * 1000 / SimulatedLoad.MicrosPerRequest(1);

    /// <summary>Without noise.</summary>
    public double[] Expected(DateTimeOffset at)
    {
        var (rates, minute) = (new double[Topology.Segments], Scenario.MinuteOf(at));
        for (var tenant = 0; tenant < tenants; tenant++)
        {
            rates[tenant] = load(tenant, minute) * RequestsPerNode;
        }

        return rates;
    }

    /// <summary>With the history's noise, and 4 % more that changes every 5 s and is partly common to all tenants.</summary>
    public double[] Offered(DateTimeOffset at) =>
        [.. FrameMean(at).Select((rate, segment) => rate * Noise.NoiseOf(segment, -at.ToUnixTimeSeconds() / 5))];

    public List<FrameRow> History(DateTimeOffset from, DateTimeOffset to, bool hasFollowers) =>
        SimulatedHistory.Of(FrameMean, from, to, hasFollowers);

    // Each tenant's five-minute mean varies by 4 %. A tick of its own makes that independent of the other tenants.
    private double[] FrameMean(DateTimeOffset at)
    {
        if (!hasSlowNoise)
        {
            return Expected(at);
        }

        var frame = at.ToUnixTimeSeconds() / SimulatedHistory.FrameSeconds;
        return [.. Expected(at).Select((rate, segment) => rate * Noise.NoiseOf(segment, (frame * Topology.Segments) + segment))];
    }
}
