using System.Diagnostics;
using System.Text.RegularExpressions;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;
using ShardConsole.Shared.Startup;

namespace ShardConsole.EndToEnd;

[Trait("Tier", "Slow")]
public sealed class TerminalStartTests
{
    private const string CtrlC = "\u0003";

    [Fact]
    public async Task On_a_terminal_a_start_ends_with_a_summary_that_no_routine_entry_follows()
    {
        Assert.SkipUnless(HostSystem.IsLinux && RunningProgram.IsOnPath("script"), "The terminal comes from Linux's script command.");
        var folder = Directory.CreateTempSubdirectory("shardconsole-").FullName;
        var command = $"exec '{Checkout.Dotnet}' '{ConsoleProcess.Program}' --data '{folder}' --port 0 --base-port 0 --local-nodes 1";
        using var guard = new CancellationTokenSource(Eventually.Guard);

        // A shell's background jobs ignore SIGINT, and their children inherit that.
        using var terminal = Process.Start(new ProcessStartInfo("env", ["--default-signal", "script", "-qefc", command, "/dev/null"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { ["TERM"] = "dumb", ["SHELL"] = "/bin/sh" },
        })!;
        try
        {
            var screen = "";
            while (!screen.Contains("Ctrl+C", StringComparison.Ordinal))
            {
                screen += (await terminal.StandardOutput.ReadLineAsync(guard.Token) ?? throw new IOException(screen)) + "\n";
            }

            var summary = Regex.Match(screen, $"""
                Console at http://127.0.0.1:\d+
                First sign-in .*/welcome#code=\w+
                Redis clients: 127.0.0.1:(\d+), in cluster mode
                The nodes need some seconds to start\. Wait until .*
                Data folder: {Regex.Escape(folder)}
                Log: problems only.*
                Press Ctrl\+C to stop.
                """);
            Assert.True(summary.Success, screen);
            using var client = new ShardedClient([int.Parse(summary.Groups[1].Value, null)]);
            Assert.Equal("OK", (await client.RepeatAsync("SET", "greeting", "hello")).Text);

            await terminal.StandardInput.WriteAsync(CtrlC);
            screen += await terminal.StandardOutput.ReadToEndAsync(guard.Token);
            await terminal.WaitForExitAsync(guard.Token);

            Assert.Equal(0, terminal.ExitCode);
            Assert.DoesNotMatch(@"Z \S*info\S*: ", screen);
        }
        finally
        {
            terminal.Kill(entireProcessTree: true);
            Teardown.DeleteAfter(Task.CompletedTask, folder);
        }
    }
}
