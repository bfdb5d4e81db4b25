using Microsoft.Extensions.DependencyInjection;
using ShardConsole.NodeAgent.Hosting.Node;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Platform.Options;

namespace ShardConsole.Unit.NodeAgent.Hosting.Node;

public sealed class MigrationRegistrationTests
{
    [Fact]
    public void The_raft_loop_can_read_the_load_while_the_node_shuts_down()
    {
        var view = new UnreadLoad();
        var services = new ServiceCollection().AddSingleton<ILoadView>(view).AddMigration(new NodeOptions()).BuildServiceProvider();
        var load = services.GetRequiredService<Func<ILoadView>>();
        Assert.Same(view, load());

        services.Dispose();

        Assert.Same(view, load());
    }

    private sealed class UnreadLoad : ILoadView
    {
        public LoadView Last => throw new NotSupportedException();
    }
}
