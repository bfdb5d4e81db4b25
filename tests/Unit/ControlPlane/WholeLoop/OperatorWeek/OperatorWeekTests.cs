using System.Globalization;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Script;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek;

/// <summary>
/// Runs drawn weeks of an operator against a model of docs/operations/plans-and-approval.md. SHARDCONSOLE_SOAK_FIRST and
/// SHARDCONSOLE_SOAK_CASES choose the seeds of the long run.
/// </summary>
public sealed class OperatorWeekTests(ITestOutputHelper output)
{
    /// <summary>A run of this many seeds goes on until it has reached every situation, since a change redraws rare ones.</summary>
    private const int SeedsForCoverage = 60, MostExtraSeeds = 140;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3, Traits = ["Tier", "Slow"])]
    [InlineData(4, Traits = ["Tier", "Slow"])]
    public async Task A_week_goes_as_the_operator_decided(int seed)
    {
        var run = await RunAsync(seed);

        Assert.True(run.Story.Violations.Count == 0, Tell(run));
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(441, "a freeze is lifted after a scheduled start")]
    [InlineData(444, "the target of a scheduled plan leaves")]
    [InlineData(455, "a freeze begins after one of three servers has left")]
    [InlineData(464, "approved advice meets a pause")]
    [InlineData(521, "a hold outlasts the deadline of a removal")]
    [InlineData(1056, "moves to a failed server are queued ahead of another plan")]
    [InlineData(1057, "a plan without a window gets a new one")]
    [InlineData(2102, "a restart without --allow-scaling interrupts a drain")]
    [InlineData(3674, "a revert would move segments to a server that is being removed")]
    [InlineData(5108, "an approval lapses while a handover waits for a failed primary")]
    [InlineData(6299, "a node returns while the plan that replaces it waits")]
    public async Task A_rare_week_goes_as_the_operator_decided(int seed, string situation)
    {
        var run = await RunAsync(seed);

        Assert.True(run.Story.Violations.Count == 0, $"{situation}\n{Tell(run)}");
    }

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task Many_weeks_go_as_the_operator_decided()
    {
        var runs = new List<Run>();
        var (first, seeds) = (Given("SHARDCONSOLE_SOAK_FIRST", 1), Given("SHARDCONSOLE_SOAK_CASES", SeedsForCoverage));
        string[] situations = [.. Enum.GetNames<Situation>(), .. Enum.GetNames<StartKind>(), .. ScaleInCheck.Situations];
        string[] Missing() => seeds < SeedsForCoverage ? [] : [.. situations.Except(runs.SelectMany(run => run.Story.Reached))];
        while (runs.Count < seeds || (Missing().Length > 0 && runs.Count < seeds + MostExtraSeeds))
        {
            runs.Add(await RunAsync(first + runs.Count));
        }

        var reached = situations.ToDictionary(name => name, name => runs.Count(run => run.Story.Reached.Contains(name)));
        output.WriteLine($"RESULT week seeds={runs.Count} {string.Join(' ', reached.Select(count => $"{count.Key}={count.Value}"))}");
        var failed = runs.FindAll(run => run.Story.Violations.Count > 0);
        if (failed.Count > 0)
        {
            Assert.Fail($"{failed.Count} of {runs.Count} weeks failed.\n{string.Join('\n', ByRule(failed))}\n\n{Tell(failed[0])}");
        }

        Assert.Empty(Missing());
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_seed_repeats_its_week()
    {
        Assert.Equal((await RunAsync(5)).Story.Lines, (await RunAsync(5)).Story.Lines);
        Assert.Equal((await RunAsync(6)).Story.Lines, (await RunAsync(6)).Story.Lines);
    }

    private static int Given(string variable, int otherwise) =>
        Environment.GetEnvironmentVariable(variable) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;

    private static async Task<Run> RunAsync(int seed)
    {
        await using var week = new Week(seed);
        try
        {
            await new WeekScript(week).RunAsync();
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // The other seeds still run, and the story shows what led to it.
            week.Story.Fail($"{exception.GetType().Name} is thrown", $"{exception}");
        }

        return new Run(seed, week.Shape.Engine, week.Story);
    }

    private static IEnumerable<string> ByRule(List<Run> failed) =>
        from run in failed
        from violation in run.Story.Violations
        group (run.Seed, violation.Detail) by $"{violation.Rule} ({run.Engine})" into rule
        orderby rule.Key
        select $"{rule.Key}: seeds {string.Join(' ', rule.Select(one => one.Seed))}\n    {rule.First().Detail}";

    private static string Tell(Run run) => string.Join('\n', [
        $"Seed {run.Seed} on {run.Engine}: {string.Join("; ", run.Story.Violations.Select(violation => violation.Rule))}",
        .. run.Story.Lines.Take(run.Story.Violations.LastOrDefault()?.Line ?? 0)]);

    private sealed record Run(int Seed, Engine Engine, Story Story);
}
