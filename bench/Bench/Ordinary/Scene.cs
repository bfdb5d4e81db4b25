using System.Text.Json.Nodes;

namespace ShardConsole.Bench;

/// <summary>One routine or trouble.</summary>
/// <param name="Stage">Stages run in ascending order, and the seed orders the phases within each.</param>
internal sealed record Phase(string Name, PhaseStage Stage, Func<Scene, Task> RunAsync)
{
    /// <summary>Our nodes have no fork, no failover command and no full sync.</summary>
    public bool NeedsValkey { get; init; }
}

/// <summary>An outage and a leak come last, since they leave the cluster changed.</summary>
internal enum PhaseStage
{
    Routine,
    Trouble,
    Outage,
    Leak,

    /// <summary>It runs only when it is named.</summary>
    OnRequest,
}

/// <summary>What a phase acts on, and the source of its lengths and sizes.</summary>
internal sealed record Scene(CacheCluster Cluster, CacheLoad Load, CacheMeter Meter, CacheConsole Console, Journal Journal, Random Random)
{
    public double Between(double least, double most) => least + (Random.NextDouble() * (most - least));

    public Task WaitAsync(double leastSeconds, double mostSeconds) => Task.Delay(TimeSpan.FromSeconds(Between(leastSeconds, mostSeconds)));

    public int AnyShard() => Random.Next(CacheCluster.Shards);

    public int[] ShardsInTurn() => [.. Enumerable.Range(0, CacheCluster.Shards).OrderBy(_ => Random.Next())];

    /// <summary>Judges the first of a server's causes. Admitting that it is unknown is not wrong, and every server has a limit.</summary>
    public void JudgeCause(CacheServer server, JsonNode? causes, Func<JsonNode, bool> isTrue)
    {
        var ranked = causes?.AsArray().OfType<JsonNode>().Where(cause => $"{cause["kind"]}" != "cpu-limit").ToList() ?? [];
        if (ranked.Count == 0)
        {
            Journal.Note($"no cause is given for {server.Name}");
            return;
        }

        var isWrong = $"{ranked[0]["kind"]}" is not ("unexplained" or "unknown" or "data") && !isTrue(ranked[0]);
        Journal.Current.CheckedCauses++;
        Journal.Current.WrongCauses += isWrong ? 1 : 0;
        Journal.Note(
            $"{(isWrong ? "WRONG cause" : "cause")} on {server.Name}: "
            + string.Join("; ", ranked.Take(5).Select(cause => $"{cause["summary"]} ({cause["kind"]}{(double?)cause["share"]: 0 %})")));
    }
}
