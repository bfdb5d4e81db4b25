using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench.RealSize;

/// <summary>Eight keys ask for 140 % of one primary's CPU quota, until the manual's policy has relieved it.</summary>
internal static class ViralStep
{
    private const int Keys = 8, RampSeconds = 3, LimitSeconds = 180;
    private const double Demand = 1.4, Relieved = 0.85;

    public static async Task<Moved> RunAsync(Operator console, IReadOnlyList<Server> servers, int users)
    {
        using var router = new Router(servers[0]);
        var (hot, before, random) = (servers[0], servers[0].Owners(), new Random(2));
        var keys = Enumerable.Range(0, users).Select(_ => DataSet.User(random.Next(users)))
            .Where(key => router.PortOf(key) == hot.Port).Take(Keys).ToList();

        // The rate is open-loop: a round sends what has become due since the last one.
        var (rate, last, errors) = (5000.0, TimeProvider.System.GetTimestamp(), 0);
        var reader = new Worker(0.002, () =>
        {
            var due = (int)Math.Clamp(rate * TimeProvider.System.GetElapsedTime(last).TotalSeconds, 1, 2000);
            last = TimeProvider.System.GetTimestamp();
            errors += keys.Count(key => router.Run(key, pipe => pipe.Send(Enumerable.Repeat(new[] { "GET", key }, due), 32)) is not null);
        });
        for (var step = 0; step < 4 * RampSeconds; step++)
        {
            rate /= Math.Clamp(await BusiestAsync([hot], 250), 0.5, 2);
        }

        rate *= Demand;
        using var quota = CpuQuota.Apply([hot.ProcessId], Operator.Millicores, null);
        var isRelieved = false;
        for (var second = 0; second < LimitSeconds && !isRelieved; second++)
        {
            isRelieved = await BusiestAsync(servers, 1000) < Relieved && keys.Exists(key => router.PortOf(key) != hot.Port)
                && (await console.PlansAsync("Running")).Count == 0;
        }

        await reader.StopAsync();
        var (after, plans) = (hot.Owners(), await console.PlansAsync("Done"));
        var note = $"{keys.Count(key => after[Router.SlotOf(key)] != hot.Port)} of {Keys} keys moved, with "
            + $"{Enumerable.Range(0, Slot.Count).Count(slot => before[slot] != after[slot])} slots; {errors} of their reads failed";
        return new Moved(
            plans.Sum(plan => (long)plan["bytes"]!), null, plans.Max(plan => (double?)plan["expectedStallMs"]),
            isRelieved ? note : $"NOT RELIEVED: {note}");
    }

    // The highest ratio of CPU use to capacity.
    private static async Task<double> BusiestAsync(IReadOnlyList<Server> servers, int milliseconds)
    {
        var (before, began) = (servers.Select(server => server.CpuMs()).ToList(), TimeProvider.System.GetTimestamp());
        await Task.Delay(milliseconds);
        return servers.Zip(before, (server, cpu) => server.CpuMs() - cpu).Max()
            / TimeProvider.System.GetElapsedTime(began).TotalSeconds / Operator.Millicores;
    }
}
