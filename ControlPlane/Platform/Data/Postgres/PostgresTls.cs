using Npgsql;
using ShardConsole.Shared.Security;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Platform.Data.Postgres;

/// <summary>
/// libpq's rules for verifying the server, with a safer default. Npgsql verifies only in the verify modes, and reads few of libpq's
/// variables.
/// </summary>
internal static class PostgresTls
{
    /// <param name="url">The URL's parameters. They take precedence over the environment.</param>
    /// <exception cref="StartupException">A check is requested that cannot be made.</exception>
    public static void Apply(
        NpgsqlConnectionStringBuilder settings, IReadOnlyDictionary<string, string> url, Func<string, string?> environment)
    {
        string? Variable(string name) => environment(name) is { Length: > 0 } value ? value : null;
        string? InHome(string file) => Below("HOME", ".postgresql", file) ?? Below("APPDATA", "postgresql", file);
        string? Below(string variable, string folder, string file) =>
            Variable(variable) is { } home && Path.Combine(home, folder, file) is var path && File.Exists(path) ? path : null;

        if (Variable("PGSERVICE") is not null)
        {
            throw Refusal("service files are not read, so their TLS settings would be ignored. Unset PGSERVICE, and put them in the URL");
        }

        var binding = url.GetValueOrDefault("channel_binding") ?? Variable("PGCHANNELBINDING") ?? "prefer";
        settings.ChannelBinding = Choice<ChannelBinding>("channel_binding", binding, "disable, prefer or require");
        var ambientRoot = Variable("PGSSLROOTCERT") ?? InHome("root.crt");
        var root = url.GetValueOrDefault("sslrootcert") ?? ambientRoot;
        var mode = url.GetValueOrDefault("sslmode") ?? Variable("PGSSLMODE") ?? DefaultMode(settings, root, Variable("PGREQUIRESSL"));
        settings.SslMode = Choice<SslMode>("sslmode", mode, "disable, allow, prefer, require, verify-ca or verify-full");
        if (root == "system")
        {
            CheckSystemTrust(settings.SslMode, ambientRoot);
        }
        else if (settings.SslMode == SslMode.Disable || (settings.Host?.StartsWith('/') ?? false))
        {
            return;
        }
        else if (root is not null)
        {
            settings.RootCertificate = File.Exists(root) ? root : throw Refusal($"the sslrootcert file {root} does not exist");
            settings.SslMode = settings.SslMode == SslMode.VerifyFull ? SslMode.VerifyFull : SslMode.VerifyCA;
        }

        if (settings.SslMode is SslMode.VerifyCA or SslMode.VerifyFull
            && (Variable("PGSSLCRL") ?? Variable("PGSSLCRLDIR") ?? InHome("root.crl")) is { } list)
        {
            throw Refusal($"the revocation list {list} cannot be checked. Unset PGSSLCRL and PGSSLCRLDIR, or remove the file");
        }
    }

    // With libpq's default, prefer, anyone on the path could pose as the server and read the password and all state.
    private static string DefaultMode(NpgsqlConnectionStringBuilder settings, string? root, string? requireSsl)
    {
        var hosts = settings.Host ?? "";
        var isLocal = hosts.StartsWith('/') || hosts.Split(',').All(host => Loopback.Contains(host[..host.LastIndexOf(':')]));
        if (!isLocal || root == "system")
        {
            return "verify-full";
        }

        return requireSsl == "1" ? "require" : "prefer";
    }

    private static void CheckSystemTrust(SslMode mode, string? ambientRoot)
    {
        if (mode != SslMode.VerifyFull)
        {
            throw Refusal("sslrootcert=system needs sslmode=verify-full, because anyone can get a certificate from a public CA");
        }

        // Npgsql would read it in place of the system's CAs.
        if (ambientRoot is not null)
        {
            throw Refusal($"sslrootcert=system works only in the URL, without PGSSLROOTCERT and ~/.postgresql/root.crt ({ambientRoot})");
        }
    }

    private static T Choice<T>(string name, string value, string choices)
        where T : struct, Enum =>
        value.All(c => char.IsAsciiLetter(c) || c == '-') && Enum.TryParse<T>(value.Replace("-", ""), ignoreCase: true, out var choice)
            ? choice : throw Refusal($"{name} must be {choices}");

    private static StartupException Refusal(string problem) => new($"--database: {problem}.");
}
