using System.ComponentModel.DataAnnotations;
using System.Text.RegularExpressions;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Platform.Runtime;

/// <summary>The control plane's address, data folder and clock.</summary>
internal sealed class ControlPlaneOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "ControlPlane";

    /// <summary>The data folder. By default, the demo, Valkey, Redis and simulated clusters use subfolders of it.</summary>
    public string Data { get; set; } = "data";

    /// <summary>Address to listen on.</summary>
    public string Bind { get; set; } = "127.0.0.1";

    /// <summary>Port to listen on. 0 picks a free one.</summary>
    [Range(0, 65535)]
    public int Port { get; set; } = 5080;

    /// <summary>Semicolon-separated URLs to listen on, instead of <see cref="Bind"/> and <see cref="Port"/>.</summary>
    public string Urls { get; set; } = "";

    /// <summary>HOST or HOST:PORT at which other instances reach this one. Empty: the bound address, or the host name.</summary>
    public string Announce { get; set; } = "";

    /// <summary>Path under which a reverse proxy serves the console, such as "/console". Empty: the root.</summary>
    public string PathBase { get; set; } = "";

    /// <summary>Format of the log: "text" or "json".</summary>
    public string LogFormat { get; set; } = ConsoleLog.Text;

    /// <summary>PEM file with the console's certificate chain. Turns on HTTPS.</summary>
    public string TlsCertificate { get; set; } = "";

    /// <summary>PEM file with the certificate's unencrypted key.</summary>
    public string TlsKey { get; set; } = "";

    /// <summary>Whether the console is served over https.</summary>
    public bool HasTls => TlsCertificate.Length > 0;

    /// <summary>Model seconds per real second. If unset, 1, or 144 in the demo.</summary>
    [Range(1.0, 1000)]
    public double? Clock { get; set; }

    /// <summary>Generate load and history.</summary>
    public bool Demo { get; set; }

    /// <summary>Display name of the cluster.</summary>
    public string Name { get; set; } = "local";

    /// <summary>YAML file with the control planes of other clusters, for the Clusters page.</summary>
    public string Peers { get; set; } = "";

    /// <summary>YAML file that is applied at the start and when it changes, as by "shardconsole apply".</summary>
    public string Config { get; set; } = "";

    /// <summary>Also remove items, and reset settings, that the file of --config does not name.</summary>
    public bool ConfigPrune { get; set; }

    /// <summary>Model seconds per real second that are in force.</summary>
    public double ClockFactor => Clock ?? (Demo ? 144 : 1);

    /// <summary>The address to listen at.</summary>
    public string ListenUrls => Urls.Length > 0 ? Urls : $"{(HasTls ? "https" : "http")}://{(Bind.Contains(':', StringComparison.Ordinal) ? $"[{Bind}]" : Bind)}:{Port}";

    /// <summary>All that is wrong with these options, one sentence each; empty when they can be used.</summary>
    public IEnumerable<string> Problems()
    {
        if (Data.Length == 0)
        {
            yield return "--data names no folder.";
        }

        if (ConfigPrune && Config.Length == 0)
        {
            yield return "--config-prune needs --config FILE.";
        }

        if (ConsoleLog.Problem(LogFormat) is { } logFormat)
        {
            yield return logFormat;
        }

        if (!Regex.IsMatch(PathBase, @"\A(/[A-Za-z0-9_~-][A-Za-z0-9_~.-]*)*/?\z"))
        {
            yield return $"--path-base {PathBase} is not a path such as /console. Use letters, digits, '-', '_', '.' and '/'.";
        }

        if (HasTls != TlsKey.Length > 0)
        {
            yield return HasTls ? $"--tls-certificate {TlsCertificate} needs --tls-key with the file of its key." : $"--tls-key {TlsKey} needs --tls-certificate with the file of its certificate.";
        }

        if (Urls.Length > 0 && Urls.Contains("https://", StringComparison.OrdinalIgnoreCase) != HasTls)
        {
            yield return HasTls ? $"--tls-certificate is given, but --urls {Urls} names no https:// address." : $"--urls {Urls} names an https:// address; that needs --tls-certificate and --tls-key.";
        }

        if (Urls.Length == 0 && !System.Net.IPAddress.TryParse(Bind, out _))
        {
            yield return $"--bind {Bind} is no IP address.";
        }
    }
}
