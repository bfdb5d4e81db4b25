using System.Security.Cryptography;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Peers.Core;

namespace ShardConsole.ControlPlane.Peers;

/// <summary>Lists this cluster with the last responses of its peers.</summary>
internal sealed class ClusterDirectory(
    IClusterQueries queries, ICapacityQueries capacity, OidcOptions oidc, PeerPoller peers, TimeProvider time) : IClusterDirectory
{
    private static readonly string Version = typeof(ClusterDirectory).Assembly.GetName().Version?.ToString(3) ?? "";

    private readonly string process = RandomNumberGenerator.GetHexString(16, lowercase: true);

    public ClusterBrief Own()
    {
        var (summary, nodes) = (queries.Summary(), queries.Nodes());
        var overload = PeerRules.NextOverload(queries.Shards(), nodes, summary.Now);
        int? primaries = nodes.Count == 0 ? null : nodes.Count(node => node.IsPrimary || !summary.Capabilities.HasPrimaries);
        return new ClusterBrief(
            summary.ClusterId, summary.Name, Version, summary.Status, summary.StatusReason, summary.Now, overload, summary.PlansWaiting,
            capacity.Latest?.Present ?? primaries, capacity.Latest?.PeakNeed, oidc.IsEnabled)
        {
            HasForecast = summary.ForecastAt is not null,
            Process = process,
        };
    }

    public ClusterList All()
    {
        var (own, others) = (Own(), peers.Current);
        var self = new ClusterEntry(own.Name, null, PeerContact.Connected, null, time.GetUtcNow(), own);

        // All consoles can share one file, which then lists this one too.
        return others with { Items = PeerRules.WorstFirst(others.Items.Where(peer => peer.Brief?.Process != process).Prepend(self)) };
    }
}
