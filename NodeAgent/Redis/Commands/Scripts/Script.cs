using System.Security.Cryptography;
using System.Text;
using ShardConsole.NodeAgent.Redis.Lua;

namespace ShardConsole.NodeAgent.Redis.Commands.Scripts;

/// <summary>A script's source, with the flags of its shebang line.</summary>
/// <param name="Body">The source without the text of that line.</param>
/// <param name="Flags">Null if there is no shebang.</param>
internal sealed record Script(string Sha, byte[] Body, IReadOnlyList<string>? Flags)
{
    public const int ShaLength = 40;

    private static readonly string[] KnownFlags = ["no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys"];

    /// <summary>The text of the shebang line, if any. With <see cref="Body"/> behind it, it is the source.</summary>
    public byte[] Shebang { get; init; } = [];

    /// <summary>If the source is a library: the function to call.</summary>
    public string? Function { get; init; }

    public bool Has(string flag) => Flags?.Contains(flag) == true;

    /// <summary>Caches the script of a client's source. Null, with the error reply, if its size or shebang is invalid.</summary>
    public static Script? Load(ReadOnlySpan<byte> source, ScriptCache cache, out string? error)
    {
        error = null;
        var script = (source.Length > LuaTranslator.MaxSourceBytes ? null : cache.Find(ShaOf(source))) ?? Parse(source, out error);
        if (script is not null)
        {
            cache.Add(script);
        }

        return script;
    }

    /// <summary>Null, with the error reply, if the size or the shebang is invalid.</summary>
    public static Script? Parse(ReadOnlySpan<byte> source, out string? error)
    {
        if (source.Length > LuaTranslator.MaxSourceBytes)
        {
            error = $"ERR script of {source.Length} bytes exceeds the limit of {LuaTranslator.MaxSourceBytes} bytes; use ARGV for data";
            return null;
        }

        List<string>? flags = source.StartsWith("#!"u8) ? [] : null;
        var start = flags is null ? 0 : source.IndexOf((byte)'\n');
        error = flags is null ? null
            : start < 0 ? "ERR Invalid script shebang"
            : ReadShebang(Words(source[..start]), flags);
        return error is null ? new Script(ShaOf(source), source[start..].ToArray(), flags) { Shebang = source[..start].ToArray() } : null;
    }

    public static string ShaOf(ReadOnlySpan<byte> source) => Convert.ToHexStringLower(SHA1.HashData(source));

    public static string[] Words(ReadOnlySpan<byte> shebang) =>
        Encoding.Latin1.GetString(shebang).Split([' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries);

    private static string? ReadShebang(string[] words, List<string> flags)
    {
        if (words[0] != "#!lua")
        {
            return $"ERR Unexpected engine in script shebang: {words[0]}";
        }

        foreach (var option in words.Skip(1))
        {
            if (!option.StartsWith("flags=", StringComparison.Ordinal))
            {
                return $"ERR Unknown lua shebang option: {option}";
            }

            var named = option["flags=".Length..].Split(',', StringSplitOptions.RemoveEmptyEntries);
            if (named.Except(KnownFlags).FirstOrDefault() is { } unknown)
            {
                return $"ERR Unexpected flag in script shebang: {unknown}";
            }

            flags.AddRange([.. named.Except(flags)]);
        }

        return null;
    }
}
