using System.Text;
using ShardConsole.ControlPlane.Backup;
using ShardConsole.Shared.Backup;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Backup;

public sealed class KeyCollectorTests
{
    private readonly FakeShards shards = new();

    [Fact]
    public async Task Segments_that_migrate_in_both_directions_between_two_parts_are_saved_once()
    {
        shards.Before = request => (shards.Owners[0], shards.Owners[63]) =
            request == 1 ? (FakeShards.First, FakeShards.Second) : (FakeShards.Second, FakeShards.First);

        Assert.Equal(FakeShards.Keys, await SavedKeysAsync());
    }

    [Fact]
    public async Task A_segment_in_cut_over_is_fetched_when_the_map_names_its_new_owner()
    {
        shards.StaleMap = shards.Map;
        shards.Before = request =>
        {
            shards.Owners[0] = request < 4 ? default : FakeShards.Second;
            shards.StaleMap = request < 6 ? shards.StaleMap : null;
        };

        Assert.Equal(FakeShards.Keys, await SavedKeysAsync());
    }

    [Fact]
    public async Task The_keys_of_a_node_that_dies_midway_are_discarded_and_fetched_again()
    {
        shards.Dies = request => request == 1;

        Assert.Equal(FakeShards.Keys, await SavedKeysAsync());
    }

    [Fact]
    public async Task A_shard_that_keeps_failing_midway_fails_the_backup()
    {
        shards.Dies = request => request > 1;

        Assert.StartsWith("Shard s-02 cannot be read.", (await Assert.ThrowsAsync<BackupException>(SavedKeysAsync)).Message);
    }

    [Fact]
    public async Task A_shard_that_stays_unavailable_fails_the_backup_with_the_reason()
    {
        shards.Before = request => _ = request == 1 ? 0 : throw new BackupException("It has no leader.");

        Assert.Equal("Shard s-02 cannot be read. It has no leader.", (await Assert.ThrowsAsync<BackupException>(SavedKeysAsync)).Message);
    }

    private async Task<IEnumerable<string>> SavedKeysAsync()
    {
        var time = new WatchedTime();
        var saving = shards.BackupAsync(time);
        while (time.NextWaitAsync() is var wait && await Task.WhenAny(saving, wait) == wait)
        {
            time.Advance(await wait);
        }

        var backup = await BackupFile.VerifyAsync(new MemoryStream(await saving), _ => { }, default);
        var keys = await backup.ReadKeysAsync(default)
            .SelectMany(batch => batch.Select(key => Encoding.ASCII.GetString(key.Key.Span))).ToListAsync();
        Assert.Equal(keys.Count, backup.Summary.Keys);
        return keys.Order();
    }
}
