using System.CommandLine;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Hosting;

public sealed class AccessWithoutBrowserTests : IDisposable
{
    private const string Password = "correct horse battery";
    private static readonly string Key = "sck_" + new string('a', 64);

    private readonly TestDatabase database = new();
    private readonly UserStore users;
    private readonly ApiKeyStore keys;
    private readonly AuditTrail audit;

    public AccessWithoutBrowserTests()
    {
        users = new UserStore(database, new SecurityOptions(), TimeProvider.System, QuickPasswords.Hasher, new());
        keys = new ApiKeyStore(database, TimeProvider.System);
        audit = new AuditTrail(database, TimeProvider.System);
    }

    public void Dispose()
    {
        audit.Dispose();
        database.Dispose();
    }

    [Fact]
    public async Task The_first_start_creates_an_administrator_and_a_key_from_files_as_Windows_saves_them()
    {
        await StartAsync(
            new() { AdminName = "ann", AdminPasswordFile = Write($"\uFEFF{Password}\r\n"), AdminKeyFile = Write($"{Key}\r\n") });

        Assert.Equal(Roles.Administrator, (await users.VerifyAsync("ann", Password, default))?.Role);
        Assert.Equal(("ann", Roles.Administrator), await keys.FindAsync(Key, default) is { } key ? (key.Person, key.Role) : default);
        var entries = await audit.ListAsync(0, 10, default);
        Assert.Equal(["administrator-created", "key-created"], entries.Select(entry => entry.Action));
        Assert.DoesNotContain(entries, entry => entry.Detail.Contains(Key, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_restart_neither_restores_a_revoked_key_nor_needs_the_files()
    {
        await StartAsync(new() { AdminKey = Key });
        await keys.RevokeAsync((await keys.FindAsync(Key, default))!.Id, default);

        await StartAsync(new() { AdminKey = Key, AdminPasswordFile = "deleted" });

        Assert.Null(await keys.FindAsync(Key, default));
        Assert.Equal("admin", Assert.Single(await users.ListAsync(default)).Name);
    }

    [Theory]
    [InlineData("short", "", "10 to 256 characters")]
    [InlineData(Password, "sck_guessable", "openssl rand -hex 32")]
    public async Task Invalid_options_stop_the_start_and_create_nothing(string password, string key, string message)
    {
        var error = await Assert.ThrowsAsync<StartupException>(() => StartAsync(new() { AdminPassword = password, AdminKey = key }));

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
        Assert.Equal((false, 0), (await users.AnyAsync(default), (await keys.ListAsync(default)).Count));
    }

    [Fact]
    public async Task Reset_password_prints_a_link_that_works_once()
    {
        await users.AddAsync("ann", Password, Roles.Administrator, default);
        await users.AddAsync("bob", Password, Roles.Viewer, default);

        var (exitCode, link, _) = await ResetAsync("--data", database.Folder.Path, "--url", "https://example.test/console");

        Assert.Equal((0, "https://example.test/console/reset#code"), (exitCode, link.Split('=')[0]));
        Assert.Equal("ann", (await users.ResetAsync(link.Split('=')[1], "another password", default))?.Name);
        Assert.Null(await users.ResetAsync(link.Split('=')[1], "a third password", default));
        Assert.Equal("password-reset-made", (await audit.ListAsync(0, 1, default))[0].Action);
    }

    [Fact]
    public async Task Reset_password_says_whom_or_which_folder_to_name()
    {
        var mistyped = Path.Combine(database.Folder.Path, "dta");
        await users.AddAsync("ann", Password, Roles.Administrator, default);
        await users.AddAsync("bob", Password, Roles.Administrator, default);

        Assert.Equal((2, "", "Name the user. The administrators are: ann, bob."), await ResetAsync("--data", database.Folder.Path));
        Assert.StartsWith(
            "There is no user \"eve\"", (await ResetAsync("eve", "--data", database.Folder.Path)).Error, StringComparison.Ordinal);
        Assert.StartsWith("There is no control-plane.db", (await ResetAsync("--data", mistyped)).Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(mistyped));
    }

    private static async Task<(int ExitCode, string Output, string Error)> ResetAsync(params string[] arguments)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var parsed = new RootCommand { AdminCommand.Create(output, error) }.Parse(["admin", "reset-password", .. arguments]);
        return (await CommandLine.InvokeAsync(parsed, error, default), output.ToString().Trim(), error.ToString().Trim());
    }

    private Task StartAsync(SecurityOptions options) =>
        new FirstAdministrator(options, users, keys, audit, NullLogger<FirstAdministrator>.Instance).MaybeCreateAsync(default);

    private string Write(string text)
    {
        var path = Path.Combine(database.Folder.Path, Path.GetRandomFileName());
        File.WriteAllText(path, text);
        return path;
    }
}
