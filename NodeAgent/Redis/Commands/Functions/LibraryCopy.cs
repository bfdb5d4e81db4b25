using ShardConsole.NodeAgent.Redis.Commands.Scripts;
using ShardConsole.NodeAgent.State.Machines.Meta;

namespace ShardConsole.NodeAgent.Redis.Commands.Functions;

/// <summary>One version of the libraries on this node, indexed by function. Immutable.</summary>
internal sealed class LibraryCopy
{
    private readonly Dictionary<string, Script> functions = new(StringComparer.OrdinalIgnoreCase);

    public LibraryCopy(LibrarySet set, long receivedAt)
    {
        (Set, ReceivedAt) = (set, receivedAt);
        foreach (var library in set.All)
        {
            var script = Library.ScriptOf(library.Code);
            foreach (var function in library.Functions)
            {
                functions[function.Name] = script with { Function = function.Name, Flags = function.Flags };
            }
        }
    }

    public LibrarySet Set { get; }

    /// <summary>A timestamp of the node's clock. The version was committed before it.</summary>
    public long ReceivedAt { get; }

    /// <summary>The script that runs a function; null if there is none.</summary>
    public Script? Find(string function) => functions.GetValueOrDefault(function);
}
