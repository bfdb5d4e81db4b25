using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.Unit.NodeAgent.Redis.Resp;

public sealed class DescriptorsTests
{
    [Theory]
    [InlineData("1048576", 10_000)]
    [InlineData("4096", 3584)]
    [InlineData("300", 150)]
    [InlineData("unlimited", 10_000)]
    public void Clients_leave_the_node_descriptors_of_its_own(string soft, int clients) => Assert.Equal(
        clients, Descriptors.ClientsWithin(10_000, $"Limit                     Soft Limit           Hard Limit           Units     \nMax open files            {soft}                 1048576              files     \n"));

    [Fact]
    public void Where_the_system_does_not_tell_there_is_no_other_limit() => Assert.Equal(10_000, Descriptors.ClientsWithin(10_000, ""));
}
