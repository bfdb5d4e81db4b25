using System.Text;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.State.Machines.Meta;

/// <param name="Libraries">The same instance as before if nothing has changed.</param>
internal readonly record struct LibraryOutcome(LibrarySet Libraries, MetaAnswer Answer);

/// <summary>
/// Decides changes of the function libraries. Cluster clients send each one to every master, so repeating a change succeeds.
/// </summary>
internal static class LibraryRules
{
    public const int MaxBytes = BackupFormat.MaxLibraryBytes;

    /// <summary>The error code of a command that is wrong. The detail is Redis's message.</summary>
    public const string Invalid = "invalid";

    /// <summary>The error code of a change that has to wait for <see cref="LibrarySet.AwaitedImports"/>.</summary>
    public const string Importing = "importing";

    private const int MaxDeleted = 256;

    public static readonly MetaAnswer Accepted = new(true, 0, null, null);

    public static LibraryOutcome Apply(MetaState state, LibraryCommand command)
    {
        var before = state.Libraries;
        if (command is ImportLibraries import)
        {
            return Import(before, import);
        }

        var outcome = Change(before, command);
        var isUnchanged = ReferenceEquals(outcome.Libraries, before);
        if (isUnchanged && command is LoadLibrary)
        {
            // Applications load their libraries whenever they start, also during an upgrade.
            return outcome;
        }

        if (state.Members.FirstOrDefault(m => before.AwaitedImports.Contains(m.Id) && !state.IsReplaced(m.Id)) is { } awaited)
        {
            var detail = $"Node {awaited.Name} has not handed over its function libraries since the upgrade; start it or remove it";
            return new(before, new MetaAnswer(false, 0, Importing, detail));
        }

        // A former member must not import over this change.
        return isUnchanged ? outcome : new(outcome.Libraries with { Version = before.Version + 1, AwaitedImports = [] }, outcome.Answer);
    }

    /// <summary>Starts the handover from the members' data folders.</summary>
    public static LibrarySet AwaitImports(LibrarySet set, IEnumerable<Member> members) =>
        set with { Version = set.Version + 1, AwaitedImports = [.. members.Select(member => member.Id)] };

    private static LibraryOutcome Change(LibrarySet set, LibraryCommand command) => command switch
    {
        LoadLibrary load => Load(set, load.Library, load.Replaces),
        DeleteLibrary delete => Delete(set, delete.Name),
        FlushLibraries => new(set.All.IsEmpty ? set : set with { All = [] }, Accepted),
        _ => throw new InvalidDataException($"{command.GetType().Name} is no change of libraries that this version applies."),
    };

    private static LibraryOutcome Load(LibrarySet set, StoredLibrary library, bool replaces)
    {
        var existing = set.Find(library.Name);
        if (existing?.HasCodeOf(library) == true)
        {
            return new(set, Accepted);
        }

        if (existing is not null && !replaces)
        {
            return Refuse(set, $"Library '{library.Name}' already exists");
        }

        return Put(set, library);
    }

    private static LibraryOutcome Put(LibrarySet set, StoredLibrary library)
    {
        var others = set.All.RemoveAll(other => other.Name == library.Name);
        var taken = others.SelectMany(other => other.Functions).Select(f => f.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        if (library.Functions.FirstOrDefault(function => taken.Contains(function.Name)) is { } clash)
        {
            return Refuse(set, $"Function {clash.Name} already exists");
        }

        if (others.Sum(other => other.CountBytes()) + library.CountBytes() > MaxBytes)
        {
            return Refuse(set, $"libraries exceed the limit of {MaxBytes} bytes; delete one with FUNCTION DELETE");
        }

        return new(set with { All = others.Add(library) }, Accepted);
    }

    private static LibraryOutcome Delete(LibrarySet set, string name)
    {
        var hash = Crc32C.Of(Encoding.Latin1.GetBytes(name));
        if (set.Find(name) is not { } library)
        {
            return set.Deleted.Contains(hash) ? new(set, Accepted) : Refuse(set, "Library not found");
        }

        return new(set with { All = set.All.Remove(library), Deleted = [.. set.Deleted.Append(hash).TakeLast(MaxDeleted)] }, Accepted);
    }

    /// <summary>The answer's detail lists the conflicts, if any.</summary>
    private static LibraryOutcome Import(LibrarySet set, ImportLibraries import)
    {
        if (!set.AwaitedImports.Contains(import.Node))
        {
            var missing = import.Libraries.Where(library => set.Find(library.Name)?.HasCodeOf(library) != true);
            return new(set, Conflicts([.. missing.Select(library => $"{library.Name} was not imported: the handover has ended")]));
        }

        var conflicts = new List<string>();
        foreach (var library in import.Libraries)
        {
            // A node that was down has missed a replacement, so the file that was written last wins.
            var existing = set.Find(library.Name);
            var differs = existing?.HasCodeOf(library) == false;
            if (existing?.FileTimeMs >= library.FileTimeMs)
            {
                conflicts.AddRange(differs ? [$"{library.Name} was not imported: another node has a newer version"] : []);
                continue;
            }

            (set, var answer) = Put(set, library);
            if (!answer.Accepted)
            {
                conflicts.Add($"{library.Name} was not imported: {answer.Detail}");
            }
            else if (differs)
            {
                conflicts.Add($"{library.Name} replaced another node's older version");
            }
        }

        return new(set with { Version = set.Version + 1, AwaitedImports = set.AwaitedImports.Remove(import.Node) }, Conflicts(conflicts));
    }

    private static MetaAnswer Conflicts(List<string> conflicts) =>
        conflicts.Count == 0 ? Accepted : Accepted with { Detail = string.Join("; ", conflicts) };

    private static LibraryOutcome Refuse(LibrarySet set, string message) => new(set, new MetaAnswer(false, 0, Invalid, message));
}
