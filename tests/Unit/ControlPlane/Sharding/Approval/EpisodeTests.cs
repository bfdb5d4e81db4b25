using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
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
            log, Overloads.LoadOf(Board(millicores)), ClusterCase.Now, TimeSpan.FromSeconds(5.0 / refreshes));

        var first = Refresh(EpisodeLog.Empty, 1000);
        var ended = Refresh(Enumerable.Repeat(1000.0, refreshes - 1).Aggregate(first, Refresh), 400);

        Assert.InRange(first.Of("n1")!.Harm, 18, 20);
        Assert.Equal(20, ended.Of("n1")!.TotalHarm, 1e-6);
    }

    [Fact]
    public async Task Episodes_survive_a_restart()
    {
        using var database = new TestDatabase();
        await new EpisodeStore(database, NullLogger<EpisodeStore>.Instance).UpdateAsync(_ => Hot, default);

        var restarted = new EpisodeStore(database, NullLogger<EpisodeStore>.Instance);
        await restarted.UpdateAsync(log => log, default);

        Assert.Equivalent(Hot, restarted.Log, strict: true);
        Assert.Equal(120, restarted.Log.Of("n1")!.Harm, 1e-6);
    }

    [Fact]
    public async Task Episodes_that_were_stored_beside_remedies_open()
    {
        const string Stored = """
            {"episodes":[{"subject":"n1","isNode":true,"resource":null,"beganAt":"2026-03-02T03:00:00+00:00","load":1,"risen":[3],
            "seconds":30,"harm":120,"totalHarm":120,"rate":4,"calmSeconds":null,"endedAt":null}],
            "remedies":[{"plan":"abcd","startedAt":"2026-03-02T03:00:00+00:00","price":2,"nodes":["n1"],
            "undo":{"owners":{},"leaders":{}},"before":1,"movedMillicores":400,"state":"Lapsed"}]}
            """;
        using var database = new TestDatabase();
        await using (var db = database.CreateDbContext())
        {
            db.Settings.Add(new() { Name = "episodes", Value = Stored });
            await db.SaveChangesAsync();
        }

        var store = new EpisodeStore(database, NullLogger<EpisodeStore>.Instance);
        await store.UpdateAsync(log => log, default);

        Assert.Equal((30, 120, 3), (store.Log.Of("n1")!.Seconds, store.Log.Of("n1")!.Harm, Assert.Single(store.Log.Of("n1")!.Risen)));
    }

    private static ScoreBoard Board(double first) => new ClusterCase { Use = n => new(n == 1 ? first : 0, 0, 0, 0) }.Loaded(1, 1).Board();
}
