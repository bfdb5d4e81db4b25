using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.WholeLoop;

/// <summary>The CPU that a tenant asks of its leader, as a share of one node. Earlier days have negative minutes.</summary>
internal delegate double TenantLoad(int tenant, double minute);

/// <summary>One row of the table. Times are minutes from <see cref="Zero"/>.</summary>
/// <param name="HistoryDays">Days of generated history before <paramref name="From"/>.</param>
/// <param name="From">Start of the run, a multiple of five.</param>
/// <param name="To">End of the run.</param>
internal sealed record Scenario(string Name, TenantLoad Load, int HistoryDays, int From, int To, params Expectation[] Expected)
{
    /// <summary>A Monday. It is not a whole hour, so that peaks do not line up with the forecast's hourly steps.</summary>
    public static readonly DateTimeOffset Zero = new(2026, 3, 2, 12, 20, 0, TimeSpan.Zero);

    public Topology Cluster { get; init; } = Topology.Primaries;

    /// <summary>Whether five-minute means vary. If not, no model can beat the previous day, which has to be good enough.</summary>
    public bool HasSlowNoise { get; init; } = true;

    /// <summary>An entry in the operator's calendar.</summary>
    public EventInput? Event { get; init; }

    /// <summary>Megabytes that the first tenant has gained by a given minute.</summary>
    public Func<double, double> Growth { get; init; } = _ => 0;

    /// <summary>The first node's CPU that belongs to no key, by minute. Its reports charge that to its segments, as Valkey's do.</summary>
    public Func<double, double> Keyless { get; init; } = _ => 0;

    /// <summary>CPU that is reported without a key, by node index and minute, up to the node's capacity.</summary>
    public Func<int, double, double>? Scan { get; init; }

    /// <summary>Null for one that approves everything.</summary>
    public AutoApplyPolicy? Policy { get; init; }

    /// <summary>Its load changes within seconds, so no report may be skipped.</summary>
    public bool IsBursty { get; init; }

    /// <summary>The minute at which an operator acknowledges every missed promise.</summary>
    public int? AcknowledgesAt { get; init; }

    /// <summary>Whether a node's report is lost, by node index and minute.</summary>
    public Func<int, double, bool> IsSilent { get; init; } = (_, _) => false;

    /// <summary>Whether a silent node comes back as a new process, with a new boot id and sequence.</summary>
    public bool Restarts { get; init; }

    public static double MinuteOf(DateTimeOffset time) => (time - Zero).TotalMinutes;
}
