using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Administration.Identity;

public sealed class KeyOwnershipTests : IDisposable
{
    private readonly AccountWorld world = new();

    public void Dispose() => world.Dispose();

    [Fact]
    public async Task A_key_without_an_owner_is_refused_and_a_later_user_of_that_name_does_not_inherit_it()
    {
        var secret = await world.NewKeyAsync("ann");
        Assert.Null(await world.Keys.FindAsync(secret, default));

        world.Plans.Real.Advance(TimeSpan.FromSeconds(1));
        await AddAsync("ann");

        Assert.Null(await world.Keys.FindAsync(secret, default));
    }

    [Fact]
    public async Task A_start_revokes_the_orphaned_keys_and_keeps_the_first_key_that_is_older_than_its_owner()
    {
        await world.NewKeyAsync("gone", "ownerless");
        await world.NewKeyAsync("ann", "inherited");
        var first = await world.NewKeyAsync("ann", KeyOwnership.FirstKeyName);
        world.Plans.Real.Advance(TimeSpan.FromSeconds(1));
        await AddAsync("ann");
        await world.NewKeyAsync("ann", "own");

        await new OrphanedKeys(world.Keys, world.Users, world.Plans.Audit, NullLogger<OrphanedKeys>.Instance).RevokeAsync(default);

        Assert.Equal(["own", "bootstrap"], (await world.Keys.ListAsync(default)).Select(key => key.Name));
        Assert.NotNull(await world.Keys.FindAsync(first, default));
        Assert.Equal(
            ["its owner gone was removed", "its owner ann was removed"],
            (await world.Plans.Audit.ListAsync(0, 10, default)).Select(entry => entry.Detail));
    }

    [Fact]
    public async Task The_keys_of_a_person_who_no_longer_signs_on_are_suspended_until_the_next_sign_on()
    {
        var ann = await world.SignOnAsync("1001", "ann");
        await AddAsync("local");
        var (_, provided) = await world.Keys.CreateAsync("ci", Roles.Viewer, ann.Name, TimeSpan.FromDays(365), default);
        var (_, local) = await world.Keys.CreateAsync("ci", Roles.Viewer, "local", TimeSpan.FromDays(365), default);

        world.Plans.Real.Advance(TimeSpan.FromDays(29));
        Assert.NotNull(await world.Keys.FindAsync(provided, default));

        world.Plans.Real.Advance(TimeSpan.FromDays(1));
        Assert.Null(await world.Keys.FindAsync(provided, default));
        Assert.NotNull(await world.Keys.FindAsync(local, default));

        await world.SignOnAsync("1001", "ann");
        Assert.NotNull(await world.Keys.FindAsync(provided, default));
    }

    private Task<User?> AddAsync(string name) => world.Users.AddAsync(name, "a long password 1", Roles.Administrator, default);
}
