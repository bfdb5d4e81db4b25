using System.Security.Cryptography;
using System.Text.RegularExpressions;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Install;

/// <summary>
/// Runs a deployment's command lines on this machine. Hosts become loopback, default ports become free ones, and the volume and the
/// key become temporary files. An address or a path that the deployment does not provide fails the test.
/// </summary>
internal sealed class LoopbackDeployment : IDisposable
{
    /// <summary>The client password, which every platform leaves to the operator.</summary>
    public const string Password = "a client password";

    private static readonly Dictionary<int, string> NodePorts = new()
    {
        [7001] = "SHARDCONSOLE_CLIENT_PORT",
        [7101] = "SHARDCONSOLE_PEER_PORT",
        [7201] = "SHARDCONSOLE_GOSSIP_PORT",
        [7301] = "SHARDCONSOLE_ADMIN_PORT",
    };

    private static readonly Dictionary<int, string> ConsolePorts = new() { [5080] = "SHARDCONSOLE_ControlPlane__Port" };

    private readonly Deployment deployment;
    private readonly string folder;
    private readonly DeployCertificate? certificate;
    private readonly Dictionary<string, int> ports;
    private readonly Dictionary<string, RunningProgram> running = [];

    public LoopbackDeployment(Deployment deployment, string folder, DeployCertificate? certificate = null)
    {
        (this.deployment, this.folder, this.certificate) = (deployment, folder, certificate);
        ports = deployment.Services.SelectMany(service => PortsOf(service).Keys.Select(port => $"{service.Host}:{port}"))
            .ToDictionary(address => address, _ => FreePorts.Take(1)[0]);
        File.WriteAllText(Path.Combine(folder, "key"), RandomNumberGenerator.GetHexString(64) + "\n");
    }

    /// <summary>The free port that stands for a service's default port.</summary>
    public int Port(Service service, int port) => ports[$"{service.Host}:{port}"];

    public RunningProgram Start(string command, Service service)
    {
        running.GetValueOrDefault(service.Host)?.Dispose();
        return running[service.Host] = Installation.Start(folder, [command, .. ArgumentsOf(service, folder)], EnvironmentOf(service));
    }

    /// <summary>Runs the command line on the checkout's build, whose processes are reused. That saves most of a start's CPU time.</summary>
    public Task<ConsoleProcess> StartControlPlaneAsync(Service service) =>
        ConsoleProcess.StartAsync(EnvironmentOf(service), volumes => ArgumentsOf(service, volumes));

    public void Dispose()
    {
        foreach (var program in running.Values)
        {
            program.Dispose();
        }
    }

    private static Dictionary<int, string> PortsOf(Service service) => service.IsNode ? NodePorts : ConsolePorts;

    // A name stays a name, so that it has to be resolved as in the real deployment.
    private static string Loopback(string host) => char.IsDigit(host[0]) ? "127.0.0.1" : "localhost";

    private List<string> ArgumentsOf(Service service, string volumes) =>
    [
        .. service.Arguments.Select(argument =>
            argument.Split('=', 2) is [var flag, var value] ? $"{flag}={Translate(service, flag, value, volumes)}" : argument),
    ];

    private Dictionary<string, string> EnvironmentOf(Service service)
    {
        var environment = service.Environment.ToDictionary(pair => pair.Key, pair => Translate(service, pair.Key, pair.Value, folder));
        foreach (var (port, variable) in PortsOf(service))
        {
            environment[variable] = $"{Port(service, port)}";
        }

        environment["SHARDCONSOLE_PASSWORD"] = Password;
        environment["SHARDCONSOLE_LocalCluster__BasePort"] = "0";
        return environment;
    }

    private string Translate(Service service, string option, string value, string volumes)
    {
        if (Regex.IsMatch(option, "(bind|announce)$", RegexOptions.IgnoreCase))
        {
            Assert.Contains(value, new[] { "0.0.0.0", service.Host });
            return Loopback(value);
        }

        if (value == deployment.KeyFile)
        {
            return Path.Combine(folder, "key");
        }

        if (deployment.TlsFiles.Contains(value))
        {
            return certificate!.PathOf(Path.GetFileName(value));
        }

        if (value.StartsWith('/'))
        {
            Assert.StartsWith(deployment.Volume + "/", value + "/");
            return Path.Combine(volumes, service.Host) + value;
        }

        return Regex.Replace(value, @"([\w.-]+):\d+", address => $"{Loopback(address.Value)}:{Assert.Contains(address.Value, ports)}");
    }
}
