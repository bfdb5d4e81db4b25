using ShardConsole.Unit.ControlPlane.WholeLoop.Control;

namespace ShardConsole.Bench.Control;

/// <summary>After three hot polls, the hottest segments go to the coolest servers, and the source cools down.</summary>
internal sealed class PlainRule(ControlWorld world)
{
    private const double Hot = 0.8, Aim = 0.7;
    private const int HotPolls = 3, MaxMoves = 20, CooldownSeconds = 60;

    private readonly int[] capacities = world.Cluster.Capacities;
    private readonly int[] hotPolls = new int[world.Used.Length];
    private readonly double[] seen = new double[world.Used.Length];

    public void Poll()
    {
        foreach (var server in Enumerable.Range(0, seen.Length).Where(server => world.Answers[server]))
        {
            seen[server] = world.Used[server].All / capacities[server];
            hotPolls[server] = seen[server] > Hot || hotPolls[server] < 0 ? hotPolls[server] + 1 : 0;
        }

        if (world.IsMoving)
        {
            return;
        }

        foreach (var source in Enumerable.Range(0, seen.Length).Where(server => hotPolls[server] >= HotPolls && world.Answers[server]))
        {
            hotPolls[source] = -CooldownSeconds / world.Situation.PollSeconds;
            Offload(source);
        }
    }

    private void Offload(int source)
    {
        var moves = 0;
        var own = world.Served.Index().Where(segment => world.ServerOf(segment.Index) == source && segment.Item > 0)
            .OrderByDescending(segment => segment.Item);
        foreach (var (segment, load) in own.TakeWhile(_ => seen[source] > Aim && moves < MaxMoves))
        {
            var target = Array.IndexOf(seen, seen.Min());
            if (seen[target] + (load / capacities[target]) <= Hot)
            {
                (seen[source], seen[target]) = (seen[source] - (load / capacities[source]), seen[target] + (load / capacities[target]));
                world.Move(segment, Array.IndexOf(world.Leaders, target));
                moves++;
            }
        }
    }
}
