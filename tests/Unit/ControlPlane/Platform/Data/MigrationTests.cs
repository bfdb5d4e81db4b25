using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;

namespace ShardConsole.Unit.ControlPlane.Platform.Data;

/// <summary>Needs no server. CONTRIBUTING.md has the two commands that add a migration.</summary>
public sealed class MigrationTests
{
    [Fact]
    public void The_SQLite_migrations_match_the_model()
    {
        using var db = new DataRegistration.DesignTimeFactory().CreateDbContext([]);

        Assert.False(db.Database.HasPendingModelChanges(), "The model has changed. Add a migration with --context ControlPlaneDb.");
    }

    [Fact]
    public void The_PostgreSQL_migrations_match_the_model()
    {
        using var db = new PostgresDb.DesignTimeFactory().CreateDbContext([]);

        Assert.False(db.Database.HasPendingModelChanges(), "The model has changed. Add a migration with --context PostgresDb.");
    }
}
