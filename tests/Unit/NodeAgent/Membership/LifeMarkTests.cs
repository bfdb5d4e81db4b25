using ShardConsole.NodeAgent.Membership;

namespace ShardConsole.Unit.NodeAgent.Membership;

/// <summary>Whether a data folder is told from what its node was since.</summary>
public sealed class LifeMarkTests : IDisposable
{
    private const ulong Start = 1_800_000_000_000;
    private const ulong Hour = 3_600_000;
    private readonly string folder = Directory.CreateTempSubdirectory("life-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void A_folder_that_was_put_back_is_old_and_stays_so_at_the_next_start()
    {
        Assert.False(LifeMark.Begin(folder, 0, Start).IsOld);
        var backup = File.ReadAllBytes(Path.Combine(folder, LifeMark.FileName));
        var second = LifeMark.Begin(folder, Start, Start + Hour);
        Assert.Equal((false, Start + Hour), (second.IsOld, second.Incarnation));

        File.WriteAllBytes(Path.Combine(folder, LifeMark.FileName), backup);
        var old = LifeMark.Begin(folder, second.Incarnation, Start + (2 * Hour));
        old.Renew(Start + (2 * Hour));
        Assert.Equal((true, true), (old.IsOld, LifeMark.Begin(folder, Start + (2 * Hour), Start + (3 * Hour)).IsOld));
    }

    [Fact]
    public void So_is_one_that_was_copied_from_under_a_running_node()
    {
        var life = LifeMark.Begin(folder, 0, Start);
        var snapshot = File.ReadAllBytes(Path.Combine(folder, LifeMark.FileName));
        life.Renew(Start + Hour);

        File.WriteAllBytes(Path.Combine(folder, LifeMark.FileName), snapshot);
        Assert.True(LifeMark.Begin(folder, Start + Hour, Start + Hour + 1000).IsOld);
    }

    [Fact]
    public void A_disk_that_takes_no_mark_any_more_does_not_end_the_node()
    {
        var gone = Directory.CreateDirectory(Path.Combine(folder, "gone")).FullName;
        var life = LifeMark.Begin(gone, 0, Start);
        Directory.Delete(gone, recursive: true);
        life.Renew(Start + Hour);

        Directory.CreateDirectory(gone);
        Assert.False(LifeMark.Begin(gone, Start + Hour, Start + (2 * Hour)).IsOld);
    }

    [Fact]
    public void Refuted_suspicions_a_clock_that_was_set_back_and_a_folder_without_a_mark_are_no_signs_of_it()
    {
        Assert.False(LifeMark.Begin(folder, Start + Hour, Start).IsOld);
        var back = LifeMark.Begin(folder, Start + 500, Start - Hour);
        Assert.Equal((false, Start + 1), (back.IsOld, back.Incarnation));

        File.WriteAllText(Path.Combine(folder, LifeMark.FileName), "torn");
        Assert.False(LifeMark.Begin(folder, Start + Hour, Start).IsOld);
    }
}
