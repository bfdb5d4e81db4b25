using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Npgsql;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.Support;

/// <summary>A PostgreSQL server on loopback. It ends with the test process, also when that is killed.</summary>
internal sealed class PostgresServer : IDisposable
{
    public const string Password = "pass-for-tests";

    private const string Superuser = "root";
    private const string Owner = "console";

    private static readonly string? Programs = FindPrograms();
    private static readonly Lazy<PostgresServer> One = new(() => new PostgresServer());

    private static int lastPort = RandomNumberGenerator.GetInt32(4000);

    private readonly string folder = Path.Combine(Path.GetTempPath(), $"shardconsole-postgres-{Path.GetRandomFileName()}");
    private readonly Process guard;
    private readonly Lazy<string> template;
    private int databases;

    private PostgresServer(PostgresServer? original = null)
    {
        template = new(() =>
        {
            var url = CreateDatabase();
            Open(url).Migrate();
            return url.Split('/')[^1];
        });

        // Its standard input closes when this process ends.
        var cleanUp = """trap '' HUP INT TERM; exec >/dev/null 2>&1; read _; "$0" stop -D "$1" -m immediate; rm -rf "$1" """;
        guard = Process.Start(AsServerUser("/bin/sh", "-c", cleanUp, Path.Combine(Programs!, "pg_ctl"), folder))!;
        if (original is not null)
        {
            Run("/bin/cp", "-a", original.folder, folder);
            Run("/bin/touch", Path.Combine(folder, "standby.signal"));
            Port = StartOnFreePort();
            Run("pg_ctl", "promote", "-D", folder, "-w");
            return;
        }

        Run("initdb", "-D", folder, "-U", Superuser, "--auth=trust", "--encoding=UTF8", "--locale=C.UTF-8", "--no-sync");
        File.WriteAllText(
            Path.Combine(folder, "pg_hba.conf"), $"host all {Superuser} 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 scram-sha-256\n");
        File.AppendAllLines(
            Path.Combine(folder, "postgresql.conf"),
            [
                "listen_addresses = '127.0.0.1'", "unix_socket_directories = ''", "max_connections = 300",
                "fsync = off", "full_page_writes = off", "shared_buffers = 32MB", "jit = off",
            ]);
        Port = StartOnFreePort();
        Execute(SuperuserUrl("postgres"), $"CREATE ROLE {Owner} LOGIN PASSWORD '{Password}'");
    }

    /// <summary>The server of all tests that never stop it. Skips the test where PostgreSQL is not installed.</summary>
    public static PostgresServer Shared => Require(() => One.Value);

    public int Port { get; }

    /// <summary>A server for one test. Skips the test where PostgreSQL is not installed.</summary>
    public static PostgresServer Launch() => Require(() => new PostgresServer());

    public static PostgresDatabase Open(string url) => PostgresDatabase.From(new DatabaseOptions { Url = url })!;

    /// <summary>Returns the first value of the result, or null.</summary>
    public static object? Execute(string url, string sql)
    {
        var settings = PostgresUrl.Parse(new DatabaseOptions { Url = url });
        settings.Pooling = false;

        // On a busy machine, the first connection takes longer than the product's timeout.
        (settings.Timeout, settings.CommandTimeout) = (600, 600);
        using var connection = new NpgsqlConnection(settings.ConnectionString);
        connection.Open();
        using var command = new NpgsqlCommand(sql, connection);
        return command.ExecuteScalar();
    }

    /// <summary>Creates a database that an ordinary user owns, and returns its URL with that user's password.</summary>
    /// <param name="options">Of CREATE DATABASE.</param>
    public string CreateDatabase(string options = "")
    {
        var name = $"test{Interlocked.Increment(ref databases)}";
        Execute(SuperuserUrl("postgres"), $"CREATE DATABASE {name} OWNER {Owner} {options}");
        return $"postgresql://{Owner}:{Password}@127.0.0.1:{Port}/{name}";
    }

    /// <summary>The same with this version's schema, which is copied from a template.</summary>
    public string CreateMigrated() => CreateDatabase($"TEMPLATE {template.Value}");

    /// <param name="database">A name, or a URL.</param>
    public string SuperuserUrl(string database) => $"postgresql://{Superuser}@127.0.0.1:{Port}/{database.Split('/')[^1]}";

    /// <summary>Starts a standby from the files of this stopped server, and promotes it.</summary>
    public PostgresServer PromoteCopy() => new(this);

    /// <summary>Returns when the server accepts connections.</summary>
    public void Start()
    {
        var log = Path.Combine(folder, "server.log");
        var (code, output) = TryRun("pg_ctl", "start", "-D", folder, "-w", "-l", log);
        Assert.True(code == 0, code == 0 ? null : $"PostgreSQL did not start:\n{output}\n{File.ReadAllText(log)}");
    }

    /// <param name="crash">Stop without a checkpoint and without notice to the clients.</param>
    public void Stop(bool crash = false) => Run("pg_ctl", "stop", "-D", folder, "-w", "-m", crash ? "immediate" : "fast");

    public void Dispose()
    {
        guard.StandardInput.Close();
        guard.WaitForExit();
        guard.Dispose();
    }

    private static PostgresServer Require(Func<PostgresServer> server)
    {
        Assert.SkipUnless(HostSystem.IsLinux, "The test server is managed with Linux's tools.");
        Assert.SkipWhen(Programs is null, "PostgreSQL is not installed: there is no initdb in /usr/lib/postgresql or on the PATH.");
        return server();
    }

    private static string? FindPrograms()
    {
        const string Debian = "/usr/lib/postgresql";
        var versions = Directory.Exists(Debian) ? Directory.GetDirectories(Debian) : [];
        return versions.OrderDescending().Select(version => Path.Combine(version, "bin"))
            .Concat((Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator))
            .FirstOrDefault(programs => File.Exists(Path.Combine(programs, "initdb")));
    }

    // Below the ports that the system assigns and those of the nodes, so that it is still free at a restart.
    public static int FreePort()
    {
        for (var attempt = 0; ; attempt++)
        {
            // A stopped server keeps its port, so none is given twice.
            using var listener = new TcpListener(IPAddress.Loopback, 20_000 + (Interlocked.Increment(ref lastPort) % 4000));
            try
            {
                listener.Start();
                return ((IPEndPoint)listener.LocalEndpoint).Port;
            }
            catch (SocketException) when (attempt < 100)
            {
                // The port is taken.
            }
        }
    }

    // The port is chosen last, since another process could take it during initdb.
    private int StartOnFreePort()
    {
        var port = FreePort();
        File.AppendAllLines(Path.Combine(folder, "postgresql.conf"), [$"port = {port}"]);
        Start();
        return port;
    }

    private static void Run(string program, params string[] arguments)
    {
        var (code, output) = TryRun(program, arguments);
        Assert.True(code == 0, $"{program} {string.Join(' ', arguments)} failed:\n{output}");
    }

    private static (int Code, string Output) TryRun(string program, params string[] arguments)
    {
        using var process = Process.Start(AsServerUser(Path.Combine(Programs!, program), arguments))!;
        var output = process.StandardOutput.ReadToEnd() + process.StandardError.ReadToEnd();
        process.WaitForExit();
        return (process.ExitCode, output);
    }

    // PostgreSQL refuses to run as root.
    private static ProcessStartInfo AsServerUser(string program, params string[] arguments) => new(program, arguments)
    {
        UserName = Environment.IsPrivilegedProcess ? "nobody" : "",
        WorkingDirectory = "/",
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
    };
}
