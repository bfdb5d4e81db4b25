using System.Security.Cryptography;
using System.Text;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Platform.Options;

/// <summary>The secret that all nodes of a cluster and its control plane share. Never logged.</summary>
internal sealed class ClusterKey(string text)
{
    /// <summary>Shortest key, characters.</summary>
    public const int MinLength = 16;

    private readonly byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(text));

    /// <summary>As it stands in the file, without white space around it: what the header of a request carries.</summary>
    public string Text { get; } = text;

    /// <summary>Key of the seals.</summary>
    public ReadOnlyMemory<byte> Bytes { get; } = Encoding.UTF8.GetBytes(text);

    /// <summary>Compares in a time that does not depend on where the two differ.</summary>
    public bool Equals(string? other) =>
        other is not null && CryptographicOperations.FixedTimeEquals(hash, SHA256.HashData(Encoding.UTF8.GetBytes(other)));

    /// <summary>Reads the key's file; where none was named, makes one in the data folder at the first start.</summary>
    /// <exception cref="StartupException">The file is missing, cannot be read, or holds no key.</exception>
    public static ClusterKey Load(NodeOptions options)
    {
        var path = options.ClusterKeyPath;
        try
        {
            if (options.ClusterKeyFile.Length == 0 && !Exists(path))
            {
                Keep(path, Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(32)));
            }

            var text = File.ReadAllText(path).Trim();
            return text.Length >= MinLength ? new ClusterKey(text)
                : throw new StartupException($"--cluster-key-file {path} has {text.Length} characters; a key needs at least {MinLength}.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"--cluster-key-file {path} cannot be read ({e.Message}). Copy it from another node, or fix its permissions.");
        }
    }

    /// <summary>Whether a file holds something. An empty one is what a start of an older version leaves that was killed while it made its key.</summary>
    public static bool Exists(string path) => new FileInfo(path) is { Exists: true, Length: > 0 };

    /// <summary>Writes the key's file for this user alone. It is there as a whole or not at all, wherever the start is interrupted.</summary>
    /// <exception cref="StartupException">It cannot be written.</exception>
    public static void Keep(string path, string text)
    {
        try
        {
            PrivateFolder.Create(Path.GetDirectoryName(Path.GetFullPath(path))!);
            PrivateFile.Replace(path, text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"The cluster key cannot be written to {path} ({e.Message}). Fix the folder's permissions, or name another one with --data.");
        }
    }
}
