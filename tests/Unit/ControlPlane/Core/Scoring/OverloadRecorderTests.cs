using System.Text.Json;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

/// <summary>Node n1 leads two segments, and is predicted to be overloaded three hours after the start.</summary>
public sealed class OverloadRecorderTests
{
    private const int Due = 180;

    private EpisodeLog log = EpisodeLog.Empty;

    private OverloadTally Tally => log.Record!.Tally();

    [Theory]
    [InlineData(Due, 1, 1)]
    [InlineData(Due + 50, 1, 1)]
    [InlineData(Due - 50, 1, 1)]
    [InlineData(Due + 70, 0, 0)]
    public void A_prediction_holds_within_an_hour(int begin, int came, int foreseen)
    {
        Predict();

        Play(0, 400, minute => minute >= begin && minute < begin + 20 ? 900 : 300);

        Assert.Equal(new(ClusterCase.Now, 1, came, 0, 1, foreseen), Tally);
    }

    [Fact]
    public void A_prediction_counts_once_and_only_when_its_time_has_passed()
    {
        Predict();
        Predict();
        Play(0, Due + 30, _ => 300);
        Assert.Equal(0, Tally.Predicted);

        Play(Due + 30, 400, _ => 300);

        Assert.Equal(new(ClusterCase.Now, 1, 0, 0, 0, 0), Tally);
        Assert.Empty(Assert.Single(log.Record!.Predictions).Led);
    }

    [Theory]
    [InlineData(900, 1)]
    [InlineData(500, 0)]
    public void After_a_move_the_old_placement_is_judged(double peak, int prevented)
    {
        Predict();

        Play(0, 400, minute => minute is >= Due and < Due + 20 ? peak : 300, isMoved: true);

        Assert.Equal(new(ClusterCase.Now, 1, prevented, prevented, prevented, prevented), Tally);
    }

    [Fact]
    public void A_time_that_was_not_measured_counts_for_nothing()
    {
        Predict();

        Play(0, Due - 30, _ => 300);
        Play(Due + 40, 400, _ => 300);

        Assert.Equal(0, Tally.Predicted);
        Assert.Empty(log.Record!.Predictions);
    }

    [Fact]
    public void Bursts_within_an_hour_of_each_other_are_one_overload()
    {
        Play(0, 400, minute => minute % 30 < 5 && minute < 200 ? 950 : 300);
        Play(400, 420, _ => 950);

        Assert.Equal((2, 0), (Tally.Overloads, Tally.Foreseen));
    }

    [Fact]
    public void The_record_survives_storage_and_forgets_after_four_weeks()
    {
        Predict();
        log = JsonSerializer.Deserialize<EpisodeLog>(JsonSerializer.Serialize(log, JsonSerializerOptions.Web), JsonSerializerOptions.Web)!;
        Play(0, 400, minute => minute is >= Due and < Due + 20 ? 900 : 300, isMoved: true);
        Assert.Equal(1, Tally.Prevented);

        Play(30 * 1440, (30 * 1440) + 5, _ => 300);

        Assert.Equal((0, 0), (Tally.Predicted, Tally.Overloads));
    }

    private void Predict()
    {
        var cluster = new ClusterCase { Threshold = 5000, Shape = step => step == 14 ? 3 : 1 }.With(1, 150, 150).With(2, 10);
        log = log with { Record = OverloadRecorder.Next(log.Record, cluster.Board(), log, hasNewForecast: true) };
    }

    private void Play(int from, int to, Func<int, double> loadAt, bool isMoved = false)
    {
        for (var minute = from; minute < to; minute++)
        {
            var (half, now) = (loadAt(minute) / 2, ClusterCase.Now.AddMinutes(minute));
            var cluster = new ClusterCase { Threshold = 5000, HasForecast = false, Use = _ => new(isMoved ? half : 2 * half, 0, 0, 0) }
                .With(1, half).With(isMoved ? 2 : 1, half).With(2, 10);
            var board = cluster.Board() with { MadeAt = now };
            log = EpisodeTracker.Next(log, ClusterLoad.Of(board), now, TimeSpan.FromMinutes(1));
            log = log with { Record = OverloadRecorder.Next(log.Record, board, log, hasNewForecast: false) };
        }
    }
}
