using ShardConsole.NodeAgent.Redis.Commands;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands;

public sealed class CommandFamiliesTests
{
    [Fact]
    public void Every_family_is_listed_once() => Assert.Equal(
        typeof(ICommandFamily).Assembly.GetTypes().Where(type => !type.IsAbstract && type.IsAssignableTo(typeof(ICommandFamily)))
            .Select(type => type.FullName).Order(),
        CommandFamilies.Create().Select(family => family.GetType().FullName).Order());
}
