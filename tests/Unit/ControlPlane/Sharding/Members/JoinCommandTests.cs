using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Members.Core;

namespace ShardConsole.Unit.ControlPlane.Sharding.Members;

/// <summary>The command for a new node works as it is copied, as far as the control plane can know.</summary>
public sealed class JoinCommandTests
{
    private const string Program = "/opt/shardconsole/ShardConsole.NodeAgent.dll";

    [Fact]
    public void Beside_a_cluster_of_one_machine_it_has_free_ports_and_the_program_s_path() =>
        Assert.Equal(
            $"dotnet {Program} --name node-1 --data data/node-1 --client-port 7051 --peer-port 7151 --gossip-port 7251 --admin-port 7351 --seed 127.0.0.1:7201 --control-plane http://127.0.0.1:5080",
            JoinCommand.Of(At("127.0.0.1"), Program, "http://127.0.0.1:5080", isSecured: false));

    [Theory]
    [InlineData("10.0.0.1", "10.0.0.1:7201")]
    [InlineData("fd00::1", "[fd00::1]:7201")]
    public void Elsewhere_it_binds_the_machine_s_address_and_names_the_certificates_that_it_needs(string host, string seed) =>
        Assert.Equal(
            $"shardconsole node --name node-1 --data data/node-1 --bind ADDRESS --seed {seed} --tls-ca CA.pem --tls-certificate CERTIFICATE.pem --tls-key KEY.pem --control-plane-certificate CA.pem --control-plane https://console",
            JoinCommand.Of(At(host), Program, "https://console", isSecured: true));

    [Fact]
    public void A_cluster_without_TLS_gets_a_command_that_accepts_clear_text() => Assert.Contains(
        " --insecure clear-text ", JoinCommand.Of(At("10.0.0.1"), Program, "http://console", isSecured: false), StringComparison.Ordinal);

    [Theory]
    [InlineData("/opt/shardconsole/ShardConsole.NodeAgent", "/opt/shardconsole/ShardConsole.NodeAgent --name")]
    [InlineData("/opt/my tools/node.dll", "dotnet '/opt/my tools/node.dll' --name")]
    [InlineData("/opt/it's/node", @"'/opt/it'\''s/node' --name")]
    public void A_self_contained_node_needs_no_dotnet_and_a_path_is_quoted_for_the_shell(string program, string start) =>
        Assert.StartsWith(start, JoinCommand.Of(At("127.0.0.1"), program, "URL", isSecured: false), StringComparison.Ordinal);

    [Fact]
    public void No_name_of_a_member_is_given_again()
    {
        var state = At("127.0.0.1");
        state = state with { Nodes = [.. state.Nodes.Select((n, i) => n with { Member = n.Member with { Name = $"node-{i + 1}" } })] };
        Assert.Contains($"--name node-{state.Nodes.Count + 1} ", JoinCommand.Of(state, Program, "URL", isSecured: false), StringComparison.Ordinal);
    }

    [Fact]
    public void Without_a_node_that_answers_there_is_none() => Assert.Null(JoinCommand.Of(FleetState.Unknown, Program, "URL", isSecured: false));

    private static FleetState At(string host)
    {
        var state = MemberWorld.Of(["", "", ""], founders: 3);
        return state with { Nodes = [.. state.Nodes.Select(n => n with { Member = n.Member with { Addresses = n.Member.Addresses with { Host = host, GossipPort = 7201 } } })] };
    }
}
