using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Platform.Runtime;

public sealed class ModelClockTests
{
    [Fact]
    public void Model_time_runs_at_the_factor_from_the_anchor_on()
    {
        var real = TestClock.Real();
        var clock = TestClock.Model(real, 144);

        real.Advance(TimeSpan.FromMinutes(10));

        Assert.Equal(TestClock.Start.AddDays(1), clock.GetUtcNow());
        Assert.Equal(TestClock.Start.AddSeconds(-144), clock.ToModel(TestClock.Start.AddSeconds(-1)));
        Assert.Equal(TimeSpan.FromSeconds(1), clock.ToReal(TimeSpan.FromSeconds(144)));
    }

    [Fact]
    public void A_change_of_speed_makes_no_jump_and_past_moments_map_as_before()
    {
        var real = TestClock.Real();
        var clock = TestClock.Model(real, 144);
        real.Advance(TimeSpan.FromMinutes(10));

        clock.SetFactor(4);
        real.Advance(TimeSpan.FromMinutes(15));
        var stored = clock.SetFactor(144);
        real.Advance(TimeSpan.FromMinutes(10));

        Assert.Equal(TestClock.Start.AddHours(49), clock.GetUtcNow());
        Assert.Equal(clock.GetUtcNow(), stored.ToModel(real.GetUtcNow()));
        Assert.Equal(TestClock.Start.AddHours(12), clock.ToModel(TestClock.Start.AddMinutes(5)));
        Assert.Equal(TestClock.Start.AddDays(1).AddMinutes(4), clock.ToModel(TestClock.Start.AddMinutes(11)));
    }

    [Fact]
    public void A_timer_of_model_time_fires_after_its_share_of_real_time()
    {
        var real = TestClock.Real();
        var fired = 0;
        using var timer = TestClock.Model(real, 60).CreateTimer(_ => fired++, null, TimeSpan.FromMinutes(5), Timeout.InfiniteTimeSpan);

        real.Advance(TimeSpan.FromSeconds(4.9));
        Assert.Equal(0, fired);
        real.Advance(TimeSpan.FromSeconds(0.2));
        Assert.Equal(1, fired);
    }

    [Fact]
    public void Another_pace_goes_on_from_the_moment_at_which_it_was_set()
    {
        var fast = ModelClockAnchor.Fresh(TestClock.Start, 60);

        var slow = fast.At(TestClock.Start.AddMinutes(1), 1);

        Assert.Equal(TestClock.Start.AddHours(1), slow.ToModel(TestClock.Start.AddMinutes(1)));
        Assert.Equal(TestClock.Start.AddHours(1).AddMinutes(1), slow.ToModel(TestClock.Start.AddMinutes(2)));
    }

    [Fact]
    public void A_restart_continues_the_kept_time_line()
    {
        using var database = new TestDatabase();
        var documents = database.Folder.Documents;
        var first = ModelClockAnchor.LoadOrCreate(documents, TestClock.Start, 144);

        var second = ModelClockAnchor.LoadOrCreate(documents, TestClock.Start.AddMinutes(5), 144);

        Assert.Equal(first, second);
        Assert.Equal(TestClock.Start.AddHours(12), second.ToModel(TestClock.Start.AddMinutes(5)));
    }

    [Fact]
    public void A_damaged_anchor_is_refused_with_the_file_named()
    {
        using var database = new TestDatabase();
        var file = Path.Combine(database.Folder.Path, "model-clock.json");
        File.WriteAllText(file, "{");

        var error = Assert.Throws<StartupException>(() => ModelClockAnchor.LoadOrCreate(database.Folder.Documents, TestClock.Start, 1));

        Assert.Contains(file, error.Message, StringComparison.Ordinal);
    }
}
