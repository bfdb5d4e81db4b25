using Microsoft.EntityFrameworkCore;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Platform.Data;

/// <summary>On macOS, only fullfsync makes a commit survive a power cut.</summary>
public sealed class FullSyncTests
{
    [Fact]
    public async Task The_control_planes_database_uses_fullfsync()
    {
        using var database = new TestDatabase();
        await using var db = database.CreateDbContext();

        var values = await db.Database.SqlQueryRaw<int>("PRAGMA fullfsync").ToListAsync(TestContext.Current.CancellationToken);

        Assert.Equal([1], values);
    }
}
