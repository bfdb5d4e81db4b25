using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Startup;
using static ShardConsole.Unit.NodeAgent.Store.StoreFolder;

namespace ShardConsole.Unit.NodeAgent.Store;

public sealed class EarlyCheckpointTests
{
    private const int Commits = 300;

    [Fact]
    public void Pages_are_moved_before_the_log_and_are_not_written_again_with_it()
    {
        Assert.SkipUnless(HostSystem.IsLinux, "The layer is Linux's only.");
        using var folder = new StoreFolder();
        var store = folder.Open(folder.Options with { WalPagesMovedAtOnce = 8 });
        Fill(store);
        Assert.False(store.MoveWalEarly());
        MoveAll(store);

        var moved = File.ReadAllBytes(folder.Database);
        Assert.True(moved.Length > Commits * 1000);
        Assert.True(store.CheckpointWal().Succeeded);
        Assert.Equal(moved, File.ReadAllBytes(folder.Database));
    }

    [Fact]
    public void What_was_moved_is_not_even_read_again()
    {
        Assert.SkipUnless(HostSystem.IsLinux, "The layer is Linux's only.");
        using var folder = new StoreFolder();
        var store = folder.Open();
        Fill(store);
        MoveAll(store);
        var moved = File.ReadAllBytes(folder.Database);

        // Who read it would find zeros.
        using (var log = new FileStream(folder.Wal, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            log.Write(new byte[log.Length / 2]);
        }

        Assert.True(store.CheckpointWal().Succeeded);
        Assert.Equal(moved, File.ReadAllBytes(folder.Database));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void Of_a_page_that_has_changed_since_it_was_moved_the_newest_counts()
    {
        using var folder = new StoreFolder();
        var store = folder.Open(folder.Options with { WalPagesMovedAtOnce = 8 });
        var next = 1UL;
        for (var round = 0; round < 4; round++)
        {
            for (var i = 0; i < Commits; i++, next++)
            {
                // What is cut gives its place to what comes, in the same pages.
                MustCommit(store, b => b.Append(Group, Entries(next, 1, 1, 2000)));
                MustCommit(store, b =>
                {
                    b.SetSnapshot(Group, new SnapshotMark(next, 1, ConfigurationState.OfVoters([1])));
                    b.TruncateBefore(Group, next, 1);
                });
                _ = i % 3 == 0 && store.MoveWalEarly();
            }

            Assert.True(store.CheckpointWal().Succeeded);
            using var crashed = folder.Crash();
            Assert.Equal(Show(store.LoadGroup(Group).Log), Show(crashed.Open().LoadGroup(Group).Log));
        }
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(8, 2000)]
    [InlineData(128, 100_000)]
    public void A_crash_in_the_middle_loses_nothing_and_neither_does_one_after_the_log_was_moved(int pagesAtOnce, int entryBytes)
    {
        using var folder = new StoreFolder();
        var store = folder.Open(folder.Options with { WalPagesMovedAtOnce = pagesAtOnce });
        Fill(store, entryBytes);
        for (var i = 0; i < 12; i++)
        {
            _ = store.MoveWalEarly();
        }

        MustCommit(store, b => b.Append(Group, Entries(Commits + 1, 1, 1, 2000)));
        var held = Show(store.LoadGroup(Group).Log);
        using (var crashed = folder.Crash())
        {
            Assert.Equal(held, Show(crashed.Open().LoadGroup(Group).Log));
        }

        MoveAll(store);
        Assert.True(store.CheckpointWal().Succeeded);
        MustCommit(store, b => b.Append(Group, Entries(Commits + 2, 1, 1, 2000)));
        Assert.Empty(store.Damages);
        using var later = folder.Crash();
        Assert.Equal(Show(store.LoadGroup(Group).Log), Show(later.Open().LoadGroup(Group).Log));
    }

    private static void Fill(NodeStore store, int entryBytes = 2000)
    {
        for (var i = 1UL; i <= Commits; i++)
        {
            MustCommit(store, b => b.Append(Group, Entries(i, 1, 1, entryBytes)));
        }
    }

    private static void MoveAll(NodeStore store)
    {
        for (var calls = 0; !store.MoveWalEarly(); calls++)
        {
            Assert.True(calls < 10_000, "It never ends.");
        }
    }
}
