using System.Text;
using System.Text.Json;
using ShardConsole.NodeAgent.Redis.Commands.Scripts;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Redis.Commands.Functions;

/// <summary>
/// This node's function libraries, in one file of its data folder. As in Redis Cluster, a client loads a library on every master.
/// Thread-safe. Every member may use the disk, so none belongs on a socket thread; each throws <see cref="IOException"/> if that fails.
/// </summary>
internal sealed class LibraryStore(string folder)
{
    public const string FileName = "functions.json";

    private const int MaxBytes = 16 << 20;

    private readonly Lock gate = new();
    private volatile Contents? contents;

    public IReadOnlyList<Library> All => Current.Libraries;

    private string FilePath => Path.Combine(folder, FileName);

    private Contents Current
    {
        get
        {
            if (contents is { } known)
            {
                return known;
            }

            lock (gate)
            {
                return contents ??= new Contents(Read());
            }
        }
    }

    /// <summary>The script that runs a function; null if there is none.</summary>
    public Script? Find(string function) => Current.Functions.GetValueOrDefault(function);

    /// <summary>Returns the error reply, or null when the library is stored.</summary>
    public string? Add(Library library, bool replaces)
    {
        lock (gate)
        {
            var others = All.Where(other => other.Name != library.Name).ToList();
            if (others.Count < All.Count && !replaces)
            {
                return $"ERR Library '{library.Name}' already exists";
            }

            var taken = others.SelectMany(other => other.Functions).Select(f => f.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
            if (library.Functions.FirstOrDefault(function => taken.Contains(function.Name)) is { } clash)
            {
                return $"ERR Function {clash.Name} already exists";
            }

            if (others.Sum(other => other.Code.Length) + library.Code.Length > MaxBytes)
            {
                return $"ERR libraries exceed the limit of {MaxBytes} bytes; delete one with FUNCTION DELETE";
            }

            // Applications load their libraries whenever they start.
            if (!All.Any(other => other.Code == library.Code))
            {
                Write([.. others, library]);
            }

            return null;
        }
    }

    /// <summary>False if there is no such library.</summary>
    public bool Remove(string name)
    {
        lock (gate)
        {
            var others = All.Where(library => library.Name != name).ToList();
            var exists = others.Count < All.Count;
            if (exists)
            {
                Write(others);
            }

            return exists;
        }
    }

    /// <summary>Removes all libraries, also if the file is damaged.</summary>
    public void Clear()
    {
        lock (gate)
        {
            if (File.Exists(FilePath))
            {
                Write([]);
            }
        }
    }

    /// <summary>Whether FUNCTION LOAD could have stored it. A character beyond Latin-1 would silently become a question mark.</summary>
    private static bool IsValid(Library? library) =>
        library is not null && library.Code.All(c => c <= byte.MaxValue)
        && Library.Parse(Encoding.Latin1.GetBytes(library.Code), out _)?.Name == library.Name
        && library.Functions.All(function => function?.Flags.Contains(null) == false);

    private List<Library> Read()
    {
        try
        {
            var libraries = File.Exists(FilePath)
                ? JsonSerializer.Deserialize(File.ReadAllText(FilePath), LibraryJson.Default.ListLibrary)
                : [];
            var invalid = libraries?.FindIndex(library => !IsValid(library)) ?? throw new JsonException("It holds no list.");
            return invalid < 0
                ? [.. libraries.OfType<Library>()]
                : throw new JsonException($"Library {invalid + 1} has an invalid name, code or function.");
        }
        catch (JsonException e)
        {
            throw new IOException($"{FileName} is damaged; send FUNCTION FLUSH, and load the libraries again. {e.Message}", e);
        }
    }

    private void Write(List<Library> libraries)
    {
        var temporary = FilePath + ".new";
        File.Delete(temporary);
        using (var file = PrivateFile.Create(temporary))
        {
            JsonSerializer.Serialize(file, libraries, LibraryJson.Default.ListLibrary);
            PrivateFile.Sync(file);
        }

        File.Move(temporary, FilePath, overwrite: true);
        contents = new Contents(libraries);
        PrivateFile.SyncFolder(folder);
    }

    private sealed class Contents
    {
        public Contents(List<Library> libraries)
        {
            Libraries = libraries;
            foreach (var library in libraries)
            {
                var script = library.ToScript();
                foreach (var function in library.Functions)
                {
                    Functions[function.Name] = script with { Function = function.Name, Flags = function.Flags };
                }
            }
        }

        public List<Library> Libraries { get; }

        public Dictionary<string, Script> Functions { get; } = new(StringComparer.OrdinalIgnoreCase);
    }
}
