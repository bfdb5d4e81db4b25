using ShardConsole.ControlPlane.Contracts;
using static ShardConsole.Unit.ControlPlane.WholeLoop.Expectation;
using static ShardConsole.Unit.ControlPlane.WholeLoop.Topology;

namespace ShardConsole.Unit.ControlPlane.WholeLoop;

/// <summary>The table. Unless a row says otherwise, a peak hits the first node's tenants at minute 0 and lasts 30 minutes.</summary>
internal static class Scenarios
{
    private const int Day = 24 * 60;
    private const int Week = 7 * Day;

    // Fills the first node's free memory in 22 minutes. The comfort zone alone would give only 8 minutes' notice.
    private const double MegabytesPerMinute = (NodeMegabytes - (TenantsPerNode * TenantBytes / 1e6)) / 22;

    private static readonly Topology Tall = Primaries with { Peak = 1.7 };

    public static readonly IReadOnlyList<Scenario> All =
    [
        // Name, load, days of history, first and last minute of the run, expectations.

        // Peaks that the history or the calendar foretells.
        new("daily step", Primaries.Peaking(Every(Day)), 8, -45, 35, NeverSaturated, OnePlan, PromiseKept),
        new("daily step, identical days", Primaries.Peaking(Every(Day)), 4, -45, 10, NeverSaturated, OnePlan) { HasSlowNoise = false },
        new("weekly step", Primaries.Peaking(Every(Week)), 21, -45, 35, NeverSaturated),
        new("weekly step, the day after", Primaries.Peaking(Every(Week, at: -Day)), 21, -45, 10, NeverSaturated, OnePlan),
        new("ten-minute peak", Primaries.Peaking(Every(Day, minutes: 10)), 4, -45, 15, NeverSaturated),
        new("ten-minute peak, five hours ahead", Primaries.Peaking(Every(Day, minutes: 10)), 4, -305, -300, PredictsAbove(1.2)),
        new("announced event", Primaries.Peaking(Once()), 2, -45, 35, NeverSaturated, OnePlan) { Event = Announcement(Primaries) },

        // Peaks that differ from the forecast.
        new("surprise", Primaries.Peaking(Once()), 2, -10, 15, SaturatedAtMost(60), PlansAtMost(3)),
        new("slow ramp", Primaries.Peaking(minute => Math.Clamp(minute / 60, 0, 1)), 2, -5, 65, NeverSaturated, PlansAtMost(6)),
        new("usual peak, 20 minutes late", Primaries.Peaking(DailyButToday(Once(at: 20))), 8, -45, 55, NeverSaturated, OnePlan),
        new("usual peak, 25 minutes early", Primaries.Peaking(DailyButToday(Once(at: -25))), 4, -45, 10, SaturatedAtMost(60)),
        new("usual peak, absent", Primaries.Peaking(DailyButToday(_ => 0)), 4, -45, 35, PlansAtMost(1)),

        // Peaks that were announced too high.
        new("event announced at twice its height", Tall.Peaking(Once()), 2, -25, 15, NeverSaturated, PlansAtMost(2), NoMiss)
        {
            Event = Announcement(Tall) with { Factor = 2 * Tall.PeakFactor },
        },
        new("event with a factor of 1,000", Primaries.Peaking(Once()), 2, -25, 15, NeverSaturated, Says("cannot carry"), FitsFrom(0.2))
        {
            Event = Announcement(Primaries) with { Factor = 1000 },
        },

        // CPU that belongs to no key, and so stays when slots move.
        new("keyless load", Flat(0.3), 2, -5, 12, OnePlan, Alerts("n001 was not relieved"), NeedsPerson("missed its promise on n001"))
        {
            Keyless = minute => minute < 0 ? 0 : 0.58,
        },
        new("keyless load, acknowledged", Flat(0.3), 2, -5, 12, Executes(2))
        {
            Keyless = minute => minute < 0 ? 0 : 0.58, AcknowledgesAt = 6,
        },

        // Three replicas, and four shards per node.
        new("replicated daily step", Replicated.Peaking(Every(Day)), 8, -45, 35, NeverSaturated, OnePlan) { Cluster = Replicated },
        new("replicated announced event", Replicated.Peaking(Once()), 2, -45, 35, NeverSaturated, OnePlan)
        {
            Cluster = Replicated, Event = Announcement(Replicated),
        },
        new("replicated surprise", Replicated.Peaking(Once()), 2, -10, 15, SaturatedAtMost(60), PlansAtMost(2)) { Cluster = Replicated },

        // No placement keeps every node in its comfort zone.
        new("one slot hotter than a server", HotSlot(1.2), 2, -5, 15, PlansAtMost(2), NeverMoves(0), OthersNeverSaturated),
        new("cluster too small", Flat(0.95, 0.92, 0.9), 2, 0, 15, NoPlan, SizingAdvice),
        new("hot node beside two at 68 %", Flat(1, 0.68, 0.68), 2, 0, 15, WorstFallsBy(0.05), EndsAtMost(0.9)),

        // Memory.
        new("growing memory", Flat(0.25), 2, -15, 15, MemoryWarning("n001", from: 0, by: 12))
        {
            Growth = minute => Math.Max(0, minute) * MegabytesPerMinute,
        },
        new("bulk load to half the memory", Flat(0.25), 2, -15, 20, NoPlan, NoAlert)
        {
            Growth = minute => 300 * Math.Clamp(minute, 0, 1),
        },

        // Nothing is due.
        new("25 minutes of history", Flat(0.4), 0, -25, 6, NoPlan, NoAlert, PredictsBelow(1.3 * 0.4)),
        new("noise at 69 % on all nodes", Flat(0.69), 2, 0, 30, NoPlan),
        new("noise at 69 % beside idle nodes", Flat(0.69, 0.05, 0.05), 2, 0, 30, NoPlan),
        new("reporting gap", Flat(0.55), 2, -10, 25, NoPlan) { IsSilent = (_, minute) => minute is >= 0 and < 10 },
        new("restarted node", Flat(0.55), 2, -10, 25, NoPlan)
        {
            IsSilent = (node, minute) => node == 0 && minute is >= 0 and < 10, Restarts = true,
        },
    ];

    private static Func<double, double> Once(int at = 0) => minute => minute >= at && minute < at + 30 ? 1 : 0;

    private static Func<double, double> Every(int period, int at = 0, int minutes = 30) =>
        minute => (((minute - at) % period) + period) % period < minutes ? 1 : 0;

    private static Func<double, double> DailyButToday(Func<double, double> today) =>
        minute => minute < -Day / 2 ? Every(Day)(minute) : today(minute);

    private static TenantLoad Flat(double all) => Flat(all, all, all);

    private static TenantLoad Flat(params double[] nodes) => (tenant, _) => Primaries.TenantShare(nodes[tenant / TenantsPerNode]);

    private static TenantLoad HotSlot(double share) =>
        (tenant, minute) => tenant == 0 && minute >= 0 ? share : Primaries.TenantShare(Primaries.Quiet);

    private static EventInput Announcement(Topology cluster) =>
        new("sale", $"once {Scenario.Zero:yyyy-MM-dd HH:mm}", 30, "UTC", $"segments 0-{TenantsPerNode - 1}", cluster.PeakFactor);
}
