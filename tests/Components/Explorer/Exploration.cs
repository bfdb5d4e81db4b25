using CsCheck;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Components.Explorer;

internal enum Engine { Nodes, Valkey, RedisWithoutStatistics }

internal enum KeyStyle { Untagged, Tenants, OddTags, Binary, Long, Markup, Mixed }

internal enum Step { Wait, Forecast, Plan, Approve, Move, StopNode, StopAll, Recover, Grow, Drain, Pause, ShiftLoad, Flush, Configure, Gap }

/// <summary>A cluster, its viewer and what happens to it. The seed decides all details.</summary>
/// <param name="Load">The CPU that the hot keys take together, as a ratio of one node's.</param>
/// <param name="Fullness">The memory of the average node, as a ratio of its limit.</param>
internal sealed record Exploration(int Seed, Engine Engine, int Nodes, KeyStyle Style, int Keys, int HotKeys, double Load, double Fullness)
{
    private static readonly Gen<Exploration> Clusters = Gen.Select(
        Gen.Int.Positive,
        Gen.Frequency((4, Engine.Nodes), (3, Engine.Valkey), (1, Engine.RedisWithoutStatistics)),
        Gen.Frequency((3, 1), (2, 2), (8, 3), (3, 5), (1, 13), (1, 60)),
        Gen.Enum<KeyStyle>(),
        Gen.Frequency((1, 0), (1, 1), (2, 6), (4, 200), (2, 3000)),
        Gen.Frequency((1, 0), (3, 1), (3, 8), (2, 40)),
        Gen.OneOf(0, 0.002, 0.1, 0.65, 0.9, 2.5),
        Gen.Frequency((2, 0.001), (4, 0.3), (1, 0.75), (1, 1.0)),
        (seed, engine, nodes, style, keys, hot, load, full) => new Exploration(seed, engine, nodes, style, keys, hot, load, full));

    private static readonly Gen<Exploration> All = Gen.Select(
        Clusters,
        Gen.Frequency((6, 0), (3, 2), (3, 30), (2, 80), (1, 400)),
        Gen.OneOf(Roles.Viewer, Roles.Operator, Roles.Administrator),
        Gen.OneOf("UTC", "Europe/Berlin", "America/St_Johns", "Asia/Kathmandu", "Pacific/Kiritimati", "America/Santiago"),
        Gen.Enum<Step>().Array[0, 10],
        (cluster, hours, role, zone, steps) => cluster with { HistoryHours = hours, Role = role, Zone = zone, Steps = steps });

    public int HistoryHours { get; init; }

    public string Role { get; init; } = Roles.Administrator;

    public string Zone { get; init; } = "UTC";

    public IReadOnlyList<Step> Steps { get; init; } = [];

    /// <summary>The share of the buttons that are pressed, and of the links that are followed.</summary>
    public double Thoroughness { get; init; } = 0.4;

    public int Segments => Nodes > 13 ? 256 : 64;

    public static Exploration Of(int seed)
    {
        var pcg = new PCG(1, (ulong)new Random(seed).NextInt64());
        return All.Generate(pcg, null, out _);
    }
}
