using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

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

        Assert.Equal(isLost, With(source).LostOn(With(target), Server("redis 8.8.0"), Server("redis 8.8.0")).Any());
    }

    [Theory]
    [InlineData("redis 8.12.2", "AE", "redis 8.12.2", "g$lshzxetdaE", true)]
    [InlineData("redis 8.12.2", "bE", "redis 8.12.2", "AE", false)]
    [InlineData("redis 8.8.0", "AE", "redis 8.12.2", "g$lshzxetdaE", false)]
    [InlineData("redis 8.8.0", "hS", "redis 8.8.0", "", true)]
    [InlineData("valkey 9.2.2", "pE", "valkey 9.2.2", "AE", false)]
    [InlineData("valkey 9.1.0", "AE", "valkey 9.2.2", "g$lshzxetdE", false)]
    [InlineData("valkey 9.2.2", "AnE", "valkey 9.2.2", "AE", true)]
    [InlineData("valkey 9.2.2", "AnE", "valkey 9.1.0", "AE", false)]
    [InlineData("valkey 9.1.0", "nE", "valkey 9.1.0", "AE", true)]
    public void The_flag_for_all_events_depends_on_the_version(string source, string own, string target, string other, bool isLost)
    {
        static ClientSettings With(string flags) => new(new Dictionary<string, string> { ["notify-keyspace-events"] = flags });

        Assert.Equal(isLost, With(own).LostOn(With(other), Server(source), Server(target)).Any());
    }

    [Theory]
    [InlineData("10.0.0.0/8", 0, 900)]
    [InlineData("10.0.0.0/8", 30, 930)]
    [InlineData("10.0.0.0/8", 300, 1000)]
    [InlineData("", 0, 1000)]
    public void Connections_that_are_reserved_and_unused_lower_the_limit(string subnets, int priorityClients, long limit)
    {
        var config = new Dictionary<string, string> { ["maxclients-reserved"] = "100", ["priority-subnets"] = subnets };
        var info = new ServerInfo($"maxclients:1000\nconnected_clients:850\nconnected_priority_clients:{priorityClients}");

        Assert.Equal(new LimitUse(850, limit), ConnectionRoom.Of(info, new ClientSettings(config)));
    }

    private static ServerInfo Server(string version) => new(version.Replace(" ", "_version:", StringComparison.Ordinal));
}
