using System.Text.RegularExpressions;

namespace ShardConsole.Shared.Startup;

/// <summary>Recognizes the variables that Kubernetes injects for each Service. Those of "shardconsole-*" share our prefix.</summary>
public static partial class ServiceLinks
{
    /// <summary>Only the value tells NAME_PORT from a setting: the Service "shardconsole-admin" sets SHARDCONSOLE_ADMIN_PORT.</summary>
    public static bool Contains(string name, string value) =>
        InjectedName().IsMatch(name) || (name.EndsWith("_PORT", StringComparison.Ordinal) && InjectedUrl().IsMatch(value));

    [GeneratedRegex("_(SERVICE_HOST|SERVICE_PORT(_[A-Z0-9_]+)?|PORT_[0-9]+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?)$")]
    private static partial Regex InjectedName();

    [GeneratedRegex("^(tcp|udp|sctp)://")]
    private static partial Regex InjectedUrl();
}
