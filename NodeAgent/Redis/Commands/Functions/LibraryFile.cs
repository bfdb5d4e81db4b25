using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Redis.Commands.Functions;

/// <summary>
/// The file in which a node up to version 0.6 stored its own libraries. Its content is never changed or deleted, and its name says how
/// far the handover to the meta group has come. Every member uses the disk, and throws <see cref="IOException"/> if that fails.
/// </summary>
internal sealed class LibraryFile(string folder)
{
    public const string Name = "functions.json";

    /// <summary>Whether the node still runs these libraries.</summary>
    public bool IsInUse => File.Exists(InUsePath);

    public string ImportedPath => InUsePath + ".imported";

    /// <summary>The file, unless there is none or it has been imported.</summary>
    public string? PendingPath => new[] { InUsePath, RetiredPath }.FirstOrDefault(File.Exists);

    private string InUsePath => Path.Combine(folder, Name);

    private string RetiredPath => InUsePath + ".importing";

    /// <summary>The libraries that have not been imported yet.</summary>
    /// <param name="damage">Why the file cannot be parsed, or null. A damaged file has no libraries.</param>
    public ImmutableArray<StoredLibrary> Read(out string? damage)
    {
        damage = null;
        if (PendingPath is not { } path)
        {
            return [];
        }

        try
        {
            var libraries = JsonSerializer.Deserialize(File.ReadAllText(path), LibraryJson.Default.ListLibrary)
                ?? throw new JsonException("It holds no list.");
            if (libraries.FindIndex(library => !IsValid(library)) is >= 0 and var invalid)
            {
                throw new JsonException($"Library {invalid + 1} has an invalid name, code or function.");
            }

            var writtenMs = new DateTimeOffset(File.GetLastWriteTimeUtc(path)).ToUnixTimeMilliseconds();
            return [.. libraries.Select(library => library!.ToStored() with { FileTimeMs = writtenMs })];
        }
        catch (JsonException e)
        {
            damage = $"{path} is damaged, and its function libraries are not used. {e.Message}";
            return [];
        }
    }

    /// <summary>After this, a restart does not bring the libraries back into use.</summary>
    public void Retire() => Rename(InUsePath, RetiredPath);

    public void MarkImported() => Rename(RetiredPath, ImportedPath);

    /// <summary>Copies libraries that have not been imported yet into the folder of a recovered node.</summary>
    public void CopyTo(string otherFolder)
    {
        if (PendingPath is not { } path)
        {
            return;
        }

        var target = new LibraryFile(otherFolder).RetiredPath;
        using (var copy = PrivateFile.Create(target))
        {
            copy.Write(File.ReadAllBytes(path));
            PrivateFile.Sync(copy);
        }

        File.SetLastWriteTimeUtc(target, File.GetLastWriteTimeUtc(path));
        PrivateFile.SyncFolder(otherFolder);
    }

    /// <summary>Whether FUNCTION LOAD could have stored it. A character beyond Latin-1 would silently become a question mark.</summary>
    private static bool IsValid(Library? library) =>
        library is not null && library.Code.All(c => c <= byte.MaxValue)
        && Library.Parse(Encoding.Latin1.GetBytes(library.Code), out _)?.Name == library.Name
        && library.Functions.All(function => function?.Flags.Contains(null) == false);

    private void Rename(string from, string to)
    {
        if (File.Exists(from))
        {
            File.Move(from, to, overwrite: true);
        }

        // Also if an earlier attempt renamed the file and failed here.
        if (File.Exists(to))
        {
            PrivateFile.SyncFolder(folder);
        }
    }
}
