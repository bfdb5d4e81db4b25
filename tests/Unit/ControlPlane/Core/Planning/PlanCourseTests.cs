using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Random plans carried out on their timetable: what the plan relieves is relieved before it passes its limit, and nobody is over one only because moves come in the wrong order.</summary>
public sealed class PlanCourseTests
{
    /// <summary>What is over its limit as soon as this cannot be relieved in time.</summary>
    private static readonly TimeSpan TooSoon = TimeSpan.FromMinutes(15);

    public static TheoryData<int> Seeds => Tiers.Rows(Enumerable.Range(1000, 80), 1140, 1180, 1399);

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Nobody_is_over_a_limit_on_the_way_who_is_not_when_all_is_done(int seed)
    {
        var options = new PlanningOptions { SoonFirst = false };
        var input = RandomPlanTests.DrawMore(seed);
        var plan = Worded.Run(input, options).Plan;
        var recount = new Recount(input, options, plan);
        var (field, done, late) = (input.Scores.Field, recount.Of(recount.After), new List<string>());
        for (var k = 0; plan is not null && k < field.StepCount; k++)
        {
            var now = recount.Of(At(field.Starts[k], plan));
            late.AddRange(Enumerable.Range(0, now.Count).Where(i => field.Starts[k] >= input.Now + TooSoon && now[i].Scores[k] > now[i].Limit + 1e-3 && done[i].Scores[k] <= done[i].Limit)
                .Select(i => $"{now[i].Name} is at {now[i].Scores[k]:0.0} at {field.Starts[k]:HH:mm}, limit {now[i].Limit:0.0}"));
        }

        Assert.Equal([], late);

        ShardId[] At(DateTimeOffset at, Plan made)
        {
            ShardId[] owners = [.. recount.Before];
            foreach (var move in made.Moves.Where(m => m.StartAt + TimeSpan.FromSeconds(options.SecondsPerMove + (m.Bytes / options.CopyBytesPerSecond)) <= at))
            {
                owners[move.Segment.Value] = move.To;
            }

            return owners;
        }
    }
}
