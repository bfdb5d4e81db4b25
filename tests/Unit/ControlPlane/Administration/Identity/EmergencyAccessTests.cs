using System.Security.Claims;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.ControlPlane.Api;

namespace ShardConsole.Unit.ControlPlane.Administration.Identity;

public sealed class EmergencyAccessTests : IDisposable
{
    private const string Password = "a long password 1";
    private const string Off = "local-accounts-off";

    private readonly AccountWorld world = new();

    public void Dispose() => world.Dispose();

    [Fact]
    public async Task Without_local_accounts_only_an_administrator_whom_the_command_reset_gets_in_and_only_for_a_day()
    {
        var root = (await world.Users.AddAsync("root", Password, Roles.Administrator, default))!;
        var (oldSession, oldKey) = (await world.BeginSessionAsync(root), await world.NewKeyAsync("root"));
        var consoleLink = await world.Users.MakeResetAsync(root.Id, default);
        world.Options.LocalAccounts = false;
        world.Plans.Real.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal((Off, false, false), await AccessAsync(oldSession, oldKey));
        Assert.Equal(Off, (await world.Enrolment.ResetAsync(consoleLink!.Value.Code, Password, default)).Error);

        var link = await world.Users.MakeResetAsync(root.Id, default, fromCommand: true);
        Assert.Equal((Off, false, false), await AccessAsync(oldSession, oldKey));
        root = (await world.Enrolment.ResetAsync(link!.Value.Code, Password, default)).User!;
        Assert.Equal(("", false, false), await AccessAsync(oldSession, oldKey));
        Assert.Equal(Off, (await world.Enrolment.SignInAsync("another", Password, "127.0.0.1", default)).Error);

        world.Plans.Real.Advance(TimeSpan.FromHours(23));
        var (session, key) = (await world.BeginSessionAsync(root), await world.NewKeyAsync("root", "repair"));
        Assert.Equal(("", true, true), await AccessAsync(session, key));
        world.Plans.Real.Advance(TimeSpan.FromHours(1));
        Assert.Equal((Off, false, false), await AccessAsync(session, key));
    }

    [Fact]
    public async Task The_command_creates_a_local_administrator_if_there_is_none_and_lets_no_viewer_in()
    {
        Task<IReadOnlyList<User>> CandidatesAsync(string? name) =>
            EmergencyAccess.CandidatesAsync(world.Users, world.Plans.Audit, name, world.Options, default);
        await world.SignOnAsync("1001", "ann");
        var viewer = (await world.Users.AddAsync("admin", Password, Roles.Viewer, default))!;
        world.Options.LocalAccounts = false;

        Assert.Contains("Give a new name", (await Assert.ThrowsAsync<StartupException>(() => CandidatesAsync(null))).Message);
        Assert.Equal(["admin viewer", "root administrator"], (await CandidatesAsync("root")).Select(u => $"{u.Name} {u.Role}"));
        Assert.Equal(2, (await CandidatesAsync("mistyped")).Count);
        var link = await world.Users.MakeResetAsync(viewer.Id, default, fromCommand: true);
        Assert.Null(await world.Users.ResetAsync(link!.Value.Code, Password, default));
    }

    [Fact]
    public async Task REST_offers_no_way_to_a_local_account_while_those_are_off()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        var accounts = new ProviderAccounts(server.World.Database, new(), server.World.Audit, TimeProvider.System);
        var profile = new ProviderProfile(new(AccountWorld.Issuer, "1001"), PersonName.Of(AccountWorld.Issuer, "1001", "ann"), []);
        var key = await server.NewKeyAsync(Roles.Administrator, (await accounts.SignInAsync(profile, Roles.Administrator, default))!.Name);
        var root = $"/api/v1/users/{(await server.Of<UserStore>().AddAsync("root", Password, Roles.Administrator, default))!.Id}";
        var credentials = $$"""{"name":"root","password":"{{Password}}"}""";
        server.Security.LocalAccounts = false;

        Answer[] answers =
        [
            await server.SendAsync("POST", "/api/v1/session", null, credentials),
            await server.SendAsync("POST", "/api/v1/setup", null, credentials),
            await server.SendAsync("POST", "/api/v1/users", key, $$"""{"name":"bob","password":"{{Password}}","role":"operator"}"""),
            await server.SendAsync("PATCH", root, key, $$"""{"password":"{{Password}}"}"""),
            await server.SendAsync("POST", $"{root}/password-reset", key),
        ];

        Assert.Equal([403, 403, 409, 409, 409], answers.Select(answer => answer.Status));
        Assert.All(answers, answer => Assert.Equal(UserStore.LocalAccountsOff, answer.Detail));
    }

    private async Task<(string SignInError, bool Session, bool Key)> AccessAsync(ClaimsPrincipal session, string key) =>
    (
        (await world.Enrolment.SignInAsync("root", Password, "127.0.0.1", default)).Error,
        await world.Sessions.HoldsAsync(session, default),
        await world.Keys.FindAsync(key, default) is not null);
}
