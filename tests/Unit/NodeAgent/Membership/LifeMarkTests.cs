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
    public void A_restored_folder_is_old_until_it_is_repaired_even_if_no_member_remembers()
    {
        Assert.Equal(FolderAge.Current, LifeMark.Begin(folder, 0, Start).Age);
        var backup = File.ReadAllBytes(MarkFile);
        var second = LifeMark.Begin(folder, Start, Start + Hour);
        Assert.Equal((FolderAge.Current, Start + Hour), (second.Age, second.Incarnation));

        File.WriteAllBytes(MarkFile, backup);
        Assert.Equal(FolderAge.Old, LifeMark.Begin(folder, second.Incarnation, Start + (2 * Hour)).Age);
        var again = LifeMark.Begin(folder, 0, Start + (3 * Hour));
        Assert.Equal(FolderAge.Old, again.Age);

        again.MarkRepaired();
        var announced = again.Renew(again.Incarnation, Start + (4 * Hour));
        Assert.Equal(FolderAge.Current, LifeMark.Begin(folder, announced, Start + (5 * Hour)).Age);
    }

    [Theory]
    [InlineData(Start + 5000)]
    [InlineData(Start - Hour)]
    public void A_snapshot_from_before_one_renewal_is_old_whatever_the_clock_says(ulong renewedAt)
    {
        var life = LifeMark.Begin(folder, 0, Start);
        var snapshot = File.ReadAllBytes(MarkFile);
        var announced = life.Renew(life.Incarnation, renewedAt);

        File.WriteAllBytes(MarkFile, snapshot);
        Assert.Equal(FolderAge.Old, LifeMark.Begin(folder, announced, Start + Hour).Age);
    }

    [Theory]
    [InlineData(Start, nameof(FolderAge.Current))]
    [InlineData(Start + 5000, nameof(FolderAge.Old))]
    public void A_node_that_starts_first_leaves_the_evidence_intact_and_is_judged_later(ulong seen, string verdict)
    {
        LifeMark.Begin(folder, 0, Start);

        var life = LifeMark.Begin(folder, null, Start + Hour);
        Assert.Equal(FolderAge.Unconfirmed, life.Age);
        life.Confirm(Math.Max(seen, life.Incarnation));

        Assert.Equal((verdict, verdict), ($"{life.Age}", $"{LifeMark.Begin(folder, life.Incarnation, Start + (2 * Hour)).Age}"));
    }

    [Fact]
    public void What_was_seen_of_other_nodes_outlasts_a_restart_and_a_torn_file_says_nothing()
    {
        var seen = new SeenMarks(folder);
        seen.Note(new(7), Start + Hour);
        seen.Note(new(7), Start);
        seen.Note(new(8), Start);
        seen.Save();

        Assert.Equal((Start + Hour, Start), (new SeenMarks(folder).Of(new(7)), new SeenMarks(folder).Of(new(8))));
        var file = Path.Combine(folder, SeenMarks.FileName);
        File.WriteAllBytes(file, File.ReadAllBytes(file)[..24]);
        Assert.Equal(0UL, new SeenMarks(folder).Of(new(7)));
    }

    [Fact]
    public void A_disk_that_takes_no_mark_any_more_does_not_end_the_node()
    {
        var gone = Directory.CreateDirectory(Path.Combine(folder, "gone")).FullName;
        var life = LifeMark.Begin(gone, 0, Start);
        Directory.Delete(gone, recursive: true);
        life.Renew(Start, Start + Hour);

        Directory.CreateDirectory(gone);
        Assert.Equal(FolderAge.Current, LifeMark.Begin(gone, Start + Hour, Start + (2 * Hour)).Age);
    }

    [Fact]
    public void Refuted_suspicions_a_clock_that_was_set_back_and_a_folder_without_a_mark_are_no_signs_of_it()
    {
        LifeMark.Begin(folder, 0, Start);
        var back = LifeMark.Begin(folder, Start + 500, Start - Hour);
        Assert.Equal(FolderAge.Current, back.Age);
        Assert.True(back.Incarnation > Start + 500);

        File.WriteAllText(MarkFile, "torn");
        Assert.Equal(FolderAge.Current, LifeMark.Begin(folder, Start + Hour, Start).Age);
    }

    private string MarkFile => Path.Combine(folder, LifeMark.FileName);
}
