using Bunit;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Api.Monitoring;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Instances;

namespace ShardConsole.Components;

public sealed class InstancesTests : ConsoleContext
{
    [Theory]
    [InlineData("Standby", "cp-1 is active, with 1 standby.")]
    [InlineData("Down", "cp-1 is active, and no standby can take over.")]
    public void The_page_names_the_active_instance_and_tells_whether_another_can_take_over(string other, string summary)
    {
        Provide(new Pair(Enum.Parse<InstanceRole>(other)));

        var page = RenderAs<InstancesPage>("viewer");

        Assert.Equal(summary, page.Find(".answer").TextContent.Replace('\u00a0', ' '));
        Assert.Equal(["Active", other], page.FindAll("tbody .chip").Select(chip => chip.TextContent));
    }

    [Fact]
    public void With_SQLite_the_page_tells_what_a_standby_needs()
    {
        Provide(new SingleInstance(TimeProvider.System));

        Assert.Contains("A standby needs PostgreSQL", TextOf(RenderAs<InstancesPage>("viewer")), StringComparison.Ordinal);
    }

    private void Provide(IInstanceQueries instances) =>
        Services.AddFallbackServiceProvider(new ServiceCollection().AddSingleton(instances).BuildServiceProvider());

    private sealed class Pair(InstanceRole other) : IInstanceQueries
    {
        private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddYears(56);

        public InstanceList Current() => new(
            true, 3, Now,
            [
                new InstanceView("cp-1", "http://cp-1:5080", "1.0.0", InstanceRole.Active, Now, Now, Now),
                new InstanceView("cp-2", "http://cp-2:5080", "1.0.0", other, Now, Now, null),
            ]);
    }
}
