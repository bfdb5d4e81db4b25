using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Core.Planning;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

public sealed class EpisodeTests
{
    private static readonly EpisodeLog Hot = Overloads.Of(Board(1000), 30);

    [Theory]
    [InlineData(400, 55, true)]
    [InlineData(400, 65, false)]
    [InlineData(double.NaN, 3600, true)]
    public void Only_a_minute_of_measured_calm_ends_an_episode(double millicores, int seconds, bool isOpen) =>
        Assert.Equal(isOpen, Overloads.Of(Board(millicores), seconds, Hot).Of("n1") is not null);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(10)]
    public void A_poll_counts_for_its_whole_interval_however_often_the_scores_are_refreshed(int refreshes)
    {
        EpisodeLog Refresh(EpisodeLog log, double millicores) => EpisodeTracker.Next(
            log, Overloads.LoadOf(Board(millicores)), ClusterCase.Now, TimeSpan.FromSeconds(5.0 / refreshes), []);

        var first = Refresh(EpisodeLog.Empty, 1000);
        var ended = Refresh(Enumerable.Repeat(1000.0, refreshes - 1).Aggregate(first, Refresh), 400);

        Assert.InRange(first.Of("n1")!.Harm, 18, 20);
        Assert.Equal(20, ended.Of("n1")!.TotalHarm, 1e-6);
    }

    [Theory]
    [InlineData(600, 400, false)] // The moved keys are still hot.
    [InlineData(600, 10, true)] // They have cooled.
    [InlineData(1000, 400, true)] // The load stayed on its server.
    [InlineData(1000, 600, false)] // The source is still saturated, but more of the demand is served.
    public void A_remedy_that_does_not_work_raises_the_next_price(double source, double moved, bool isRaised)
    {
        var remedy = new Remedy("abcd", ClusterCase.Now, 20, ["n1", "n2"], Undo(), Before: 1, MovedMillicores: 400);

        var log = Overloads.Of(new ClusterCase().Loaded(source, moved).Board(), 10, Hot with { Remedies = [remedy] });

        Assert.Equal(isRaised, log.SurchargeOn(Young) > 0);
    }

    [Theory]
    [InlineData(400, 60, true)]
    [InlineData(400, 200, false)]
    [InlineData(1000, 200, true)]
    [InlineData(double.NaN, 200, true)]
    public void A_lapsed_remedy_stops_counting_after_minutes_of_measured_calm(double millicores, int seconds, bool isRaised)
    {
        var remedy = new Remedy("abcd", ClusterCase.Now, 2, ["n1"], Undo(), 1, 400) { State = RemedyState.Lapsed };

        var log = Overloads.Of(Board(millicores), seconds, Hot with { Remedies = [remedy] });

        Assert.Equal(isRaised, log.SurchargeOn(Young) > 0);
    }

    [Theory]
    [InlineData(880, 4)]
    [InlineData(920, 1)]
    public void A_remedy_saves_the_harm_of_queueing_only_once_no_node_is_full(double source, double factor)
    {
        var remedy = new Remedy("abcd", ClusterCase.Now, 4, ["n1", "n2"], Undo(), Before: 1, MovedMillicores: 400);
        var load = Overloads.LoadOf(new ClusterCase().Loaded(source, 400).Board());

        var (plain, queueing) = (remedy.After(load, 1, isCalm: false), (remedy with { Queueing = 4 }).After(load, 1, isCalm: false));

        Assert.Equal(factor, queueing.Saved / plain.Saved, 1e-9);
    }

    [Theory]
    [InlineData(5, 1, true)]
    [InlineData(25, 1, false)]
    [InlineData(5, 4, false)]
    public void A_remedy_that_has_saved_its_price_is_not_held_against_the_next(int seconds, double queueing, bool isRaised)
    {
        var remedy = new Remedy("abcd", ClusterCase.Now, 4, ["n1", "n2"], Undo(), Before: 1, MovedMillicores: 400) { Queueing = queueing };
        var working = Overloads.Of(new ClusterCase().Loaded(600, 400).Board(), seconds, Hot with { Remedies = [remedy] });

        var cooled = Overloads.Of(new ClusterCase().Loaded(600, 10).Board(), 5, working);

        Assert.Equal(isRaised, cooled.SurchargeOn(Young) > 0);
    }

    [Theory]
    [InlineData(40, 1, 110, 440, 1200)]
    [InlineData(40, 1, 125, 500, 0)]
    [InlineData(150, 1, 160, 640, 300)]
    [InlineData(150, 1, 180, 720, 0)]
    [InlineData(40, 1, 600, 100, 1200)] // It was mild until just now.
    [InlineData(40, 0.8, 600, 900, 1200)] // It is mild again.
    public void A_lapsed_remedy_does_not_count_against_severe_load_that_has_outlived_its_own(
        double lived, double load, double age, double harm, double surcharge)
    {
        var brief = new Remedy("abcd", default, 2, ["n1"], Undo(), 1, 400) { State = RemedyState.Lapsed, LoadSeconds = 20 };

        var log = EpisodeLog.Empty with { Remedies = [brief, brief with { LoadSeconds = lived }] };

        Assert.Equal(surcharge, log.SurchargeOn(Young with { Load = load, Seconds = age, Harm = harm, Rate = 4 }));
    }

    [Theory]
    [InlineData("n1", 300)]
    [InlineData("n3", 0)]
    public void A_remedy_that_has_not_been_measured_yet_holds_back_the_next_plan_of_its_own_nodes(string node, double surcharge)
    {
        var log = EpisodeLog.Empty with { Remedies = [new Remedy("abcd", default, 20, ["n1", "n2"], Undo(), 1, 400)] };

        Assert.Equal(surcharge, log.SurchargeOn(Young with { Subject = node }));
    }

    [Fact]
    public async Task Episodes_and_remedies_survive_a_restart()
    {
        using var database = new TestDatabase();
        var remedy = new Remedy("abcd", ClusterCase.Now, 2, ["n1"], Undo(), 1, 400) { State = RemedyState.Lapsed };
        await new EpisodeStore(database, NullLogger<EpisodeStore>.Instance).UpdateAsync(_ => Hot with { Remedies = [remedy] }, default);

        var restarted = new EpisodeStore(database, NullLogger<EpisodeStore>.Instance);
        await restarted.UpdateAsync(log => log, default);

        Assert.Equivalent(Hot with { Remedies = [remedy] }, restarted.Log, strict: true);
        Assert.Equal(120, restarted.Log.Of("n1")!.Harm, 1e-6);
    }

    [Theory]
    [InlineData(0, 1, 98)]
    [InlineData(0, 3, 98)]
    [InlineData(200, 1, 700)]
    [InlineData(float.NaN, float.NaN, 700)]
    public void The_bystanders_of_a_plan_do_not_hide_that_it_moved_a_new_hot_key(float keyBefore, float othersBefore, double usual)
    {
        var board = new ClusterCase().With(1, [200, .. Enumerable.Repeat(12.5, 40)]).With(2, 10).Board();
        var now = new LoadSample(TimeSpan.FromMinutes(1), board.Measured.Cpu, []);
        var earlier = now with { Cpu = [keyBefore, .. now.Cpu[1..].Select(cpu => othersBefore * cpu)] };
        var before = board.Measured with { Window = new([earlier, now], 2 * now.Span) };
        var plan = PlanWorld.Of("hot", 0);
        plan = plan with { Moves = [.. Enumerable.Range(0, 41).Select(segment => plan.Moves[0] with { Segment = new((ushort)segment) })] };

        var log = EpisodeTracker.Next(Hot, ClusterLoad.Of(board), board.MadeAt, default, [new(plan, board.MadeAt, 1, before, true)]);

        Assert.Equal(usual, Assert.Single(log.Remedies).UsualMillicores, 5.0);
        Assert.Equal(4, log.Remedies[0].Queueing, 1e-6);
    }

    [Theory]
    [InlineData(1, 2, 300)]
    [InlineData(0.78, 2, 15)]
    [InlineData(0.78, 60, 300)]
    public void A_lapsed_plan_for_a_mild_overload_counts_by_its_price(double load, double price, double surcharge) =>
        Assert.Equal(surcharge, new Remedy("abcd", default, price, ["n1"], Undo(), load, 400) { State = RemedyState.Lapsed }.Surcharge);

    private static Episode Young => new("n3", IsNode: true, null, ClusterCase.Now);

    private static Shift Undo() => Shift.None with { Owners = new Dictionary<int, ShardId> { [1] = ClusterCase.Shard(1) } };

    private static ScoreBoard Board(double first) => new ClusterCase { Use = n => new(n == 1 ? first : 0, 0, 0, 0) }.Loaded(1, 1).Board();
}
