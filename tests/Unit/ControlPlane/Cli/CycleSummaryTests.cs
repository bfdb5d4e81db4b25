using ShardConsole.ControlPlane.Cli;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.Unit.ControlPlane.Cli;

public sealed class CycleSummaryTests
{
    private readonly CycleSummary summary = new();

    [Fact]
    public void Series_without_cycles_print_nothing()
    {
        summary.Add("orders", []);

        Assert.Empty(Lines());
    }

    [Fact]
    public void Series_are_listed_by_name_without_control_characters()
    {
        summary.Add("b\u001b[2J", [new DetectedCycle(60, 0.9, 1)]);
        summary.Add("a", [new DetectedCycle(300, 0.9, 1), new DetectedCycle(35, 0.5, 1)]);

        Assert.Equal(["  a: every 5 h, every 35 min", "  b?[2J: every 1 h"], Lines()[1..]);
    }

    [Fact]
    public void A_long_list_is_cut_off_and_counted()
    {
        for (var k = 0; k < 70; k++)
        {
            summary.Add($"s{k}", [new DetectedCycle(60, 0.9, 1)]);
        }

        Assert.Equal((52, "  and 20 more"), (Lines().Length, Lines()[^1]));
    }

    private string[] Lines()
    {
        var writer = new StringWriter();
        summary.WriteTo(writer);
        return writer.ToString().Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries);
    }
}
