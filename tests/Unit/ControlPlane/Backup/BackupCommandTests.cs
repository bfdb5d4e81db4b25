using System.Net;
using ShardConsole.ControlPlane.Cli.Backups;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.ControlPlane.Backup;

public sealed class BackupCommandTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-backup-");
    private readonly StringWriter error = new();

    private string Target => Path.Combine(folder.FullName, "nightly");

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public async Task A_failed_backup_leaves_the_previous_file_and_nothing_else()
    {
        var good = await new FakeShards().BackupAsync(TimeProvider.System);
        var givenUp = await FakeShards.FileAsync(w => w.WriteFailureAsync("Shard s-02 \u001b[2J is down.", default));
        Assert.Equal(ExitCodes.Ok, await SaveAsync(good));

        Assert.Equal(ExitCodes.Failed, await SaveAsync(good[..^1]));
        Assert.Equal(ExitCodes.Failed, await SaveAsync(givenUp));

        Assert.Equal(good, await File.ReadAllBytesAsync(Assert.Single(folder.GetFiles()).FullName));
        Assert.Contains($"Shard s-02 \\x1b[2J is down. {Target} is unchanged.", error.ToString());
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(Target) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Fact]
    public async Task A_file_that_is_no_backup_is_not_replaced()
    {
        await File.WriteAllTextAsync(Target, "notes");

        Assert.Contains("is not a backup", (await Assert.ThrowsAsync<StartupException>(() => SaveAsync([]))).Message);
        Assert.Equal("notes", await File.ReadAllTextAsync(Target));
    }

    [Fact]
    public async Task A_truncated_backup_is_neither_restored_nor_exported()
    {
        await File.WriteAllBytesAsync(Target, (await new FakeShards().BackupAsync(TimeProvider.System))[..^1]);
        var (data, output) = (Path.Combine(folder.FullName, "data"), new MemoryStream());

        Assert.Equal(ExitCodes.Failed, await CommandLine.RunAsync(["restore", Target, "--data", data], error));
        Assert.Equal(ExitCodes.Failed, await ExportCommand.RunAsync(Target, output, error, default));

        Assert.Equal((false, 0), (Directory.Exists(data), output.Length));
        Assert.Matches(@"truncated after \d+ bytes\. Nothing was restored\.\s+.*Nothing was exported", error.ToString());
    }

    [Fact]
    public async Task A_backup_without_keys_says_so_when_it_is_saved_and_exported()
    {
        Assert.Equal(ExitCodes.Ok, await SaveAsync(await FakeShards.FileAsync(_ => Task.CompletedTask, hasKeys: false)));
        Assert.Equal(ExitCodes.Failed, await ExportCommand.RunAsync(Target, Stream.Null, error, default));

        Assert.Matches(@"No keys were saved.*\s+The backup has no keys", error.ToString());
    }

    [Theory]
    [InlineData("", "Choose what to restore")]
    [InlineData("--check --data x", "Choose what to restore")]
    [InlineData("--check", "cannot be read")]
    public async Task Restore_names_what_is_wrong_with_its_arguments(string flags, string message)
    {
        string[] arguments = ["restore", Target, .. flags.Split(' ', StringSplitOptions.RemoveEmptyEntries)];

        Assert.Equal(ExitCodes.Usage, await CommandLine.RunAsync(arguments, error));
        Assert.Contains(message, error.ToString());
    }

    private async Task<int> SaveAsync(byte[] response)
    {
        using var api = new ApiClient(new Uri("http://localhost/"), "key", new FixedResponse(response));
        return await BackupCommand.RunAsync(api, Target, error, default);
    }

    private sealed class FixedResponse(byte[] body) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK) { Content = new ByteArrayContent(body) });
    }
}
