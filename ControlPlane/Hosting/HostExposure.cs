using ShardConsole.Shared.Security;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Finds the options that would send secrets across the network in clear text, unless --insecure accepts that.</summary>
internal static class HostExposure
{
    private const string OrAccept = "or accept that with --insecure clear-text.";

    /// <summary>One sentence for each, with its remedy.</summary>
    /// <param name="configuration">Kestrel's own endpoints in it replace --bind and --urls.</param>
    public static IEnumerable<string> Problems(HostSettings settings, IConfiguration configuration)
    {
        if (Insecure.Parse(settings.Security.Insecure).ClearText)
        {
            yield break;
        }

        var endpoints = configuration.GetSection("Kestrel:Endpoints").GetChildren().Select(endpoint => endpoint["Url"] ?? "").ToList();
        var urls = endpoints.Count > 0 ? endpoints : [.. settings.ControlPlane.ListenUrls.Split(';', StringSplitOptions.TrimEntries)];
        foreach (var url in urls.Where(IsClearText))
        {
            yield return $"The console at {url} would receive passwords and keys in clear text. "
                + $"Serve HTTPS with --tls-certificate and --tls-key, listen on loopback, {OrAccept}";
        }

        if (!settings.HasAgents)
        {
            yield break;
        }

        var remoteSeed = settings.Fleet.Seeds.FirstOrDefault(seed => Loopback.IsLeftInClearText($"http://{seed}"));
        if (remoteSeed is not null && settings.Fleet.NodeCa.Length == 0)
        {
            yield return $"--seed-admin {remoteSeed} without --node-ca sends the cluster key in clear text. "
                + $"Start the nodes with TLS and name their CA with --node-ca, {OrAccept}";
        }

        if (settings.LocalCluster.Nodes > 0 && !Loopback.Contains(settings.LocalCluster.Bind))
        {
            yield return $"LocalCluster:Bind {settings.LocalCluster.Bind} sends data and the cluster key in clear text, since local nodes "
                + $"have no TLS. Start nodes of their own with \"shardconsole node\", {OrAccept}";
        }
    }

    // Kestrel's "*" and "+" are no hosts of a URL. Its Unix sockets and pipes stay on the machine.
    private static bool IsClearText(string url)
    {
        try
        {
            var address = BindingAddress.Parse(url);
            return address.Scheme.Equals(Uri.UriSchemeHttp, StringComparison.OrdinalIgnoreCase)
                && address is { IsUnixPipe: false, IsNamedPipe: false } && !Loopback.Contains(address.Host);
        }
        catch (FormatException)
        {
            // Nothing can listen there.
            return false;
        }
    }
}
