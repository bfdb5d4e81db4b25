using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.Api;

namespace ShardConsole.Unit.ControlPlane.Cli.Operator;

public sealed class ApplyCommandTests(ApiServer server) : IClassFixture<ApiServer>
{
    private CommandRun Administrator => new(server) { Key = server.KeyOf(Roles.Administrator) };

    [Fact]
    public async Task A_dry_run_has_its_own_exit_code_until_the_file_is_applied()
    {
        var path = Write("settings: {comfortZone: 0.5}\nevents:\n  - {name: a, rule: daily 09:00, minutes: 5}");

        var before = await Administrator.RunAsync("apply", "-f", path, "--dry-run");
        var applied = await Administrator.RunAsync("apply", "-f", path);
        var after = await Administrator.RunAsync(
            "apply", "-f", Write((await Administrator.RunAsync("apply", "--export")).Output), "--dry-run");

        Assert.Equal((ExitCodes.Differs, "~ settings.comfortZone: 0.7 → 0.5"), (before.ExitCode, before.Lines[0]));
        Assert.Equal((0, "Applied 2 changes."), (applied.ExitCode, applied.Lines[^1]));
        Assert.Equal((0, "No changes.\n"), (after.ExitCode, after.Output));
    }

    [Fact]
    public async Task An_error_names_the_file_and_an_operator_is_denied()
    {
        var path = Write("settings:\n  quantil: 0.8");

        var refused = await Administrator.RunAsync("apply", "-f", path);

        Assert.Equal(ExitCodes.Usage, refused.ExitCode);
        Assert.Contains($"{path} was not applied. file: line 2: settings.quantil: unknown key", refused.Error);
        Assert.Equal(ExitCodes.Denied, (await new CommandRun(server).RunAsync("apply", "--export")).ExitCode);
        Assert.Equal(ExitCodes.Usage, (await Administrator.RunAsync("apply", "--export", "--prune")).ExitCode);
    }

    [Fact]
    public async Task A_server_entry_without_effect_fails_a_dry_run()
    {
        var run = await Administrator.RunAsync("apply", "-f", Write("servers: [{name: n1, cpuMillicores: 100}]"), "--dry-run");

        Assert.Equal(ExitCodes.Usage, run.ExitCode);
        Assert.Contains("\"n1\" has no effect on ShardConsole's own nodes.", run.Error);
    }

    private string Write(string text)
    {
        var path = Path.Combine(server.World.Database.Folder.Path, Path.GetRandomFileName());
        File.WriteAllText(path, text);
        return path;
    }
}
