using System.Globalization;
using System.Net.Sockets;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;
using ShardConsole.Shared.Startup;

namespace ShardConsole.EndToEnd;

[Trait("Tier", "Slow")]
public sealed class ShutdownTests : IAsyncDisposable
{
    private const string Listening = "Console at ";

    private readonly string folder = Directory.CreateTempSubdirectory("shardconsole-").FullName;

    public async ValueTask DisposeAsync() => await Teardown.DeleteAsync(folder);

    [Fact]
    public async Task Local_nodes_stop_even_if_a_stalled_request_uses_up_the_shutdown_timeout()
    {
        Assert.SkipUnless(HostSystem.IsLinux, "The test needs SIGTERM and /proc.");
        var key = "sck_" + new string('d', 64);
        using var program = new RunningProgram(
            folder, [Checkout.Dotnet, ConsoleProcess.Program, "--port", "0", "--base-port", "0", "--local-nodes", "1"],
            new Dictionary<string, string> { ["SHARDCONSOLE_Security__AdminKey"] = key, ["DOTNET_shutdownTimeoutSeconds"] = "1" });
        await program.UntilAsync(
            "the cluster serves", () => Task.FromResult(program.Output.Contains("Every shard has a leader", StringComparison.Ordinal)));
        var address = new Uri(program.Lines.First(line => line.StartsWith(Listening, StringComparison.Ordinal))[Listening.Length..]);
        var node = int.Parse(await File.ReadAllTextAsync(Path.Combine(folder, "data", "nodes", "n1.pid")), CultureInfo.InvariantCulture);
        using var client = new TcpClient(address.Host, address.Port);
        await using var writer = new StreamWriter(client.GetStream()) { AutoFlush = true };
        await writer.WriteAsync(
            $"POST /api/v1/events HTTP/1.1\r\nHost: {address.Authority}\r\nAuthorization: Bearer {key}\r\n"
            + "Content-Type: application/json\r\nContent-Length: 100\r\nExpect: 100-continue\r\n\r\n");
        Assert.Equal("HTTP/1.1 100 Continue", await new StreamReader(client.GetStream()).ReadLineAsync());

        Assert.Equal(0, await program.StopAsync());

        Assert.False(Directory.Exists($"/proc/{node}"), program.Output);
    }
}
