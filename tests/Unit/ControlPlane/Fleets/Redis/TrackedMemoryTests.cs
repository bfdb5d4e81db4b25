using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class TrackedMemoryTests
{
    private const string FiveKeys = """
        db0_distrib_strings_sizes:0=1,1K=2
        db0_distrib_hashes_items:1=2
        db0_distrib_hashes_sizes:32=2
        """;

    [Theory]
    [InlineData("db0:keys=5", true)]
    [InlineData("db0:keys=6\ndb0_distrib_streams_items:8=1", true)]
    [InlineData("db0:keys=6", false)]
    [InlineData("db0:keys=7", false)]
    [InlineData("db0:keys=5\nvalkey_version:9.1.0", false)]
    public void A_key_of_an_unknown_type_may_hold_untracked_memory(string info, bool isCovered) =>
        Assert.Equal(isCovered, TrackedMemory.CoversAllKeys(new ServerInfo($"{FiveKeys}\n{info}")));
}
