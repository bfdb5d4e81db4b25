using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Design;
using Microsoft.EntityFrameworkCore.Storage;

namespace ShardConsole.ControlPlane.Platform.Data.Postgres;

/// <summary>The model on PostgreSQL. It is a type of its own because EF Core finds a set of migrations by the context's type.</summary>
internal sealed class PostgresDb(DbContextOptions<PostgresDb> options) : ControlPlaneDb(options)
{
    public DbSet<DocumentPartRow> Documents => Set<DocumentPartRow>();

    /// <summary>Without EF Core's default strategy, which hides a lost connection in an InvalidOperationException.</summary>
    public static DbContextOptions<PostgresDb> OptionsFor(string connectionString) => new DbContextOptionsBuilder<PostgresDb>()
        .UseNpgsql(connectionString, npgsql => npgsql.ExecutionStrategy(dependencies => new NonRetryingExecutionStrategy(dependencies)))
        .AddInterceptors(PostgresText.Instance, SerialTransactions.Instance).Options;

    protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder)
    {
        base.ConfigureConventions(configurationBuilder);

        // "C" compares bytes and lowers only ASCII, as SQLite does, whatever the database's locale.
        configurationBuilder.Properties<string>().UseCollation("C").HaveConversion<PostgresText.Reader>();
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        base.OnModelCreating(modelBuilder);
        modelBuilder.Entity<DocumentPartRow>().ToTable("documents").HasKey(part => new { part.Name, part.Number });
    }

    /// <summary>Lets the tool that writes migrations make a context.</summary>
    internal sealed class DesignTimeFactory : IDesignTimeDbContextFactory<PostgresDb>
    {
        public PostgresDb CreateDbContext(string[] args) => new(OptionsFor("Host=localhost"));
    }
}

/// <summary>A piece of a document. A bytea holds at most 1 GB, and is read and written whole.</summary>
internal sealed class DocumentPartRow
{
    public string Name { get; set; } = "";

    /// <summary>From 0. Every part but the last has <see cref="PostgresDocuments.PartBytes"/>.</summary>
    public int Number { get; set; }

    /// <summary>Random, and the same in all parts of one write, so that a reader never mixes two.</summary>
    public long Version { get; set; }

    public byte[] Data { get; set; } = [];
}
