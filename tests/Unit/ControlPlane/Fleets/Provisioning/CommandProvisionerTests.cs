using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Provisioning;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.ControlPlane.Fleets.Provisioning;

public sealed class CommandProvisionerTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-unit-");

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public async Task The_command_gets_the_request_and_the_zones_but_no_secret()
    {
        Environment.SetEnvironmentVariable("SHARDCONSOLE_TEST_PROVISIONER_SECRET", "secret");

        var delivery = await StartAsync(
            """echo "$1-$2-${SHARDCONSOLE_ZONES/,/-}$SHARDCONSOLE_TEST_PROVISIONER_SECRET:$3"; echo; echo '[::1]:7'""");

        Environment.SetEnvironmentVariable("SHARDCONSOLE_TEST_PROVISIONER_SECRET", null);
        Assert.Equal(["start-abc-a-b:2", "[::1]:7"], delivery.Names);
        Assert.Null(delivery.Problem);
    }

    [Theory]
    [InlineData("host")]
    [InlineData("host:0")]
    [InlineData("host:70000")]
    [InlineData("--force:1")]
    [InlineData("a b:1")]
    [InlineData("::1:7")]
    public async Task A_line_that_is_no_address_is_quoted_and_the_others_are_kept(string line)
    {
        var delivery = await StartAsync($"printf '%s\\n' db:1 '{line}'");

        Assert.Equal(["db:1"], delivery.Names);
        Assert.Contains($"printed \"{line}\", which is not HOST:PORT", delivery.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_flood_of_output_is_cut() =>
        Assert.InRange((await StartAsync("head -c 20000000 /dev/zero")).Problem!.Length, 200, 500);

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_server_that_keeps_the_pipes_open_does_not_hold_the_call() =>
        Assert.Equal(["db:1"], (await StartAsync("""(while [ -e "$0" ]; do sleep 0.1; done) & echo db:1""")).Names);

    [Fact]
    public async Task A_failed_stop_names_the_last_line_of_its_errors()
    {
        var provisioner = Create("echo first >&2; echo \"cannot $*\" >&2; exit 4");

        var failure = await Assert.ThrowsAsync<ProvisionException>(() =>
            provisioner.StopAsync(["a:1", "b:2"], TestContext.Current.CancellationToken));

        Assert.EndsWith("stop exited with code 4: cannot stop a:1 b:2.", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_command_line_is_refused_at_the_start() => Assert.Contains(
        "without arguments",
        Assert.Throws<StartupException>(() => new CommandProvisioner(new() { Command = "/bin/sh -c x" }, TimeProvider.System)).Message,
        StringComparison.Ordinal);

    private Task<Delivery> StartAsync(string script) =>
        Create(script).StartAsync(new ServerRequest("abc", 2, ["a", "b"], ""), TestContext.Current.CancellationToken);

    // Another process writes the file. If this one did, a parallel test's fork could hold it open, and running it would fail.
    private CommandProvisioner Create(string script)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The command is a bash script.");
        var path = Path.Combine(folder.FullName, "provision");
        using var writer = System.Diagnostics.Process.Start(
            "/bin/sh", ["-c", """printf '#!/bin/bash\nPATH=/usr/bin:/bin\n%s\n' "$1" > "$0" && /bin/chmod +x "$0" """, path, script]);
        writer.WaitForExit();
        return new CommandProvisioner(new ScalingOptions { Command = path }, TimeProvider.System);
    }
}
