namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>Recognises a server whose provider withholds commands, so that no remedy prescribes one of them.</summary>
internal static class ManagedService
{
    private static readonly string[] Domains = [".amazonaws.com", ".redis.azure.net", ".redis.cache.windows.net", ".goog"];

    /// <param name="listsUsers">It answers ACL LIST.</param>
    public static bool Runs(NodeSetup setup, ServerInfo info, NodeEntry self, string user, bool listsUsers) =>
        setup.LacksConfig || info["os"].StartsWith("Amazon ", StringComparison.Ordinal)
        || (Array.Exists(Domains, domain => self.Hostname.EndsWith(domain, StringComparison.OrdinalIgnoreCase))
            && !self.Hostname.StartsWith("ec2-", StringComparison.Ordinal))

        // Memorystore answers what it does not list with NOPERM, and has no user who could grant it.
        || (user == "default" && setup.Denied.Contains("config|get") && !listsUsers);
}
