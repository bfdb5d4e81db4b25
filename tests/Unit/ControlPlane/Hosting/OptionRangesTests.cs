using System.ComponentModel.DataAnnotations;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.ControlPlane.Hosting;

public sealed class OptionRangesTests
{
    [Theory]
    [InlineData("Security:MaxFailures=0", "Security:MaxFailures is 0; it must be 1..100.")]
    [InlineData("ControlPlane:Clock=0.5", "--clock (ControlPlane:Clock) is 0.5; it must be 1..1000.")]
    [InlineData("ControlPlane:Clock=NaN", "--clock (ControlPlane:Clock) is NaN; it must be 1..1000.")]
    [InlineData("Scoring:Quantile=0.995", "(Scoring:Quantile) is 0.995; it must be 0.5..0.99.")]
    [InlineData("Scoring:ThresholdMillicores=0", "ThresholdMillicores) is 0; it must be above 0.")]
    [InlineData("Scoring:ThresholdMillicores=Infinity", "ThresholdMillicores) is Infinity; it must be above 0.")]
    [InlineData("LocalCluster:NodeDiskBytesPerSecond=-1", "NodeDiskBytesPerSecond) is -1; it must be at least 0.")]
    [InlineData("Planning:MaxMoves=ten", "Use a value of the same form as that key's default, and a point in decimal numbers.")]
    [InlineData("Api:PageRows=2000", "Api:PageRows 2000 is above Api:MaxPageRows 1024.")]
    [InlineData("Simulated:Segments=100", "--segments 100 is not a power of two from 64 to 16384.")]
    public void A_refusal_names_the_key_the_value_and_the_range(string option, string message) =>
        Assert.EndsWith(message, Refusal(option), StringComparison.Ordinal);

    [Fact]
    public void All_problems_are_named_at_once() => Assert.Equal(
        "Rollout:PollMs is 1; it must be 50..10000. Api:PushMs is 10; it must be 50..60000.", Refusal("Api:PushMs=10", "Rollout:PollMs=1"));

    // A range of integers would round a fraction into it, and throw for a large number.
    [Fact]
    public void Only_an_integer_has_a_range_of_integers()
    {
        var options = typeof(HostSettings).GetProperties().SelectMany(section => section.PropertyType.GetProperties())
            .Where(option => option.GetCustomAttribute<RangeAttribute>()?.OperandType == typeof(int)).ToList();

        Assert.NotEmpty(options);
        Assert.All(options, option => Assert.Equal(typeof(int), option.PropertyType));
    }

    private static string Refusal(params string[] options)
    {
        var pairs = options.Select(option => option.Split('=')).ToDictionary(pair => pair[0], string? (pair) => pair[1]);
        var configuration = new ConfigurationBuilder().AddInMemoryCollection(pairs).Build();
        return Assert.Throws<StartupException>(() => HostSettings.Read(configuration)).Message;
    }
}
