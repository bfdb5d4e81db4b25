using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.WholeLoop;

/// <summary>Runs each of the <see cref="Scenarios"/> from load reports through forecast and planner to the rollout.</summary>
public sealed class WholeLoopTests(ITestOutputHelper output)
{
    public static TheoryData<string> Names => Tiers.Rows(Scenarios.All.Select(s => s.Name), "daily step, identical days");

    [Theory]
    [MemberData(nameof(Names))]
    public async Task The_loop_does_what_an_operator_expects(string name)
    {
        var scenario = Scenarios.All.Single(s => s.Name == name);
        using var runner = new ScenarioRunner(scenario);

        var run = await runner.RunAsync();

        var unmet = scenario.Expected.Append(Expectation.NoFailedPlan).Append(Expectation.OneNothingToDo)
            .Where(e => !e.Holds(run)).Select(e => e.Text).ToList();
        var report = $"{name}: {run.Figures}\n{run}";
        Assert.True(unmet.Count == 0, $"Expected: {string.Join("; ", unmet)}\n{report}");
        output.WriteLine(report);
    }
}
