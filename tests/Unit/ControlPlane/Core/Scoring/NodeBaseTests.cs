using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

public sealed class NodeBaseTests
{
    private readonly NodeBase usual = new();
    private int age;

    [Fact]
    public void What_a_process_takes_to_start_is_not_projected()
    {
        Pass(20, 480);
        Pass(40, 200);

        Assert.Equal(0, usual.Millicores);
    }

    [Fact]
    public void A_running_process_has_its_base_within_seconds_of_the_first_report()
    {
        age = 3600;

        Pass(5, 17);

        Assert.Equal(17, usual.Millicores, 1e-9);
    }

    [Fact]
    public void What_it_takes_to_compile_is_over_with_the_first_quiet_minute()
    {
        Pass(60, 480);
        Pass(60, 300);
        Assert.Equal(300, usual.Millicores, 1e-9);

        Pass(60, 20);

        Assert.Equal(20, usual.Millicores, 1e-9);
    }

    [Fact]
    public void A_burst_changes_nothing_and_what_lasts_ten_minutes_is_there_to_stay()
    {
        Pass(120, 20);

        Pass(9 * 60, 200);
        Assert.Equal(20, usual.Millicores, 1e-9);

        Pass(60, 200);
        Assert.Equal(200, usual.Millicores, 1e-9);
    }

    [Fact]
    public void After_a_restart_it_is_as_before()
    {
        Pass(120, 20);
        age = 0;

        Pass(60, 480);

        Assert.Equal(20, usual.Millicores, 1e-9);
    }

    [Fact]
    public void More_that_segments_account_for_than_the_process_has_used_counts_as_nothing()
    {
        Pass(60, 20);

        Pass(30, -50);
        Pass(30, 50);

        Assert.Equal(25, usual.Millicores, 1e-9);
    }

    private void Pass(int seconds, double millicores)
    {
        for (var i = 0; i < seconds; i++)
        {
            usual.Add(++age * 1000, 1000, millicores);
        }
    }
}
