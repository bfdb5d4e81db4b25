using System.Security.Cryptography;
using System.Text;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.Agents;

/// <summary>The secret that nodes and control plane share.</summary>
internal sealed class ClusterKey(string value)
{
    public const string DocumentName = "cluster.key";

    private readonly byte[] bytes = Encoding.UTF8.GetBytes(value);

    /// <summary>The key as it is sent.</summary>
    public string Value { get; } = value;

    /// <summary>Whether a sent key is this one. Takes the same time for every wrong key of the right length.</summary>
    public bool Matches(string? sent) => sent is not null && CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(sent), bytes);

    /// <summary>
    /// Reads the key file of the data folder, or else the key in PostgreSQL. The first key is stored there for other instances. A later
    /// one never replaces it, because it may be that of local nodes which were started by mistake.
    /// </summary>
    /// <exception cref="StartupException">Neither has a key, or a leftover file contradicts the stored one.</exception>
    public static ClusterKey Read(DataFolder folder, bool hasLocalNodes)
    {
        var path = Path.Combine(folder.Path, DocumentName);
        if (folder.Postgres is null)
        {
            return Read(path);
        }

        if (folder.Documents.ReadText(DocumentName)?.Trim() is { Length: > 0 } stored)
        {
            var own = File.Exists(path) ? Read(path) : new ClusterKey(stored);
            return hasLocalNodes || own.Matches(stored) ? own : throw new StartupException(
                $"{path} differs from the cluster key in the database. Delete the file, or name it with --cluster-key-file.");
        }

        var key = Read(path);
        folder.Documents.WriteText(DocumentName, key.Value);
        return key;
    }

    /// <summary>Reads a key file.</summary>
    /// <exception cref="StartupException">There is no such file, or it is empty.</exception>
    public static ClusterKey Read(string path)
    {
        var text = File.Exists(path) ? File.ReadAllText(path).Trim() : "";
        return text.Length > 0
            ? new ClusterKey(text)
            : throw new StartupException($"The cluster key file {path} is missing or empty. Copy it from the nodes and name it with --cluster-key-file.");
    }
}
