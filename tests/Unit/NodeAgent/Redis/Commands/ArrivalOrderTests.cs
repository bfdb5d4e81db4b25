using ShardConsole.NodeAgent.Redis.Commands.Blocking;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands;

public sealed class ArrivalOrderTests
{
    [Fact]
    public void Calls_are_ordered_by_their_arrival_and_a_pipelined_one_goes_to_the_back()
    {
        var (early, late, untimed) = (new ArrivalOrder(() => 100), new ArrivalOrder(() => 200), new ArrivalOrder());

        var second = late.Begin();
        var first = early.Begin();
        var third = untimed.Begin();
        early.End();
        var pipelined = early.Begin();

        Assert.Equal([first, second, third, pipelined], new[] { pipelined, third, second, first }.Order());
    }
}
