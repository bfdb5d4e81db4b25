using System.Collections.Immutable;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.State.Machines.Meta;

/// <summary>The cluster's function libraries. Persisted in the meta snapshot.</summary>
internal sealed record LibrarySet
{
    public static readonly LibrarySet Empty = new();

    /// <summary>Rises with every change, so two sets of one cluster with the same version are equal.</summary>
    public long Version { get; init; }

    public ImmutableArray<StoredLibrary> All { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Members that may still run libraries from their own data folder. Clients can change nothing until there are none.</summary>
    public ImmutableArray<NodeId> AwaitedImports { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The CRC32C of the names that were deleted last, oldest first.</summary>
    public ImmutableArray<uint> Deleted { get; init => field = value.IsDefault ? [] : value; } = [];

    public StoredLibrary? Find(string name) => All.FirstOrDefault(library => library.Name == name);
}

/// <summary>A library that has compiled. Persisted.</summary>
/// <param name="Code">The source with its shebang.</param>
internal sealed record StoredLibrary(string Name, byte[] Code, ImmutableArray<StoredFunction> Functions)
{
    /// <summary>For an imported library, when its file was last written, in Unix milliseconds; otherwise 0.</summary>
    public long FileTimeMs { get; init; }

    /// <summary>The size that counts against the limit. A few lines of code can register long names and descriptions.</summary>
    public long CountBytes() => Code.Length + Functions.Sum(function => (long)function.Name.Length + (function.Description?.Length ?? 0));

    public bool HasCodeOf(StoredLibrary other) => Code.AsSpan().SequenceEqual(other.Code);
}

/// <summary>What a library has passed to redis.register_function, without the callback. Persisted.</summary>
internal sealed record StoredFunction(string Name, ImmutableArray<string> Flags, string? Description);
