using ShardConsole.ControlPlane.Hosting;
using ShardConsole.ControlPlane.Platform.QueryLogs;

namespace ShardConsole.Unit.ControlPlane.Cli;

/// <summary>What a user reads when a replay cannot do anything.</summary>
public sealed class ReplayCommandTests
{
    private static readonly DateTimeOffset First = new(2024, 1, 2, 3, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(2.0, null, "the log ends at 2024-01-02 04:00:00Z, --from is 2024-01-02 05:00:00Z.")]
    [InlineData(null, 0.0, "the log begins at 2024-01-02 03:00:00Z, --to is 2024-01-02 03:00:00Z.")]
    [InlineData(0.25, 0.5, "the log has no request between --from 2024-01-02 03:15:00Z and --to 2024-01-02 03:30:00Z.")]
    public void A_span_that_misses_the_log_is_told_with_where_the_log_is(double? from, double? to, string expected)
    {
        var options = new ReplayOptions { Endpoints = [], From = from is { } f ? First.AddHours(f) : null, To = to is { } t ? First.AddHours(t) : null };

        Assert.Equal(expected, options.Misses(First, First.AddHours(1)));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Where_no_node_answers_its_address_is_told_and_nothing_for_programmers()
    {
        var log = Path.GetTempFileName();
        await File.WriteAllTextAsync(log, "1704164645,k,GET\n", TestContext.Current.CancellationToken);
        using var error = new StringWriter();

        // Port 1 is never given to a program by itself.
        var code = await CommandLine.RunAsync(["replay", log, "--endpoint", "127.0.0.1:1"], error);

        File.Delete(log);
        Assert.Equal(
            (2, "No node answers at 127.0.0.1:1. Name a running node with --endpoint. If it has a password, set SHARDCONSOLE_PASSWORD."),
            (code, error.ToString().TrimEnd()));
    }
}
