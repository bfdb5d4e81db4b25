using System.Text.Json;
using System.Text.RegularExpressions;

namespace ShardConsole.EndToEnd.Install;

/// <summary>One process as a file of deploy/ starts it.</summary>
/// <param name="Host">The name or address at which the other processes reach it.</param>
/// <param name="Arguments">Arguments of shardconsole, with variables expanded.</param>
/// <param name="Environment">The variables that it reads as options.</param>
internal sealed record Service(string Host, string[] Arguments, Dictionary<string, string> Environment)
{
    public bool IsNode => Arguments[0] == "node";
}

/// <summary>The processes of a deployment, and the paths that its platform provides to each.</summary>
internal sealed record Deployment(IReadOnlyList<Service> Services, string Volume, string KeyFile)
{
    /// <summary>The certificate, its key and its CA.</summary>
    public IReadOnlyList<string> TlsFiles { get; init; } = [];
}

/// <summary>Reads the command lines in deploy/ and expands their variables as each platform does.</summary>
internal static class DeployFiles
{
    public static Deployment Image()
    {
        var text = Checkout.Read("deploy/Dockerfile");
        string[] Words(string instruction) => JsonSerializer.Deserialize<string[]>(One(text, $"^{instruction} (.*)"))!;
        Assert.Equal(["shardconsole"], Words("ENTRYPOINT"));
        return new Deployment([new Service("container", Words("CMD"), [])], One(text, "^VOLUME (.*)"), KeyFile: "");
    }

    public static Deployment Compose()
    {
        var text = Checkout.Read("deploy/compose.yaml");
        var services = Regex.Matches(text, @"^  ([\w-]+):\n    <<: .*\n((?:    .*\n)+)", RegexOptions.Multiline)
            .Select(match => new Service(match.Groups[1].Value, Items(match.Groups[2].Value, "command"), []));
        var volume = One(text, """volumes: \["[\w-]+:(.*)"]""");
        var secrets = One(text, @"secrets: \[(.*)]").Split(", ").Select(name => $"/run/secrets/{name}").ToArray();
        return new Deployment([.. services], volume, secrets[0]) { TlsFiles = secrets[1..] };
    }

    public static Deployment Kubernetes()
    {
        var (nodes, controlPlane) = (Checkout.Read("deploy/kubernetes/nodes.yaml"), Checkout.Read("deploy/kubernetes/control-plane.yaml"));
        var (set, headless) = (NameOf(nodes, "StatefulSet"), NameOf(nodes, "Service"));
        Assert.Equal(headless, One(nodes, "serviceName: (.*)"));
        var pods = Enumerable.Range(0, JsonSerializer.Deserialize<int>(One(nodes, "replicas: (.*)")))
            .Select(i => Pod(nodes, $"{set}-{i}", $"{set}-{i}.{headless}.test.svc"));
        string Mount(string name) => One(nodes + controlPlane, $@"- name: {name}\s+mountPath: (.*)");
        return new Deployment(
            [.. pods, Pod(controlPlane, "control-plane-0", NameOf(controlPlane, "Service"))],
            Mount("data"),
            $"{Mount("cluster-key")}/cluster.key")
        {
            TlsFiles = [.. DeployCertificate.Files.Select(file => $"{Mount("tls")}/{file}")],
        };
    }

    public static Deployment Systemd()
    {
        // The operator edits one line on each machine: its address.
        var nodes = Unit("node", "").Environment["SHARDCONSOLE_SEED"].Split(',').Select((seed, i) =>
        {
            var node = Unit("node", $"machine-{i}") with { Host = seed.Split(':')[0] };
            node.Environment["SHARDCONSOLE_BIND"] = node.Host;
            return node;
        });
        var controlPlane = Unit("control-plane", "machine-9");
        var credentials = All(Checkout.Read("deploy/systemd/shardconsole-node.service"), "^LoadCredential=(.*):")
            .Select(name => $"/credentials/{name}").ToArray();
        return new Deployment(
            [.. nodes, controlPlane with { Host = controlPlane.Environment["SHARDCONSOLE_ControlPlane__Bind"] }],
            "/state",
            credentials[0])
        {
            TlsFiles = credentials[1..],
        };
    }

    /// <summary>The value that all matches of a pattern agree on.</summary>
    public static string One(string text, string pattern) => Assert.Single(All(text, pattern).Distinct());

    public static IEnumerable<string> All(string text, string pattern) =>
        Regex.Matches(text, pattern, RegexOptions.Multiline).Select(match => match.Groups[1].Value);

    private static Service Pod(string manifest, string name, string host)
    {
        var fields = new Dictionary<string, string>
        {
            ["metadata.name"] = name,
            ["metadata.namespace"] = "test",
            ["requests.cpu"] = "1000",
        };
        string Expand(Match variable) => fields[One(manifest, $@"- name: {variable.Groups[1]}\s+valueFrom:\s+\w+:\s+\w+: (.*)")];
        return new Service(host, [.. Items(manifest, "args").Select(argument => Regex.Replace(argument, @"\$\((\w+)\)", Expand))], []);
    }

    private static Service Unit(string name, string machine)
    {
        var unit = Checkout.Read($"deploy/systemd/shardconsole-{name}.service").Replace("\\\n  ", "")
            .Replace("%H", machine).Replace("${STATE_DIRECTORY}", "/state").Replace("${CREDENTIALS_DIRECTORY}", "/credentials");
        var file = Checkout.Read($"deploy/systemd/{One(unit, "^EnvironmentFile=/etc/shardconsole/(.*)")}");
        var environment = All(unit, "^Environment=(.*)").Concat(All(file, @"^(\w+=.*)"))
            .Select(line => line.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]);
        return new Service("", One(unit, "^ExecStart=/opt/shardconsole/shardconsole (.*)").Split(' '), environment);
    }

    private static string NameOf(string manifest, string kind) => One(manifest, $@"^kind: {kind}\nmetadata:\n  name: (.*)");

    private static string[] Items(string yaml, string key) => [.. All(One(yaml, $@"^ +{key}:\n((?: +- .*\n)+)"), "^ +- (.*)")];
}
