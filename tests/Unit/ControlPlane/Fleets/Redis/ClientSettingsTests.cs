using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class ClientSettingsTests
{
    private const string Buffers = "normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60";

    [Theory]
    [InlineData("notify-keyspace-events", "xE", "", true)]
    [InlineData("notify-keyspace-events", "xE", "AKE", false)]
    [InlineData("notify-keyspace-events", "x", "", false)]
    [InlineData("timeout", "0", "300", true)]
    [InlineData("timeout", "300", "0", false)]
    [InlineData("proto-max-bulk-len", "536870912", "1048576", true)]
    [InlineData("client-output-buffer-limit", Buffers, "normal 1000 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60", true)]
    [InlineData("client-output-buffer-limit", Buffers, "normal 0 0 0 slave 1 1 60 pubsub 0 0 0", false)]
    [InlineData("cluster-require-full-coverage", "no", "yes", true)]
    [InlineData("cluster-require-full-coverage", "yes", "no", false)]
    [InlineData("appendfsync", "always", "everysec", true)]
    [InlineData("appendfsync", "everysec", "always", false)]
    [InlineData("min-replicas-to-write", "1", "0", true)]
    [InlineData("min-replicas-to-write", "0", "1", false)]
    [InlineData("hz", "10", "100", false)]
    public void A_target_may_differ_only_in_the_clients_favour(string name, string source, string target, bool isLost)
    {
        ClientSettings With(string value) => new(new Dictionary<string, string> { [name] = value, ["appendonly"] = "yes" });

        Assert.Equal(isLost, With(source).LostOn(With(target)).Any());
    }
}
