using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Dashboard.Live;

namespace ShardConsole.Components;

public sealed class OrderedCircuitTests
{
    [Fact]
    public async Task An_acknowledgement_does_not_overtake_a_click_that_waits_for_the_dispatcher()
    {
        var (dispatcher, circuit, order) = (Dispatcher.CreateDefault(), new OrderedCircuit(), new List<string>());
        await dispatcher.InvokeAsync(() => circuit.OnCircuitOpenedAsync(null!, default));
        var click = circuit.CreateInboundActivityHandler(_ => dispatcher.InvokeAsync(() => order.Add("click")));
        var acknowledge = circuit.CreateInboundActivityHandler(_ =>
        {
            order.Add("acknowledgement");
            return Task.CompletedTask;
        });
        Task[] messages = [];

        await dispatcher.InvokeAsync(() =>
        {
            var hub = new Thread(() => messages = [click(null!), acknowledge(null!)]);
            hub.Start();
            hub.Join();
            order.Add("render");
        });
        await Task.WhenAll(messages);

        Assert.Equal(["render", "click", "acknowledgement"], order);
    }
}
