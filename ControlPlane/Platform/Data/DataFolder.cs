using System.Data.Common;
using System.Text.Json;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Platform.Data;

/// <summary>
/// The control plane's state, with its stamp "control-plane.json" (persisted, append-only fields). With <see cref="Postgres"/> the state
/// is there, and the folder holds only local nodes.
/// </summary>
internal sealed class DataFolder : IDisposable
{
    /// <summary>The database's file name.</summary>
    public const string DatabaseName = "control-plane.db";

    /// <summary>The stamp's document.</summary>
    public const string StampName = "control-plane.json";

    private const int CurrentFormat = 1;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    private readonly Lock gate = new();
    private readonly FileStream? held;
    private Stamp stamp = new(CurrentFormat, "", 0);

    private DataFolder(string path, PostgresDatabase? postgres, FileStream? held)
    {
        Path = path;
        Postgres = postgres;
        Documents = postgres?.Documents ?? new FolderDocuments(path);
        this.held = held;
    }

    /// <summary>Full path.</summary>
    public string Path { get; }

    /// <summary>Null when the state is in the folder.</summary>
    public PostgresDatabase? Postgres { get; }

    /// <summary>The state that is not in tables.</summary>
    public IDocumentStore Documents { get; }

    /// <summary>The folder or the database, to begin a sentence.</summary>
    public string Name => Postgres is null ? Path : $"The {Postgres.Name}";

    /// <summary>Completes "name …" in a remedy.</summary>
    public string Another => Postgres is null ? "another folder with --data" : "another database with --database";

    /// <summary>The SQLite database.</summary>
    public string DatabasePath => System.IO.Path.Combine(Path, DatabaseName);

    /// <summary>The cluster whose history this is; empty until one was seen.</summary>
    public string ClusterId
    {
        get
        {
            lock (gate)
            {
                return stamp.ClusterId;
            }
        }
    }

    /// <summary>Segments of that cluster; 0 until it was seen.</summary>
    public int SegmentCount
    {
        get
        {
            lock (gate)
            {
                return stamp.SegmentCount;
            }
        }
    }

    /// <summary>Opens the folder, or makes it.</summary>
    /// <param name="path">The folder.</param>
    /// <param name="exclusive">True for the one program that serves it; false to work beside that one.</param>
    /// <param name="postgres">A migrated database that holds the state. The folder is then untouched unless it is exclusive.</param>
    /// <exception cref="StartupException">It belongs to another version, is served by another program or cannot be written.</exception>
    public static DataFolder Open(string path, bool exclusive, PostgresDatabase? postgres = null)
    {
        path = System.IO.Path.GetFullPath(path);
        FileStream? held = null;
        try
        {
            if (postgres is null || exclusive)
            {
                PrivateFolder.Create(path);
            }

            held = exclusive ? Hold(path) : null;
            var folder = new DataFolder(path, postgres, held);
            folder.Load();
            held = null;
            return folder;
        }
        catch (Exception e) when (e is UnauthorizedAccessException or IOException)
        {
            throw new StartupException($"The data folder {path} cannot be used: {e.Message} Name another one with --data.");
        }
        catch (DbException e) when (postgres is not null)
        {
            throw postgres.Refusal(e);
        }
        finally
        {
            held?.Dispose();
        }
    }

    /// <summary>Binds the folder to a cluster the first time, and holds later ones to it.</summary>
    /// <returns>Null when the cluster is this folder's; else one line that says what is wrong and what to do.</returns>
    public string? Bind(string clusterId, int segmentCount)
    {
        lock (gate)
        {
            if (stamp.ClusterId == clusterId && stamp.SegmentCount == segmentCount)
            {
                return null;
            }

            // A cluster that was recovered from this folder's goes on with its history.
            if (stamp.ClusterId.Length > 0 && !ClusterLineage.Supersedes(clusterId, stamp.ClusterId))
            {
                return $"{Name} holds the history of cluster {stamp.ClusterId} ({stamp.SegmentCount} segments), but the nodes belong to cluster {clusterId} ({segmentCount} segments). Name {Another}, or the right nodes with --seed-admin.";
            }

            if (stamp.SegmentCount != 0 && stamp.SegmentCount != segmentCount)
            {
                return $"{Name} holds imports for {stamp.SegmentCount} segments, but cluster {clusterId} has {segmentCount}. Name {Another}, or import again with --segments {segmentCount}.";
            }

            Save(stamp with { ClusterId = clusterId, SegmentCount = segmentCount });
            return null;
        }
    }

    /// <summary>Fixes the number of segments before a cluster was seen; the one that stands wins.</summary>
    /// <returns>The number in force.</returns>
    public int FixSegmentCount(int segmentCount)
    {
        lock (gate)
        {
            if (stamp.SegmentCount == 0)
            {
                Save(stamp with { SegmentCount = segmentCount });
            }

            return stamp.SegmentCount;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => held?.Dispose();

    private static FileStream Hold(string path)
    {
        try
        {
            return new FileStream(System.IO.Path.Combine(path, "control-plane.lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException)
        {
            throw new StartupException($"{path} is in use by another control plane. Stop it, or name another folder with --data.");
        }
    }

    private void Load()
    {
        if (Documents.ReadText(StampName) is not { } text)
        {
            Save(stamp);
            return;
        }

        var path = Documents.Describe(StampName);
        Stamp? read;
        try
        {
            read = JsonSerializer.Deserialize<Stamp>(text, Json);
        }
        catch (JsonException e)
        {
            throw new StartupException($"{path} cannot be read ({e.Message}). Restore it, or name {Another}.");
        }

        stamp = read is { Format: CurrentFormat } ? read : throw new StartupException(
            $"{path} has format {read?.Format}; this version reads {CurrentFormat}. Start the version that wrote it, or name {Another}.");
    }

    private void Save(Stamp next)
    {
        Documents.WriteText(StampName, JsonSerializer.Serialize(next, Json));
        stamp = next;
    }

    private sealed record Stamp(int Format, string ClusterId, int SegmentCount);
}
