using System.Text;
using ShardConsole.NodeAgent.Redis.Commands.Scripts;
using ShardConsole.NodeAgent.Redis.Lua;
using ShardConsole.NodeAgent.State.Machines.Meta;

namespace ShardConsole.NodeAgent.Redis.Commands.Functions;

/// <summary>A library as FUNCTION LOAD parses it, and as <see cref="LibraryFile"/> holds it in JSON.</summary>
/// <param name="Code">The source with its shebang, one character per byte.</param>
internal sealed record Library(string Name, string Code, IReadOnlyList<LuaFunction> Functions)
{
    /// <summary>Reads the shebang. Returns a library without functions, or null with the error reply.</summary>
    public static Library? Parse(ReadOnlySpan<byte> source, out string? error)
    {
        var end = source.IndexOf((byte)'\n');
        error = source.Length > LuaTranslator.MaxSourceBytes ? $"ERR library exceeds the limit of {LuaTranslator.MaxSourceBytes} bytes"
            : !source.StartsWith("#!"u8) ? "ERR Missing library metadata"
            : end < 0 ? "ERR Invalid library metadata"
            : null;
        if (error is not null)
        {
            return null;
        }

        var words = Script.Words(source[..end]);
        var unknown = words.Skip(1).FirstOrDefault(word => !word.StartsWith("name=", StringComparison.OrdinalIgnoreCase));
        var name = words.Length == 2 && unknown is null ? words[1]["name=".Length..] : "";
        error = unknown is not null ? $"ERR Invalid metadata value given: {unknown}"
            : words.Length > 2 ? "ERR Invalid metadata value, name argument was given multiple times"
            : words.Length < 2 ? "ERR Library name was not given"
            : name.Length == 0 || !name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_')
                ? "ERR Library names can only contain letters, numbers, or underscores(_) and must be at least one character long"
            : !words[0].Equals("#!lua", StringComparison.OrdinalIgnoreCase) ? $"ERR Engine '{words[0][2..]}' not found"
            : null;
        return error is null ? new Library(name, Encoding.Latin1.GetString(source), []) : null;
    }

    /// <summary>The source as the sandbox compiles it.</summary>
    public static Script ScriptOf(byte[] source) => new(Script.ShaOf(source), source[Array.IndexOf(source, (byte)'\n')..], Flags: null);

    public StoredLibrary ToStored() => new(
        Name, Encoding.Latin1.GetBytes(Code), [.. Functions.Select(f => new StoredFunction(f.Name, [.. f.Flags], f.Description))]);
}
