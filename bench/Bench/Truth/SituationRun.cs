using System.Text.Json;

namespace ShardConsole.Bench;

/// <summary>What the control plane said of a <see cref="Situation"/>.</summary>
/// <param name="IsWrong">It named another cause. "Unexplained" is not wrong, but is not named either.</param>
/// <param name="NamedAfter">The seconds from which the first cause was the right one; null if it was not at the end.</param>
internal sealed record SituationRun(Situation Situation, bool IsWrong, double? NamedAfter, bool HasNeedlessPlan)
{
    /// <summary>Long enough for the polls to find the servers calm.</summary>
    private const double CalmSeconds = 65;

    /// <summary>The stated capacity puts the first primary here before its trouble.</summary>
    private const double Usual = 0.4;

    public static async Task<SituationRun> RunAsync(Engine? engine, string name)
    {
        using var cleanup = new Cleanup();
        var cluster = await TruthCluster.StartAsync(engine, cleanup, (trial, own) => own.Add(new Stage(trial)).StartCache(), Usual);
        var situation = Situation.With(cluster.Keys).Single(known => known.Name == name);
        var stage = cleanup.Add(new Stage(cluster));
        stage.StartCache();
        situation.Prepare(stage);
        var console = await cluster.WatchAsync();
        var capacity = Math.Min(1000, (int)((await cluster.MeasureAsync(CalmSeconds))[0] / Usual));
        await cluster.StateCapacityAsync(console, capacity);

        situation.Begin(stage);
        var (began, namedAfter, server) = (TimeProvider.System.GetTimestamp(), (double?)null, default(JsonElement));
        JsonElement Causes() => (situation.IsOfMemory ? server.GetProperty("memory") : server).GetProperty("causes");
        for (var seconds = 0.0; seconds < situation.Seconds;)
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
            await stage.CheckAsync();
            server = await console.GetAsync($"/api/v1/nodes/{cluster.NameOf(0)}/causes");
            seconds = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
            namedAfter = Causes().EnumerateArray().Take(1).Any(situation.IsRight) ? namedAfter ?? seconds : null;
        }

        foreach (var cause in Causes().EnumerateArray().Take(5))
        {
            var size = situation.IsOfMemory ? $"{cause.GetProperty("bytes").GetInt64() / 1e6:0.0} MB"
                : $"{100 * cause.GetProperty("share").Deserialize<double?>():0} %";
            Console.WriteLine($"  {size,8}  {cause.GetProperty("summary")}");
        }

        Console.WriteLine($"  {(namedAfter is null ? "NOT NAMED" : $"named after {namedAfter:0} s")}; {server.GetProperty("change")}");
        var isWrong = namedAfter is null && Situation.Text(Causes()[0], "kind") is not ("unexplained" or "data");
        var plans = (await console.GetAsync("/api/v1/plans")).GetProperty("items").EnumerateArray()
            .Where(plan => situation.CannotMove && plan.GetProperty("moves").GetInt32() > 0).ToList();
        plans.ForEach(plan => Console.WriteLine($"  needless plan: {plan.GetProperty("reason")}"));
        return new SituationRun(situation, isWrong, namedAfter, plans.Count > 0);
    }
}
