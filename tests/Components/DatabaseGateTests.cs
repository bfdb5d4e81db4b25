using Bunit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.Components;

public sealed class DatabaseGateTests : BunitContext
{
    [Fact]
    public async Task An_outage_is_announced_and_freezes_the_page_until_it_ends()
    {
        string? cause = null;
        using var watch = new DatabaseWatch(_ => Task.FromResult(cause), TimeProvider.System, NullLogger<DatabaseWatch>.Instance);
        Services.AddSingleton(watch).AddScoped<DisplayZone>();
        var gate = Render<DatabaseGate>(parameters => parameters.AddChildContent("<button>Approve</button>"));

        cause = "Connection refused";
        await gate.InvokeAsync(() => watch.PollAsync(default));
        Assert.Contains("Cause: Connection refused.", gate.Find("[role=alert]").TextContent);
        Assert.Single(gate.FindAll("[inert] button"));

        cause = null;
        await gate.InvokeAsync(() => watch.PollAsync(default));
        Assert.Empty(gate.FindAll("[role=alert], [inert]"));
        Assert.Single(gate.FindAll("button"));
    }
}
