using System.Globalization;
using System.Text.RegularExpressions;
using Npgsql;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Platform.Data.Postgres;

/// <summary>Reads libpq's connection URL, which Npgsql does not accept. No error repeats the URL, because it may hold a password.</summary>
internal static partial class PostgresUrl
{
    private const string Parameters = "sslmode, sslrootcert, sslcert, sslkey, channel_binding, connect_timeout, options, "
        + "target_session_attrs, application_name, keepalives, keepalives_idle, keepalives_interval, gssencmode, "
        + "host, port, user and password";

    /// <exception cref="StartupException">The URL is malformed, or the password file cannot be read.</exception>
    public static NpgsqlConnectionStringBuilder Parse(DatabaseOptions options, Func<string, string?>? environment = null)
    {
        var url = Form().Match(options.Url.Trim());
        if (!url.Success)
        {
            throw Malformed("is not a PostgreSQL URL");
        }

        string Part(string name) => Uri.UnescapeDataString(url.Groups[name].Value);
        var settings = new NpgsqlConnectionStringBuilder
        {
            Host = Part("hosts"),
            Database = Part("name"),
            Username = Part("user") is { Length: > 0 } user ? user : null,
            Password = Part("password") is { Length: > 0 } password ? password : null,
            ApplicationName = "shardconsole",
            Timeout = 5,
            MaxPoolSize = 30,
            TcpKeepAlive = true,

            // Otherwise each start looks for Kerberos, and prints an error where it is not installed.
            GssEncryptionMode = GssEncryptionMode.Disable,
        };
        var parameters = new Dictionary<string, string>();
        foreach (var pair in url.Groups["query"].Value.Split('&', StringSplitOptions.RemoveEmptyEntries).Select(p => p.Split('=', 2)))
        {
            Apply(settings, pair[0], parameters[pair[0]] = Uri.UnescapeDataString(pair.ElementAtOrDefault(1) ?? ""));
        }

        SetHosts(settings);
        PostgresTls.Apply(settings, parameters, environment ?? Environment.GetEnvironmentVariable);
        settings.Password = PasswordOf(options) ?? settings.Password;
        return string.IsNullOrEmpty(settings.Database) ? throw Malformed("names no database") : settings;
    }

    private static void SetHosts(NpgsqlConnectionStringBuilder settings)
    {
        if (settings.Host?.StartsWith('/') == true)
        {
            return;
        }

        var hosts = (settings.Host ?? "").Split(',').Select(host => Host().Match(host)).ToList();
        if (hosts.Any(host => !host.Success || PortOf(host, settings.Port) is < 1 or > 65535))
        {
            throw Malformed("has no valid host, or a port outside 1..65535");
        }

        settings.Host = string.Join(',', hosts.Select(host => $"{host.Groups["host"].Value}:{PortOf(host, settings.Port)}"));
    }

    private static int PortOf(Match host, int otherwise) =>
        host.Groups["port"].Success ? int.Parse(host.Groups["port"].Value, CultureInfo.InvariantCulture) : otherwise;

    private static void Apply(NpgsqlConnectionStringBuilder settings, string name, string value)
    {
        switch (name)
        {
            case "sslmode" or "channel_binding" or "sslrootcert":
                // PostgresTls reads them together.
                break;
            case "fallback_application_name":
            case "gssencmode" when value is "disable" or "prefer":
                break;
            case "gssencmode":
                throw new StartupException("--database: gssencmode must be disable or prefer. Use TLS for encryption.");
            case "application_name":
                settings.ApplicationName = value;
                break;
            case "keepalives":
                settings.TcpKeepAlive = Number(name, value, 0, 1) == 1;
                break;
            case "keepalives_idle":
                settings.TcpKeepAliveTime = Number(name, value, 0, 32_767);
                break;
            case "keepalives_interval":
                settings.TcpKeepAliveInterval = Number(name, value, 0, 32_767);
                break;
            case "sslcert":
                settings.SslCertificate = Existing(name, value);
                break;
            case "sslkey":
                settings.SslKey = Existing(name, value);
                break;
            case "connect_timeout":
                settings.Timeout = Number(name, value, 1, 600);
                break;
            case "target_session_attrs" when value is "read-write" or "primary":
                break;
            case "target_session_attrs":
                throw new StartupException("--database: target_session_attrs must be read-write or primary.");
            case "options" or "host" or "password":
                settings[name] = value;
                break;
            case "port":
                settings.Port = ushort.TryParse(value, CultureInfo.InvariantCulture, out var port) && port > 0
                    ? port : throw Malformed("has a port outside 1..65535");
                break;
            case "user":
                settings.Username = value;
                break;
            default:
                // After an unescaped "?" or "&" in a password, the name would be a piece of that password.
                var shown = ParameterName().IsMatch(name) ? $"the parameter {name}" : "one of the parameters";
                throw new StartupException($"--database: {shown} is not supported. The URL takes {Parameters}.");
        }
    }

    private static int Number(string name, string value, int least, int most) =>
        int.TryParse(value, CultureInfo.InvariantCulture, out var number) && number >= least && number <= most
            ? number : throw new StartupException($"--database: {name} must be {least}..{most}.");

    private static string Existing(string name, string path) =>
        File.Exists(path) ? path : throw new StartupException($"--database: the {name} file {path} does not exist.");

    private static string? PasswordOf(DatabaseOptions options)
    {
        if (options.PasswordFile.Length == 0)
        {
            return options.Password.Length > 0 ? options.Password : null;
        }

        try
        {
            return File.ReadAllText(options.PasswordFile).TrimEnd('\r', '\n') is { Length: > 0 } password ? password
                : throw new StartupException($"--database-password-file {options.PasswordFile} is empty. Write the password into it.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"--database-password-file {options.PasswordFile} cannot be read: {e.Message}");
        }
    }

    private static StartupException Malformed(string problem) => new(
        $"--database {problem}. Write postgresql://USER@HOST:PORT/NAME, and percent-encode the characters / ? # @ % in a password.");

    [GeneratedRegex(@"\Apostgres(?:ql)?://(?:(?<user>[^:@/?#]*)(?::(?<password>[^@/?#]*))?@)?(?<hosts>[^@/?#]*)"
        + @"(?:/(?<name>[^@/?#]*))?(?:\?(?<query>[^@#]*))?\z")]
    private static partial Regex Form();

    [GeneratedRegex(@"\A(?<host>[\w.-]+|\[[0-9a-fA-F:.]+\])(?::(?<port>[0-9]{1,5}))?\z")]
    private static partial Regex Host();

    [GeneratedRegex(@"\A[a-z_]{1,40}\z")]
    private static partial Regex ParameterName();
}
