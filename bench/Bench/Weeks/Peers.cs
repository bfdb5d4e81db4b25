using ShardConsole.Bench.Control;
using ShardConsole.Unit.ControlPlane.WholeLoop.Control;

namespace ShardConsole.Bench.Weeks;

/// <summary>The policies that the product is compared with.</summary>
internal static class Peers
{
    public const string NoMoves = "no moves", Plain = "plain rule", Refit = "refit", Hindsight = "hindsight";

    public static Dictionary<string, WeekScore> Play(WeekCase week) => new()
    {
        [NoMoves] = Play(week, (_, _) => () => { }),
        [Plain] = Play(week, (world, _) => new PlainRule(world).Poll),
        [Refit] = Play(week, (world, meter) => () => MaybeFit(week, world, meter.IsVisit, -7)),
        [Hindsight] = Play(week, (world, _) => () => MaybeFit(week, world, world.Second % TenantTrace.Day == week.PollSeconds, 1)),
    };

    private static void MaybeFit(WeekCase week, ControlWorld world, bool isDue, int days)
    {
        if (isDue)
        {
            var other = world.Second + (days * TenantTrace.Day);
            new Fit(week, world).Run(Math.Min(world.Second, other), Math.Max(world.Second, other));
        }
    }

    private static WeekScore Play(WeekCase week, Func<ControlWorld, WeekMeter, Action> policy)
    {
        var world = new ControlWorld(week);
        var meter = new WeekMeter(world);
        var poll = policy(world, meter);
        while (world.TryStep())
        {
            if (world.IsPolled)
            {
                meter.Poll();
                poll();
            }
        }

        return meter.Score;
    }
}
