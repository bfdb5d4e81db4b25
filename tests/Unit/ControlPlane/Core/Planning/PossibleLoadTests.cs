using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

public sealed class PossibleLoadTests
{
    [Theory]
    [InlineData(80, false)]
    [InlineData(92, true)]
    public void Data_is_copied_for_load_that_is_likely_but_not_for_load_that_is_only_possible(double mean, bool copies)
    {
        // The score is 1.32 times the mean, so it exceeds the threshold of 100 in both cases.
        var input = new ClusterCase { Spread = 0.25, Correlation = 1 }.With(1, mean / 2, mean / 2).With(2, 1).Plan();

        var result = Worded.Run(input, new PlanningOptions());

        Assert.Equal((copies, copies ? null : NoPlan.Unlikely), (result.Plan is not null, result.NoPlan));
    }
}
