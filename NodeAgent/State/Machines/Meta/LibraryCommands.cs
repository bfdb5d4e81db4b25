using System.Collections.Immutable;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.State.Machines.Meta;

/// <summary>A change of the function libraries. Its time is not used.</summary>
internal abstract record LibraryCommand() : MetaCommand(UnixMs: 0)
{
    /// <summary>The level from which the meta group stores the libraries.</summary>
    public const int FirstLevel = 8;

    /// <inheritdoc/>
    public override int Level => FirstLevel;
}

/// <summary>FUNCTION LOAD.</summary>
internal sealed record LoadLibrary(StoredLibrary Library, bool Replaces) : LibraryCommand;

/// <summary>FUNCTION DELETE.</summary>
internal sealed record DeleteLibrary(string Name) : LibraryCommand;

/// <summary>FUNCTION FLUSH.</summary>
internal sealed record FlushLibraries : LibraryCommand;

/// <summary>A member hands over the libraries of its data folder, possibly none. It will never run them from there again.</summary>
internal sealed record ImportLibraries(NodeId Node, ImmutableArray<StoredLibrary> Libraries) : LibraryCommand;
