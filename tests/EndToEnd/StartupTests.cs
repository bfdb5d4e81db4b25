using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd;

/// <summary>What a start says: where clients can go, or what is wrong, with exit code 2 and one line that names it.</summary>
[Trait("Tier", "Slow")]
public sealed partial class StartupTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("shardconsole-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task The_program_says_when_and_where_clients_can_write()
    {
        await using var console = await ConsoleProcess.StartAsync();
        var port = await Eventually.ValueAsync("the address for clients", () => Task.FromResult(ForClients().Match(console.Output) is { Success: true } m ? m.Groups[1].Value : null), () => console.Output);
        using var client = new ShardedClient([int.Parse(port, CultureInfo.InvariantCulture)]);
        Assert.Equal("+OK", (await client.RepeatAsync("SET", "first", "value")).ToString());
    }

    [Fact]
    public async Task A_wrong_option_is_named()
    {
        var line = await FailAsync(["--clientport"]);
        Assert.Contains("--clientport", line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_misspelt_variable_stops_both_programs()
    {
        const string Misspelt = "SHARDCONSOLE_PASWORD";

        var ofNode = await FailAsync(NodeProcess.Flags("n1", FreePorts.Take(4), folder), variable: Misspelt);
        var ofControlPlane = await FailAsync(["--data", folder, "--port", "0", "--base-port", "0"], ConsoleProcess.Program, Misspelt);

        Assert.All([ofNode, ofControlPlane], line => Assert.Contains("Did you mean SHARDCONSOLE_PASSWORD?", line));
    }

    // No machine has an address of the documentation range, so nothing listens there even if the check fails.
    [Fact]
    public async Task An_unsafe_start_is_refused_by_both_programs()
    {
        Assert.Contains("--insecure no-password", await FailAsync(["--data", folder, "--bind", "192.0.2.1", "--insecure", "clear-text"]));
        Assert.Contains("--insecure clear-text", await FailAsync(["--data", folder, "--bind", "192.0.2.1"], ConsoleProcess.Program));
    }

    [Fact]
    public async Task The_password_variable_protects_the_client_port()
    {
        await using var console = await ConsoleProcess.StartAsync(
            new Dictionary<string, string> { ["SHARDCONSOLE_PASSWORD"] = "secret" }, "--local-nodes", "1", "--insecure", "clear-text");
        var port = await Eventually.ValueAsync(
            "the address for clients",
            () => Task.FromResult(ForClients().Matches(console.Output).FirstOrDefault()?.Groups[1].Value),
            () => console.Output);
        using var client = await RespConnection.OpenAsync(int.Parse(port, CultureInfo.InvariantCulture));

        Assert.StartsWith("-NOAUTH", (await client.ExecuteAsync("GET", "a")).ToString());
        Assert.Equal("+OK", (await client.ExecuteAsync("AUTH", "secret")).ToString());
    }

    [Fact]
    public async Task A_value_outside_its_range_is_named()
    {
        var line = await FailAsync([.. NodeProcess.Flags("n1", FreePorts.Take(4), Path.Combine(folder, "n1")), "--segments", "100"]);
        Assert.Contains("--segments 100", line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_port_that_is_taken_is_named()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var ports = FreePorts.Take(4);
        ports[3] = ((IPEndPoint)taken.LocalEndpoint).Port;
        var line = await FailAsync(NodeProcess.Flags("n1", ports, Path.Combine(folder, "n1")));
        Assert.Contains($"--admin-port {ports[3]}", line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_taken_port_of_a_local_node_is_named_before_the_console_starts_and_is_not_kept()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var port = ((IPEndPoint)taken.LocalEndpoint).Port;
        var line = await FailAsync(["--data", folder, "--port", "0", "--base-port", $"{port - 1}"], ConsoleProcess.Program);
        Assert.Contains($"Local node n1 cannot listen on 127.0.0.1:{port}", line, StringComparison.Ordinal);
        Assert.Contains("choose other ports with --base-port", line, StringComparison.Ordinal);
        Assert.False(File.Exists(Path.Combine(folder, "local-cluster.json")));
    }

    [Fact]
    public async Task A_game_day_in_the_folder_of_a_real_cluster_is_refused_in_one_line()
    {
        await File.WriteAllTextAsync(Path.Combine(folder, "control-plane.json"), """{ "format": 1, "clusterId": "01285f57c1c514eb", "segmentCount": 1024 }""", TestContext.Current.CancellationToken);
        var line = await FailAsync(["--data", folder, "--port", "0", "--fleet", "simulated"], ConsoleProcess.Program);
        Assert.Contains("holds the history of a real cluster", line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nodes_that_are_all_told_to_found_make_one_cluster()
    {
        await using var cluster = await TestCluster.StartAsync(3, more: ["--found", "3"]);
        var states = await Task.WhenAll(cluster.Nodes.Select(cluster.Admin.ClusterAsync));

        Assert.Single(states.Select(s => s.ClusterId).Distinct());
        Assert.All(states, s => Assert.Equal(3, s.Members.Length));
    }

    [Fact]
    public async Task A_data_folder_in_use_is_named()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var line = await FailAsync(NodeProcess.Flags("n1", FreePorts.Take(4), cluster.Nodes[0].Folder));
        Assert.Contains(cluster.Nodes[0].Folder, line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_data_folder_that_another_version_wrote_is_named()
    {
        var data = Path.Combine(folder, "n1");
        Directory.CreateDirectory(data);
        await File.WriteAllTextAsync(Path.Combine(data, "node.db"), new string('x', 8192));
        var line = await FailAsync(NodeProcess.Flags("n1", FreePorts.Take(4), data));
        Assert.Contains(data, line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_data_folder_of_another_cluster_is_named()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        await cluster.Nodes[0].TerminateAsync();
        var foreignKey = Path.Combine(folder, "other.key");
        await File.WriteAllTextAsync(foreignKey, "the key of another cluster");
        var data = cluster.Nodes[0].Folder;
        var line = await FailAsync([.. NodeProcess.Flags("n1", FreePorts.Take(4), data), "--cluster-key-file", foreignKey]);
        Assert.Contains($"--data {data} belongs to another cluster", line, StringComparison.Ordinal);

        // Nothing has happened to it: with its own key it is what it was.
        cluster.Nodes[0].Start();
        await cluster.WaitUntilServingAsync();
    }

    private static async Task<string> FailAsync(IEnumerable<string> arguments, string? program = null, string? variable = null)
    {
        var command = program is null ? NodeProcess.Command : [Install.Checkout.Dotnet, program];
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardError = true,
            RedirectStandardOutput = true,
        };
        foreach (var argument in arguments)
        {
            start.ArgumentList.Add(argument);
        }

        if (variable is not null)
        {
            start.Environment[variable] = "secret";
        }

        using var process = Process.Start(start)!;
        using var guard = new CancellationTokenSource(Eventually.Guard);
        var output = process.StandardOutput.ReadToEndAsync(guard.Token);
        try
        {
            var error = (await process.StandardError.ReadToEndAsync(guard.Token)).Trim();
            await process.WaitForExitAsync(guard.Token);
            Assert.True(process.ExitCode == 2, $"Exit code {process.ExitCode}: {error}\n{await output}");
            Assert.DoesNotContain('\n', error);
            Assert.DoesNotContain("Console at", await output, StringComparison.Ordinal);
            return error;
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill();
            }
        }
    }

    [GeneratedRegex(@"clients can read and write, for example at 127\.0\.0\.1:(\d+)")]
    private static partial Regex ForClients();
}
