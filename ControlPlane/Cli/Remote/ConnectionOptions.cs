using System.CommandLine;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli.Remote;

/// <summary>Flags and variables that locate a control plane. The key has no flag, because others can read a command line.</summary>
internal sealed partial class ConnectionOptions
{
    public const string DefaultUrl = "http://127.0.0.1:5080";

    private readonly Option<string> url = new("--url")
    {
        Description = $"Address of the control plane (SHARDCONSOLE_URL). Default: {DefaultUrl}",
        Recursive = true,
    };

    private readonly Option<string> keyFile = new("--key-file")
    {
        Description = "File with the API key. Default: the variable SHARDCONSOLE_KEY",
        Recursive = true,
    };

    private readonly Option<string> ca = new("--ca")
    {
        Description = "PEM file with the CA of the control plane's certificate (SHARDCONSOLE_CA). Default: the system's CAs",
        Recursive = true,
    };

    /// <summary>Adds the flags to a command and its subcommands.</summary>
    public ConnectionOptions(Command command)
    {
        command.Options.Add(url);
        command.Options.Add(keyFile);
        command.Options.Add(ca);
    }

    /// <summary>Creates a client. Nothing is sent yet.</summary>
    /// <param name="environment">Reads a variable; null: the process's environment.</param>
    /// <param name="handler">Replaces the network in tests.</param>
    /// <exception cref="StartupException">The address, the key or the CA is missing or invalid.</exception>
    public ApiClient Connect(ParseResult parsed, Func<string, string?>? environment = null, HttpMessageHandler? handler = null)
    {
        environment ??= Environment.GetEnvironmentVariable;
        var address = ParseUrl(parsed.GetValue(url) ?? environment("SHARDCONSOLE_URL"));
        var key = parsed.GetValue(keyFile) is { } file ? SecretFile.Read("--key-file", file) : environment("SHARDCONSOLE_KEY")?.Trim();
        if (string.IsNullOrEmpty(key))
        {
            throw new StartupException("No API key. Set SHARDCONSOLE_KEY or use --key-file; see docs/operations/command-line.md.");
        }

        if (!ApiKeyStore.IsWellFormed(key))
        {
            throw new StartupException("The API key is malformed: a key is \"sck_\" followed by 64 hexadecimal digits.");
        }

        return new ApiClient(address, key, handler ?? CreateHandler(address, parsed.GetValue(ca) ?? environment("SHARDCONSOLE_CA")));
    }

    /// <summary>The console's address with a trailing slash, so that its path base is kept.</summary>
    /// <exception cref="StartupException">It is not a plain http or https address.</exception>
    public static Uri ParseUrl(string? text)
    {
        text = string.IsNullOrWhiteSpace(text) ? DefaultUrl : text.Trim();
        return Uri.TryCreate(text.TrimEnd('/') + "/", UriKind.Absolute, out var address)
            && address is { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" }
            ? address
            : throw new StartupException(
                $"The address \"{TerminalText.Escape(UserInfo().Replace(text, "***@"))}\" is invalid. "
                + $"Set --url or SHARDCONSOLE_URL to one like {DefaultUrl}, without a user or a query.");
    }

    private static SocketsHttpHandler CreateHandler(Uri address, string? caFile)
    {
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, UseProxy = !address.IsLoopback };
        if (string.IsNullOrEmpty(caFile))
        {
            return handler;
        }

        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        try
        {
            policy.CustomTrustStore.ImportFromPemFile(caFile);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new StartupException($"--ca {caFile} cannot be read ({e.Message}). Name a PEM file with the CA's certificate.");
        }

        handler.SslOptions.CertificateChainPolicy = policy.CustomTrustStore.Count > 0
            ? policy : throw new StartupException($"--ca {caFile} holds no certificate in PEM. Convert it with openssl x509.");
        return handler;
    }

    [GeneratedRegex("(?<=//|^)[^/]*@")]
    private static partial Regex UserInfo();
}
