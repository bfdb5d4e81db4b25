using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>Work that a server does outside its commands. Few counters are times, so each kind has bounds, in microseconds.</summary>
internal readonly record struct OwnWork(string Name, double Least, double Most)
{
    /// <summary>A message to a subscriber is one write to a socket, which is the larger half of a round trip.</summary>
    private const double TripsPerPush = 0.6;

    /// <summary>What it costs beside that, in round trips.</summary>
    public double Trips { get; init; }

    /// <summary>It comes and goes, and no counter bounds its cost. An interval with it says nothing about the cost of requests.</summary>
    public bool IsPassing => double.IsInfinity(Most);

    /// <summary>What the counters show between two replies to INFO, in the order in which they may claim unexplained CPU.</summary>
    public static List<OwnWork> Between(ServerInfo before, ServerInfo after)
    {
        double Growth(string counter) => Math.Max(0, after.Number(counter) - before.Number(counter));
        static OwnWork Passing(string name, bool isSeen) => new(name, 0, isSeen ? double.PositiveInfinity : 0);

        var expiry = 1000 * Growth("expire_cycle_cpu_milliseconds");
        var expired = Growth("expired_keys") + Growth("expired_fields") + Growth("expired_subkeys");
        var defragged = Growth("active_defrag_hits") + Growth("active_defrag_misses");

        // The server reports how long defragmentation was on, and the per cent of that time which it aims to take.
        var effort = Math.Max(before.Number("active_defrag_running"), after.Number("active_defrag_running")) / 100.0;
        var defrag = Math.Max(0.05 * defragged, 0.9 * effort * 1000 * Growth("total_active_defrag_time"));

        // A write to a socket that answers no read and feeds no replica delivers messages.
        var reads = Growth("total_reads_processed");
        var fed = Math.Min(Growth("total_net_repl_output_bytes") / 32, reads * after.Number("connected_slaves"));
        var hasSubscribers = after.Number("pubsub_channels") + after.Number("pubsub_patterns") > 0;
        var pushes = hasSubscribers ? Math.Max(0, Growth("total_writes_processed") - reads - fed) : 0;
        var messages = Growth("cluster_stats_messages_sent") + Growth("cluster_stats_messages_received");
        var isSyncing = Growth("sync_full") > 0 || IsSyncing(before) || IsSyncing(after);
        OwnWork[] all =
        [
            new(CommandLoad.Expiry, expiry, Math.Max(expiry, 10 * expired)),
            Passing(CommandLoad.Sync, isSyncing || after.ShowsMigrationSince(before)),

            // After a fork, the first write to each page copies it.
            Passing(CommandLoad.Fork, Growth("total_forks") > 0 || before.HasFork),
            new(CommandLoad.Eviction, 0, 30 * Growth("evicted_keys")),
            new(CommandLoad.Defrag, defrag, Math.Max(2 * defrag, 2 * defragged)),
            new(CommandLoad.PubSub, 0, 200 * pushes) { Trips = TripsPerPush * pushes },
            new(CommandLoad.ClusterBus, 2 * messages, 60 * messages),
        ];
        return [.. all.Where(work => work.Most > 0)];
    }

    private static bool IsSyncing(ServerInfo info) =>
        info.Number("master_sync_in_progress") + info.Number("loading") + info.Number("async_loading") > 0
        || info.Number("connected_slaves") > info.ResponsiveReplicas;
}
