using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Value;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Three nodes with ten segments of 40 millicores each, no forecast, and a poll every five seconds.</summary>
public sealed class SurpriseValueTests
{
    private static readonly PlanningOptions Options = new();

    [Theory]
    [InlineData(780, 40, false)]
    [InlineData(780, 180, true)]
    [InlineData(850, 30, false)]
    [InlineData(850, 75, true)]
    [InlineData(950, 5, false)]
    [InlineData(950, 40, true)]
    public void A_milder_surprise_has_to_be_older_to_get_a_plan(double load, int age, bool isPlanned) =>
        Assert.Equal(isPlanned, Planner.Run(Input(Rise(load, age)), Options).Plan is not null);

    [Theory]
    [InlineData(60, false)]
    [InlineData(150, true)]
    public void Other_keys_make_way_for_a_key_that_fits_nowhere_only_once_it_has_lasted(int age, bool isPlanned)
    {
        var input = Input((segment, ago) => segment == 0 && ago < age ? 720 : 31);
        var members = input.Scores.Members.Select((node, i) => node with { IsSaturated = i == 0 });

        var result = Planner.Run(input with { Scores = input.Scores with { Members = [.. members] } }, Options);

        Assert.Equal(isPlanned, result.Plan is not null);
    }

    [Theory]
    [InlineData(400, 0)]
    [InlineData(1800, 9)]
    public void Light_tenants_leave_a_node_only_once_one_key_has_saturated_it_for_long(int age, int moves)
    {
        var input = Saturated(Input((segment, _) => segment switch { 0 => 970, < 10 => 3, _ => 20 }));
        var episodes = new EpisodeLog([new("n1", IsNode: true, null, ClusterCase.Now) { Seconds = age }]);

        var plan = Planner.Run(input with { Episodes = episodes }, Options).Plan;

        Assert.Equal(Enumerable.Range(1, moves), plan?.Moves.Select(move => (int)move.Segment.Value).Order().ToArray() ?? []);
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(100, 1.5)]
    public void A_busy_nodes_demand_is_assumed_only_for_the_time_in_which_it_was_saturated(int age, double factor)
    {
        var input = Saturated(Input((segment, ago) => segment >= 10 ? 60 : ago < age ? 98 : 84));

        var present = new PresentLoad(Evaluation.Of(input));

        var loads = present.Layers.Means(LoadRole.Lead, 0).ToArray();
        Assert.Equal(factor / 1.5, loads[Array.FindIndex(present.Ages, layer => layer.To > 60)] / loads[0], 0.01);
    }

    [Fact]
    public void A_young_surprise_gets_a_short_round_and_a_requested_plan_does_all()
    {
        var input = Input((segment, ago) => segment < 10 && ago < 40 ? 95 : 40);

        var (round, all) = (Planner.Run(input, Options), Planner.Run(input with { Episodes = null }, Options));

        Assert.InRange(round.Plan!.Moves.Length, 1, all.Plan!.Moves.Length - 1);
    }

    [Fact]
    public void A_key_that_has_just_cooled_is_not_moved_for_the_one_that_is_hot_now()
    {
        var input = Input((segment, ago) => (segment == 0 && ago >= 40) || (segment is 1 or 2 && ago < 40) ? 330 : 40);

        var moved = Planner.Run(input, Options).Plan!.Moves.Select(move => (int)move.Segment.Value).ToList();

        Assert.Contains(moved, segment => segment is 1 or 2);
        Assert.DoesNotContain(0, moved);
    }

    [Fact]
    public void A_node_whose_load_has_just_risen_takes_nothing()
    {
        var input = Input((segment, ago) => segment switch { < 10 => 90, < 20 when ago < 5 => 68, _ => 40 });

        Assert.All(Planner.Run(input, Options).Plan!.Moves, move => Assert.Equal(ClusterCase.Shard(3), move.To));
    }

    [Theory]
    [InlineData(55, 100, false)]
    [InlineData(150, 195, true)]
    [InlineData(55, 400, true)]
    public void After_moves_for_load_that_soon_passed_the_next_surprise_has_to_outlive_it(int age, int movedSecondsAgo, bool isPlanned)
    {
        var moved = new PastMove(new(25), ClusterCase.Shard(2), ClusterCase.Shard(3), ClusterCase.Now.AddSeconds(-movedSecondsAgo));
        var input = Input((segment, ago) => segment == 15 && ago >= age ? 500 : Rise(950, age)(segment, ago));

        var result = Planner.Run(input with { Past = [moved with { AnsweredMeasuredLoad = true }] }, Options);

        Assert.Equal(isPlanned, result.Plan is not null);
    }

    [Theory]
    [InlineData(280, false)]
    [InlineData(390, true)]
    public void Slots_move_away_from_work_without_a_key_once_it_has_lasted(int age, bool isPlanned)
    {
        var episodes = new EpisodeLog([new("n1", IsNode: true, null, ClusterCase.Now) { Seconds = age }]);
        var input = Input((_, _) => 40, keylessOnFirst: 550) with { Episodes = episodes };

        Assert.Equal(isPlanned, Planner.Run(input, Options).Plan is not null);
    }

    [Fact]
    public void On_unchanged_input_the_rollout_starts_every_move_also_those_that_only_add_headroom()
    {
        var input = Input(Rise(990, 180)) with { Episodes = null };
        var result = Planner.Run(input, Options);
        var moves = result.Plan!.Moves;
        Assert.True(result.Nodes[0].After < 0.65);

        for (var started = 0; started < moves.Length; started++)
        {
            var later =
                input with { UnderWay = [.. moves.Take(started).Select(move => new MoveUnderWay(move.Segment, move.From, move.To))] };
            Assert.Empty(MoveReview.Of(later, Options, result.Plan, moves.Skip(started).Select(m => m.Number).ToHashSet(), result.Basis));
        }
    }

    [Fact]
    public void A_move_to_a_node_that_a_scan_fills_for_the_moment_is_postponed()
    {
        var input = Input(Rise(900, 180));
        var result = Planner.Run(input, Options);
        var first = result.Plan!.Moves[0];
        var members = input.Scores.Members.Select((node, i) => i + 1 == first.To.Value ? node with { PassingMillicores = 480 } : node);
        var scanned = input with { Scores = input.Scores with { Members = [.. members] } };

        var objections = MoveReview.Of(scanned, Options, result.Plan, result.Plan.Moves.Select(m => m.Number).ToHashSet(), result.Basis);

        Assert.Equal(new Objection(ObjectionKind.TargetBusy, $"n{first.To.Value} is too busy to take more load"), objections[first.Number]);
        Assert.DoesNotContain(Planner.Run(scanned, Options).Plan!.Moves, move => move.To == first.To);
    }

    private static PlanningInput Saturated(PlanningInput input) => input with
    {
        Scores = input.Scores with
        {
            Members = [.. input.Scores.Members.Select((node, i) => node with { IsSaturated = i == 0 })],
            Measured = input.Scores.Measured with { Saturated = [.. Enumerable.Range(0, 30).Select(segment => segment < 10)] },
        },
    };

    private static Func<int, int, double> Rise(double load, int age) => (segment, ago) => segment < 10 && ago < age ? load / 10 : 40;

    /// <param name="load">By segment, and by the seconds before now.</param>
    private static PlanningInput Input(Func<int, int, double> load, double keylessOnFirst = 0)
    {
        var cluster = new ClusterCase { Nodes = 3, Shards = 3, HasForecast = false, Base = node => node == 1 ? keylessOnFirst : 0 };
        foreach (var segment in Enumerable.Range(0, 30))
        {
            cluster.With(1 + (segment / 10), load(segment, 0));
        }

        LoadSample Sample(int ago) =>
            new(TimeSpan.FromSeconds(5), [.. Enumerable.Range(0, 30).Select(s => (float)load(s, ago))], new float[30]);
        var window = new LoadWindow(Enumerable.Range(0, 36).Reverse().Select(poll => Sample(5 * poll)), LoadWindow.DefaultLasting);
        var input = cluster.Input();
        input = input with { Members = [.. input.Members.Select(member => member with { RecentMillicores = member.BaseMillicores })] };
        var board = Scorer.Run(input with { Measured = input.Measured with { Window = window } }, new() { ThresholdMillicores = 2000 });
        return new(ClusterCase.Now, board, [.. Enumerable.Repeat(1_000_000L, 30)]) { Episodes = EpisodeLog.Empty };
    }
}
