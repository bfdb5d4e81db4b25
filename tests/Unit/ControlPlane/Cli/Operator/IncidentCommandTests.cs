using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.Unit.ControlPlane.Api;

namespace ShardConsole.Unit.ControlPlane.Cli.Operator;

public sealed class IncidentCommandTests(ApiServer server) : IClassFixture<ApiServer>
{
    [Theory]
    [InlineData("incidents --open", "1\topen\tcritical\t2026-03-01T02:10Z\t-\tKeys were lost on n1")]
    [InlineData("incidents show 1", "CPU of n1 rose from 40")]
    [InlineData("incidents acknowledge 1 --reason refilled", "Incident 1.")]
    [InlineData("explain n1 --at 2026-03-01T03:10+01:00", "<b id=forged>post</b>")]
    public async Task The_past_is_printed_as_text(string command, string expected)
    {
        var result = await new CommandRun(server).RunAsync(command.Split(' '));

        Assert.Contains(expected, result.Output + result.Error, StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', result.Output);
    }

    [Theory]
    [InlineData("incidents show 2", "There is no incident 2")]
    [InlineData("incidents --from yesterday", "\"yesterday\" is not a valid time")]
    [InlineData("explain n1 --at 2026-02-01T00:00Z", "No server was recorded at 2026-02-01")]
    [InlineData("explain n1 --at 2999-01-01T00:00Z", "is in the future")]
    [InlineData("silences add n9 --for 1h --reason upgrade", "There is no server \"n9\"")]
    [InlineData("silences add --for 200h --reason upgrade", "--for 200h is not a duration of up to 168h")]
    [InlineData("silences end 77", "There is no silence 77")]
    public async Task Bad_input_is_named(string command, string expected)
    {
        var result = await new CommandRun(server).RunAsync(command.Split(' '));

        Assert.NotEqual(ExitCodes.Ok, result.ExitCode);
        Assert.Contains(expected, result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_silence_replaces_that_of_its_server_and_can_be_ended()
    {
        await new CommandRun(server).RunAsync("silences", "add", "n1", "--for", "1h", "--reason", "first");
        await new CommandRun(server).RunAsync("silences", "add", "n1", "--for", "2h", "--reason", "second");
        var listed = (await new CommandRun(server).RunAsync("silences", "--json")).Json;
        await new CommandRun(server).RunAsync("silences", "end", "2");

        Assert.Equal("second", Assert.Single(listed.EnumerateArray()).GetProperty("reason").GetString());
        Assert.Equal(0, (await new CommandRun(server).RunAsync("silences", "--json")).Json.GetArrayLength());
    }
}
