using System.Diagnostics;
using System.Globalization;
using ShardConsole.Shared.Startup;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>
/// Cuts the network between two nodes of a test: the system drops every packet that one sends to the other, on connections that stand too, and both still hear all others. By rules of
/// nftables for the groups that the nodes' processes run in; that takes Linux and root. Disposing heals it.
/// </summary>
internal sealed class NetworkCut : IDisposable
{
    private readonly string table;

    /// <param name="one">A node with a <see cref="NodeProcess.SystemGroup"/>.</param>
    /// <param name="others">The nodes that it loses.</param>
    public NetworkCut(NodeProcess one, params NodeProcess[] others)
    {
        // Tests run in parallel, and deleting a shared table would end the others' cuts. "create" fails if the table exists.
        table = string.Create(CultureInfo.InvariantCulture, $"shardconsole_{Environment.ProcessId}_{one.PeerPort}");
        Assert.True(Run("create", "table", "inet", table));
        Assert.True(Run("add", "chain", "inet", table, "out", "{ type filter hook output priority 0; }"));
        foreach (var other in others)
        {
            Drop(one, other);
            Drop(other, one);
        }
    }

    /// <summary>Whether this machine lets the test cut its network.</summary>
    public static bool IsPossible => HostSystem.IsLinux && Environment.IsPrivilegedProcess && Has("nft") && Has("setpriv") && Run("list", "tables");

    public void Dispose() => Run("delete", "table", "inet", table);

    private void Drop(NodeProcess from, NodeProcess to)
    {
        // What it sends on its own connections, and what it answers on those of the other.
        var group = from.SystemGroup!.Value.ToString(CultureInfo.InvariantCulture);
        foreach (var port in new[] { to.PeerPort, to.GossipPort })
        {
            Assert.True(Run("add", "rule", "inet", table, "out", "meta", "skgid", group, "meta", "l4proto", "{ tcp, udp }", "th", "dport", port.ToString(CultureInfo.InvariantCulture), "drop"));
        }
    }

    private static bool Has(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(folder => File.Exists(Path.Combine(folder, program)));

    private static bool Run(params string[] words)
    {
        using var process = Process.Start(new ProcessStartInfo("nft", words) { RedirectStandardError = true, RedirectStandardOutput = true })!;
        _ = process.StandardError.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0;
    }
}
