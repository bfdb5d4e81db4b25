using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

public sealed class PlanStatesTests
{
    [Fact]
    public void A_life_of_a_plan_takes_only_these_steps()
    {
        var steps = Enum.GetValues<PlanState>()
            .SelectMany(from => Enum.GetValues<PlanState>().Where(to => PlanStates.MayFollow(from, to)).Select(to => $"{from}>{to}")).Order(StringComparer.Ordinal);

        Assert.Equal(
            [
                "Approved>Failed", "Approved>Proposed", "Approved>Rejected", "Approved>Running", "Approved>Stale",
                "Proposed>Approved", "Proposed>Expired", "Proposed>Rejected", "Proposed>Scheduled", "Proposed>Stale",
                "Running>Done", "Running>Failed", "Running>Halted",
                "Scheduled>Approved", "Scheduled>Expired", "Scheduled>Failed", "Scheduled>Proposed", "Scheduled>Rejected",
                "Scheduled>Running", "Scheduled>Scheduled", "Scheduled>Stale",
            ],
            steps);
    }

    [Fact]
    public void A_plan_is_open_exactly_while_something_may_follow() =>
        Assert.Equal(PlanStates.Open.Order(), Enum.GetValues<PlanState>().Where(s => !s.IsEnded()).Order());

    [Fact]
    public void A_start_may_be_thirty_days_ahead_and_no_more()
    {
        var last = TestClock.Start.AddDays(StartLimit.MaxDays);
        Assert.Null(StartLimit.Problem(last, TestClock.Start, "It"));
        Assert.StartsWith("It is 31 days ahead", StartLimit.Problem(last.AddMinutes(1), TestClock.Start, "It"), StringComparison.Ordinal);
        Assert.Null(StartLimit.Problem(null, TestClock.Start, "It"));
    }
}
