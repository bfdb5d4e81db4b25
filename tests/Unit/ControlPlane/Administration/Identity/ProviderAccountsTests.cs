using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Administration.Identity;

public sealed class ProviderAccountsTests : IDisposable
{
    private readonly AccountWorld world = new();

    public void Dispose() => world.Dispose();

    [Fact]
    public async Task Neither_a_rename_nor_a_key_nor_a_new_account_makes_a_second_person_but_a_namesake_is_one()
    {
        await world.Plans.SetAsync(v => v with { FourEyes = FourEyes.Always });
        var plan = await world.Plans.ProposeAsync(PlanWorld.Of("one", 2));
        async Task<string?> ApproveAsync(Actor by) => (await world.Plans.Desk.ApproveAsync(plan.Id, null, null, by, "", default)).Code;
        var ann = await world.SignOnAsync("1001", "ann");
        var namesake = await world.SignOnAsync("1002", "ann");
        var secret = await world.NewKeyAsync(ann.Name);
        Assert.Null(await ApproveAsync(ann.Name));

        Assert.Equal("second-person", await ApproveAsync((await world.SignOnAsync("1001", "bob")).Name));
        var key = (await world.Keys.FindAsync(secret, default))!;
        Assert.Equal("second-person", await ApproveAsync(new Actor(Actor.OfKey(key.Person, key.Name), key.Person)));
        Assert.NotNull((await world.Users.RemoveAsync(ann.Id, default)).User);
        Assert.Equal("second-person", await ApproveAsync((await world.SignOnAsync("1001", "cat")).Name));

        Assert.Null(await ApproveAsync(namesake.Name));
        Assert.Equal(PlanState.Approved, (await world.Plans.FindAsync(plan.Plan)).State);
    }

    [Fact]
    public async Task Who_relaxes_two_person_approval_stays_bound_after_a_rename_even_as_the_only_known_user()
    {
        async Task RelaxAsync(string by) => Assert.True((await world.Plans.Settings.ChangeAsync(
            now => (now.Values with { FourEyes = FourEyes.Off, LoosenedFourEyes = null }, null), by, "", null, default)).Done);
        await world.Plans.SetAsync(v => v with { FourEyes = FourEyes.Always });
        var plan = await world.Plans.ProposeAsync(PlanWorld.Of("one", 2));
        await RelaxAsync((await world.SignOnAsync("1001", "ann")).Name);

        var renamed = await world.SignOnAsync("1001", "bob");
        await RelaxAsync(renamed.Name);
        await world.Plans.Desk.ApproveAsync(plan.Id, null, null, renamed.Name, "", default);

        Assert.Equal(PlanState.Proposed, (await world.Plans.FindAsync(plan.Plan)).State);
        await RelaxAsync((await world.SignOnAsync("1002", "ann")).Name);
        Assert.Null(world.Plans.Settings.Now.Values.LoosenedFourEyes);
    }

    [Fact]
    public async Task Sessions_and_keys_follow_the_role_of_the_latest_sign_in()
    {
        var ann = await world.SignOnAsync("1001", "ann");
        var (session, key) = (await world.BeginSessionAsync(ann), await world.NewKeyAsync(ann.Name));
        async Task<(bool, string?)> AccessAsync() =>
            (await world.Sessions.HoldsAsync(session, default), (await world.Keys.FindAsync(key, default))?.Role);

        await world.SignOnAsync("1001", "ann");
        Assert.Equal((true, Roles.Administrator), await AccessAsync());

        var viewer = await world.SignOnAsync("1001", "ann", Roles.Viewer);
        Assert.Equal((false, Roles.Viewer), await AccessAsync());

        session = await world.BeginSessionAsync(viewer);
        Assert.Null(await world.TrySignOnAsync("1001", "ann", null));
        Assert.Equal((false, null), await AccessAsync());

        await world.SignOnAsync("1001", "ann", Roles.Operator);
        Assert.Equal((false, Roles.Operator), await AccessAsync());
    }

    [Fact]
    public async Task A_stranger_gets_no_account_and_a_disabled_user_stays_out_under_any_name()
    {
        await world.Users.ChangeAsync((await world.SignOnAsync("1001", "ann", Roles.Viewer)).Id, null, null, default, disabled: true);

        Assert.Null(await world.TrySignOnAsync("1001", "bob", Roles.Administrator));
        Assert.Null(await world.TrySignOnAsync("1003", "eve", null));

        Assert.Equal("1001", Assert.Single(await world.Users.ListAsync(default)).Provider?.Subject);
        Assert.Equal(
            ["no group with a role; issuer https://login.test, subject 1003", "disabled; issuer https://login.test, subject 1001"],
            (await world.Plans.Audit.ListAsync(0, 10, default)).Where(a => a.Action == "sign-in-failed").Select(a => a.Detail));
    }

    [Fact]
    public async Task A_session_ends_at_its_maximum_age_however_active_it_is()
    {
        var session = await world.BeginSessionAsync(await world.SignOnAsync("1001", "ann"));
        world.Plans.Real.Advance(TimeSpan.FromHours(8) - TimeSpan.FromSeconds(1));
        Assert.True(await world.Sessions.HoldsAsync(session, default));

        world.Plans.Real.Advance(TimeSpan.FromSeconds(1));

        Assert.False(await world.Sessions.HoldsAsync(session, default));
        Assert.Empty(await world.Sessions.ListAsync(default));
    }

    [Fact]
    public async Task A_provider_s_user_gets_no_password_no_other_role_and_no_local_double()
    {
        var ann = await world.SignOnAsync("1001", "ann", Roles.Viewer);

        Assert.Contains("uses single sign-on", (await world.Users.ChangeAsync(ann.Id, Roles.Operator, null, default)).Refusal);
        Assert.Contains("uses single sign-on", (await world.Users.ChangeAsync(ann.Id, null, "a long password", default)).Refusal);
        Assert.Null(await world.Users.MakeResetAsync(ann.Id, default, fromCommand: true));
        Assert.Null(await world.Users.VerifyAsync(ann.Name, ann.Provider!.Credential, default));
        Assert.Equal(["name"], world.Users.Problems($" {ann.Name} ", "a long password").Keys);
    }

    [Fact]
    public async Task A_key_that_an_open_page_creates_under_a_former_name_is_refused()
    {
        var ann = await world.SignOnAsync("1001", "ann");
        await world.SignOnAsync("1001", "bob");

        Assert.Null(await world.Keys.FindAsync(await world.NewKeyAsync(ann.Name), default));
    }
}
