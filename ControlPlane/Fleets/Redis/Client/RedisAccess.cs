using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Security;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>Where the cluster is and how to sign in to it. Not a record, so that the password cannot be printed by accident.</summary>
internal sealed class RedisAccess
{
    private const int DefaultPort = 6379;

    private readonly Dictionary<string, string> map;
    private readonly string passwordFile;
    private readonly TlsTrust? trust;
    private readonly Func<SslStreamCertificateContext>? identity;

    /// <param name="certificates">Reloads the TLS files; null if they are read only once.</param>
    /// <exception cref="StartupException">An address or a file is wrong.</exception>
    public RedisAccess(RedisOptions options, TimeSpan timeout, TimeProvider time, TlsCertificates? certificates = null)
    {
        var seeds = Split(options.Seeds).Select(seed =>
            ParseSeed(seed, mayEcho: !options.Seeds.Contains('@', StringComparison.Ordinal))).ToList();
        if (seeds.Select(s => s.Tls).OfType<bool>().Distinct().Count() > 1)
        {
            throw new StartupException("--redis mixes redis:// and rediss:// addresses. Use one scheme for all of them.");
        }

        (Seeds, Timeout, map) = ([.. seeds.Select(s => s.Address)], timeout, ParseMap(options.Map));
        User = seeds.Select(s => s.User).Prepend(options.User).FirstOrDefault(user => user.Length > 0) ?? "default";
        (passwordFile, ChangesMembers, NoKeyNames) = (options.PasswordFile, options.AllowsScaling, options.NoKeyNames);
        MovesSlots = options.AllowMoves || options.AllowsScaling;
        Password = options.PasswordFile.Length > 0 ? ReadPassword(options.PasswordFile)
            : seeds.Select(s => s.Password).Append(options.Password).FirstOrDefault(password => password.Length > 0) ?? "";
        certificates ??= new TlsCertificates(time);
        trust = options.Ca.Length > 0 ? certificates.LoadTrust("--redis-ca", options.Ca) : null;
        identity = options.Certificate.Length + options.Key.Length == 0 ? null : certificates.Load(
            "--redis-certificate", [options.Certificate, options.Key], () => LoadIdentity(options, time.GetUtcNow()),
            context => context.TargetCertificate);
        UsesTls = trust is not null || identity is not null || seeds.Exists(s => s.Tls == true);
        (string Flag, string Path)[] files = [("--cacert", options.Ca), ("--cert", options.Certificate), ("--key", options.Key)];
        TlsFlags = string.Concat(files.Where(file => file.Path.Length > 0)
            .Select(file => $" {file.Flag} '{file.Path.Replace("'", @"'\''", StringComparison.Ordinal)}'"));
    }

    public IReadOnlyList<ServerAddress> Seeds { get; }

    public string User { get; }

    /// <summary>Commands that return key names are not sent.</summary>
    public bool NoKeyNames { get; }

    /// <summary>Empty if there is none.</summary>
    public string Password { get; private set; }

    /// <summary>Whether AUTH is sent. A named user may have "nopass".</summary>
    public bool SignsIn => Password.Length > 0 || User != "default";

    public bool UsesTls { get; }

    /// <inheritdoc cref="NodeSetup.TlsFlags"/>
    public string TlsFlags { get; }

    /// <summary>The user has to be able to join and remove servers.</summary>
    public bool ChangesMembers { get; }

    public bool MovesSlots { get; }

    /// <summary>For connecting, and for each reply.</summary>
    public TimeSpan Timeout { get; }

    /// <summary>Reads the password file again, for a rotation. A pipe, or a file that is being replaced, changes nothing.</summary>
    public void ReloadPassword()
    {
        try
        {
            var file = passwordFile.Length == 0 ? null
                : File.ResolveLinkTarget(passwordFile, returnFinalTarget: true)?.FullName ?? passwordFile;
            Password = file is not null && new FileInfo(file) is { Exists: true, Length: > 0 } ? ReadPassword(passwordFile) : Password;
        }
        catch (Exception e) when (e is StartupException or IOException or UnauthorizedAccessException)
        {
            // If the old password has stopped working, the sign-in reports that and names the file.
        }
    }

    /// <summary>Where an announced address is reached; null if the map does not name it.</summary>
    public ServerAddress? Mapped(ServerAddress announced) =>
        map.TryGetValue(announced.ToString(), out var address) ? ServerAddress.Parse(address)
        : map.TryGetValue(announced.Host, out var host) ? announced with { Host = host } : null;

    /// <summary>
    /// With --redis-ca only the signature is checked, as valkey-cli does. Otherwise the system's roots apply, and the certificate has to
    /// name the host, or for an IP address a seed: such nodes often share a certificate for the cluster's name.
    /// </summary>
    public SslClientAuthenticationOptions TlsOptions(string host) => new()
    {
        TargetHost = System.Net.IPAddress.TryParse(host, out _) && Seeds.Count > 0 ? Seeds[0].Host : host,
        ClientCertificateContext = identity?.Invoke(),
        RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            trust?.Require(certificate, chain) ?? IsCertified(host, certificate, errors),
    };

    /// <exception cref="AuthenticationException">It is not, and why.</exception>
    private bool IsCertified(string host, X509Certificate? certificate, SslPolicyErrors errors)
    {
        if (errors == SslPolicyErrors.None)
        {
            return true;
        }

        if (errors != SslPolicyErrors.RemoteCertificateNameMismatch || certificate is not X509Certificate2 trusted)
        {
            throw new AuthenticationException($"The remote certificate is invalid: {errors}");
        }

        // The handshake has checked only one name. A node that is announced by name has to have its own.
        List<string> names = System.Net.IPAddress.TryParse(host, out _) ? [host, .. Seeds.Select(seed => seed.Host)] : [host];
        return names.Exists(name => Uri.CheckHostName(name) != UriHostNameType.Unknown && trusted.MatchesHostname(name))
            ? true
            : throw new AuthenticationException($"The remote certificate is not for {string.Join(" or ", names.Distinct())}");
    }

    private static string[] Split(string list) => list.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static (ServerAddress Address, bool? Tls, string User, string Password) ParseSeed(string text, bool mayEcho)
    {
        if ((ServerAddress.Parse(text)
            ?? (text.Contains(':', StringComparison.Ordinal) ? null : ServerAddress.Parse($"{text}:{DefaultPort}")))
            is { } plain)
        {
            return (plain, null, "", "");
        }

        if (Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Port: not 0, Query: "", Fragment: "" }
            && url.Scheme is "redis" or "rediss" or "valkey" or "valkeys" && url.AbsolutePath is "/" or "/0" && url.Host.Length > 0)
        {
            var credentials = url.UserInfo.Split(':', 2).Select(Uri.UnescapeDataString).ToList();
            var address = new ServerAddress(url.DnsSafeHost, url.Port > 0 ? url.Port : DefaultPort);

            // As in redis-cli, a lone word before the '@' is the password.
            return (address, url.Scheme is "rediss" or "valkeys", credentials.Count == 2 ? credentials[0] : "", credentials[^1]);
        }

        throw new StartupException(mayEcho
            ? $"--redis {text} is not an address. Write HOST:PORT, redis://HOST:PORT or rediss://HOST:PORT."
            : "--redis has an address that cannot be read. Write redis://USER:PASSWORD@HOST:PORT and percent-encode the password, "
                + "or use --redis-user and --redis-password-file.");
    }

    private static Dictionary<string, string> ParseMap(string text)
    {
        var map = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var entry in Split(text))
        {
            var sides = entry.Split('=', StringSplitOptions.TrimEntries);
            if (sides.Length != 2 || !(sides.All(s => ServerAddress.Parse(s) is not null) || sides.All(ServerAddress.IsHost)))
            {
                throw new StartupException(
                    $"--redis-map {entry} cannot be read. Write ANNOUNCED=REACHABLE, both as HOST:PORT or both as HOST.");
            }

            if (!map.TryAdd(sides[0], sides[1]))
            {
                throw new StartupException($"--redis-map names {sides[0]} twice. Give each announced address one entry.");
            }
        }

        return map;
    }

    private static string ReadPassword(string path) => SecretFile.Read("--redis-password-file", path);

    private static SslStreamCertificateContext LoadIdentity(RedisOptions options, DateTimeOffset now)
    {
        if (options.Certificate.Length == 0 || options.Key.Length == 0)
        {
            throw new StartupException("--redis-certificate and --redis-key go together. Name both files.");
        }

        try
        {
            var identity = TlsFiles.Load(options.Certificate, options.Key, now);
            return SslStreamCertificateContext.Create(identity.Certificate, identity.Chain, offline: true);
        }
        catch (StartupException e)
        {
            throw new StartupException(e.Message.Replace("--tls-", "--redis-", StringComparison.Ordinal));
        }
    }
}
