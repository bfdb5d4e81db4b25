using ShardConsole.ControlPlane.Hosting;

namespace ShardConsole.Unit.ControlPlane.Cli;

public sealed class ParseErrorsTests
{
    [Theory]
    [InlineData("capacity --factor 2x", "'2x' for option '--factor'. Use a number, such as 1.5.")]
    [InlineData("migrations list --limit 1.5", "'1.5' for option '--limit'. Use a whole number.")]
    [InlineData("--port redis://me:secret@host", "'redis://***@host' for option '--port'. Use a whole number.")]
    [InlineData("incidents show last", "'last' for command 'show'. Use a whole number.")]
    [InlineData("migrations watch last", "'last' for command 'watch'. Use a positive whole number.")]
    [InlineData("import log.csv --shift later", "'later' for option '--shift'. Use one of Auto, EndNow, None.")]
    public async Task A_value_of_the_wrong_type_gets_one_line_with_the_valid_values(string arguments, string expected)
    {
        using var error = new StringWriter();

        Assert.Equal(2, await CommandLine.RunAsync(arguments.Split(' '), error));
        Assert.Equal($"Cannot parse argument {expected} See --help.", error.ToString().TrimEnd());
    }

    [Theory]
    [InlineData("--quantile 0,9", "--quantile 0,9")]
    [InlineData("capacity --factor 1,200", "--factor 1,200")]
    public async Task A_comma_in_a_number_is_refused(string arguments, string expected)
    {
        using var error = new StringWriter();

        Assert.Equal(2, await CommandLine.RunAsync(arguments.Split(' '), error));
        Assert.Equal(
            $"{expected} has a comma. Use a point for decimals, and no thousands separator. See --help.", error.ToString().TrimEnd());
    }
}
