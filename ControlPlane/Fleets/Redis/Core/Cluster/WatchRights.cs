namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>The ACL user for watching. It can read no password and no value.</summary>
internal static class WatchRights
{
    /// <summary>The line for a server's configuration or ACL file. A server rejects a line with a command that it does not know.</summary>
    public static string LineFor(ServerInfo info)
    {
        var statistics = info.Release >= new Version(8, info.IsValkey ? 0 : 2) ? " +cluster|slot-stats" : "";
        return $"user shardconsole on >PASSWORD +ping +info +cluster|info +cluster|nodes{statistics} +cluster|countkeysinslot "
            + $"+cluster|getkeysinslot +memory|usage {Diagnosis.KeyAccess} +object|idletime +object|freq +latency|histogram";
    }

    public static bool IsOfUse(string right, ServerInfo info) =>
        TradeOff(right).Length > 0 || LineFor(info).Split(' ').Contains(Diagnosis.Rule(right));

    /// <summary>What is lost without a right that reveals secrets, with a space before it; empty for other rights.</summary>
    public static string TradeOff(string right) => right switch
    {
        "config|get" => " It reveals passwords. Without it, min-replicas-to-write counts as 1, and moves cannot check primaryauth, "
            + "TLS replication, I/O threads, databases, lazy freeing, the node timeout or the settings that clients notice.",
        "slowlog|get" or "commandlog|get" => " It reveals parts of values. Without it, the keys of slow or large commands have no names.",
        "client|list" => " It reveals clients' names and addresses. Without it, the clients behind load without a key, redirects and "
            + "leaked connections have no names.",
        _ => "",
    };
}
