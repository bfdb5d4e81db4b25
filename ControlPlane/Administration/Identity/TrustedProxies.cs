using System.Net;
using Microsoft.AspNetCore.HttpOverrides;

namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>
/// Believes proxies that are trusted who asks, and whether over https. Else every session would come from the proxy, so that a stranger's wrong passwords lock a name for all behind it,
/// and cookies would go without "Secure". Who is not trusted is believed nothing: anybody can write such headers.
/// </summary>
internal static class TrustedProxies
{
    /// <summary>What is wrong with the list; null where it can be used.</summary>
    /// <param name="list">IP addresses and networks, separated by commas; may be empty.</param>
    public static string? Problem(string list) => Parts(list).FirstOrDefault(p => NetworkOf(p) is null) is { } wrong
        ? $"--trusted-proxies: \"{wrong}\" is neither an IP address nor a network such as 10.0.0.0/8." : null;

    /// <summary>Adds it, where there are any. Goes before all that looks at the address or the scheme.</summary>
    public static void Use(IApplicationBuilder app, string list)
    {
        if (Parts(list).Length == 0)
        {
            return;
        }

        // Several in a row are followed as far as each is trusted.
        var options = new ForwardedHeadersOptions { ForwardedHeaders = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto, ForwardLimit = null };
        options.KnownProxies.Clear();
        options.KnownIPNetworks.Clear();
        foreach (var network in Parts(list).Select(NetworkOf))
        {
            options.KnownIPNetworks.Add(network!.Value);
        }

        app.UseForwardedHeaders(options);
    }

    private static string[] Parts(string list) => list.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static System.Net.IPNetwork? NetworkOf(string text) =>
        IPAddress.TryParse(text, out var address) ? new System.Net.IPNetwork(address, address.GetAddressBytes().Length * 8)
        : System.Net.IPNetwork.TryParse(text, out var network) ? network : null;
}
