using Microsoft.Extensions.Logging;
using ShardConsole.ControlPlane.Fleets.LocalCluster;

namespace ShardConsole.Unit.ControlPlane.Fleets.LocalCluster;

public sealed class NodeLineTests
{
    [Theory]
    [InlineData("warn: ShardConsole.NodeAgent.Load.ReportClient[71] Does not take reports", LogLevel.Warning, "Does not take reports")]
    [InlineData("2026-03-02T12:00:00.123Z fail: Store[3] The disk is full", LogLevel.Error, "The disk is full")]
    [InlineData("info: short", LogLevel.Information, "short")]
    [InlineData("Unhandled exception. System.Exception", LogLevel.Warning, "Unhandled exception. System.Exception")]
    [InlineData("note: nothing known", LogLevel.Warning, "note: nothing known")]
    public void A_line_keeps_its_level_and_loses_its_category(string line, LogLevel level, string text) =>
        Assert.Equal(new NodeLine(level, text), NodeLine.Of(line));
}
