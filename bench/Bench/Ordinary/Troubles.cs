using System.Text.RegularExpressions;

namespace ShardConsole.Bench;

/// <summary>What goes wrong with a cache. All but viral keys need a person, and last until the webhook reports them.</summary>
internal static class Troubles
{
    private const double LimitSeconds = 300;
    private const double OutageLimitSeconds = 30, StallLimitSeconds = 180;

    /// <summary>A trouble goes on after its message, so that a second incident for it would show.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(20);

    public static IReadOnlyList<Phase> All { get; } =
    [
        new("viral", PhaseStage.Trouble, ViralKeys.StayAsync),
        new("viral-changing", PhaseStage.Trouble, ViralKeys.ChangeAsync),
        new("doubling", PhaseStage.Trouble, DoublingAsync),
        new("replica-down", PhaseStage.Trouble, ReplicaDownAsync),
        new("outage", PhaseStage.Outage, OutageAsync),
        new("leak", PhaseStage.Leak, LeakAsync),
        new("stalls", PhaseStage.Trouble, StallsAsync),
    ];

    private static async Task DoublingAsync(Scene scene)
    {
        // A false alarm for a passing trouble must not hide the lasting one.
        await Routines.BurstAsync(scene);
        await scene.WaitAsync(10, 15);
        scene.Journal.Note("the traffic doubles");
        scene.Load.Traffic = new Traffic(Level: 2);
        var reported = ExpectAsync(scene, "overload|saturat|throttled|capacity-short|cpu", LimitSeconds);

        // Requests get cheaper as their rate rises, and it is the load that has to double.
        while (await Task.WhenAny(reported, Task.Delay(2000)) != reported)
        {
            var correction = Math.Sqrt(2 * CacheMeter.Usual / scene.Meter.Latest.Average());
            scene.Load.Traffic = new Traffic(Math.Clamp(scene.Load.Traffic.Level * correction, 2, 4));
        }

        await reported;
        foreach (var primary in scene.ShardsInTurn().Select(scene.Cluster.Primary))
        {
            scene.JudgeCause(primary, (await scene.Console.ExplainAsync(primary))["causes"], cause => $"{cause["kind"]}" == "spread");
        }
    }

    private static async Task ReplicaDownAsync(Scene scene)
    {
        var replica = scene.Cluster.Replica(scene.AnyShard());
        await replica.StopAsync();
        scene.Journal.Note($"{replica.Name} is down");
        await ExpectAsync(scene, "down|lost|replica|degraded", LimitSeconds, replica);
        replica.Start();
        replica.Limit();
        await replica.WaitForSyncAsync();
    }

    private static async Task StallsAsync(Scene scene)
    {
        var (server, seconds) = (scene.Cluster.Primary(scene.AnyShard()), scene.Between(0.7, 1.8));
        scene.Journal.Note($"{server.Name} is stopped for {seconds:0.0} s again and again");
        var reported = ExpectAsync(scene, "stalls", StallLimitSeconds, server);
        while (!reported.IsCompleted)
        {
            await server.FreezeAsync(TimeSpan.FromSeconds(seconds));
            await scene.WaitAsync(3, 9);
        }

        await reported;
        var phase = scene.Journal.Current;
        phase.CheckedCauses++;
        phase.WrongCauses += phase.Messages.Count(message => message.Text.Contains("Cause:", StringComparison.Ordinal));
    }

    private static async Task OutageAsync(Scene scene)
    {
        var shard = scene.AnyShard();
        var (primary, replica) = (scene.Cluster.Primary(shard), scene.Cluster.Replica(shard));
        await replica.StopAsync();
        await primary.StopAsync(keepData: true);
        scene.Journal.Note($"{primary.Name} and {replica.Name} are down");
        await ExpectAsync(scene, "down|unreachable|unavailable|client-errors", OutageLimitSeconds);
        foreach (var server in new[] { primary, replica })
        {
            server.Start();
            server.Limit();
            await server.WaitForAsync("PING", "PONG");
        }

        await replica.WaitForSyncAsync();
        await Task.WhenAll(scene.Cluster.Servers.Select(server => server.WaitForAsync("CLUSTER INFO", "cluster_state:ok")));
    }

    private static async Task LeakAsync(Scene scene)
    {
        var (jobs, seconds) = (CacheKeys.Families[CacheKeys.Jobs], scene.Between(180, 240));
        var free = scene.Cluster.FreeBytes;
        scene.Journal.Note($"{jobs.Prefix} keys without a TTL fill the free {free / 1e6:0} MB in about {seconds:0} s");
        scene.Load.Traffic = new Traffic(JobsPerSecond: free / seconds / jobs.ValueBytes);
        await ExpectAsync(scene, "memory|displaced|evict", LimitSeconds);
        scene.Journal.Note($"{scene.Cluster.Sum("evicted_keys")} keys were evicted");
        foreach (var primary in scene.ShardsInTurn().Select(scene.Cluster.Primary))
        {
            var memory = (await scene.Console.ExplainAsync(primary))["memory"];
            scene.JudgeCause(primary, memory?["causes"], cause => $"{cause["name"]}" == jobs.Prefix);
        }
    }

    /// <summary>Waits for a new message about the trouble. Messages of any other incident count as false.</summary>
    /// <param name="topic">A pattern for <see cref="Message.Topic"/>.</param>
    /// <param name="subject">A server that the message has to name.</param>
    private static async Task ExpectAsync(Scene scene, string topic, double limitSeconds, CacheServer? subject = null)
    {
        var (journal, began) = (scene.Journal, scene.Journal.Now);
        bool Reports(Message message) => !message.IsResolution && message.At >= began && message.At <= began + limitSeconds
            && Regex.IsMatch(message.Topic, topic, RegexOptions.IgnoreCase)
            && (subject is null || message.Text.Contains(subject.Address, StringComparison.Ordinal));
        while (journal.Now - began < limitSeconds)
        {
            await Task.Delay(500);
            if (journal.Current.Messages.FirstOrDefault(Reports) is { } message)
            {
                journal.Current.Incident = message.Incident;
                journal.Note($"reported after {message.At - began:0} s");
                await Task.Delay(Aftermath);
                return;
            }
        }

        journal.Current.Missed++;
        journal.Note($"MISSED: no message about /{topic}/ within {limitSeconds} s");
    }
}
