using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Unit.ControlPlane.Sharding.Members;

namespace ShardConsole.Unit.ControlPlane.Sharding.Scaling;

public sealed class OwnerScaleInTests
{
    [Theory]
    [InlineData(0.55, 0.55, 7, false, false)]
    [InlineData(0.55, 0.55, 7, true, true)]
    [InlineData(0.40, 0.42, 4, false, true)]
    [InlineData(0.32, 0.32, 3, false, false)]
    [InlineData(0.20, 0.75, 7, false, false)]
    [InlineData(0.20, 0.89, 7, true, false)]
    [InlineData(0.95, 0.99, 9, false, true)]
    public void Each_of_eight_primaries_needs_room_for_what_it_could_get(double used, double resident, int to, bool spreads, bool fits)
    {
        const long Limit = 1 << 30;
        var state = MemberWorld.Of([.. Enumerable.Repeat("", 8)], founders: 8, shards: 8, replicas: 1);
        var account = new ServerAccount("", new(default, default, default)) { Resident = new((long)(resident * Limit), Limit) };
        state = state with { Nodes = [.. state.Nodes.Select(n => n with { Use = new(0, (long)(used * Limit), 0, 0), Account = account })] };

        Assert.Equal(fits, OwnerScaleIn.WhyNot(state, to, spreads) is null);
    }
}
