using System.Security.Cryptography;
using System.Text;
using ShardConsole.NodeAgent.Redis.Lua;

namespace ShardConsole.NodeAgent.Redis.Commands.Scripts;

/// <summary>A script's source, with the flags of its shebang line.</summary>
/// <param name="Body">The source without the text of that line.</param>
/// <param name="Flags">Null if there is no shebang.</param>
internal sealed record Script(string Sha, byte[] Body, IReadOnlyList<string>? Flags)
{
    private static readonly string[] KnownFlags = ["no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys"];

    /// <summary>If the source is a library: the function to call.</summary>
    public string? Function { get; init; }

    public bool Has(string flag) => Flags?.Contains(flag) == true;

    /// <summary>Returns the cached script of a source, or adds it. Null, with the error reply, if its size or shebang is invalid.</summary>
    public static Script? Load(ReadOnlySpan<byte> source, ScriptCache cache, out string? error)
    {
        error = null;
        if (source.Length > LuaTranslator.MaxSourceBytes)
        {
            error = $"ERR script of {source.Length} bytes exceeds the limit of {LuaTranslator.MaxSourceBytes} bytes; use ARGV for data";
            return null;
        }

        var sha = Convert.ToHexStringLower(SHA1.HashData(source));
        if (cache.Find(sha) is { } cached)
        {
            return cached;
        }

        List<string>? flags = source.StartsWith("#!"u8) ? [] : null;
        var start = flags is null ? 0 : source.IndexOf((byte)'\n');
        error = flags is null ? null
            : start < 0 ? "ERR Invalid script shebang"
            : ReadShebang(Words(source[..start]), flags);
        if (error is not null)
        {
            return null;
        }

        var script = new Script(sha, source[start..].ToArray(), flags);
        cache.Add(script);
        return script;
    }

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
