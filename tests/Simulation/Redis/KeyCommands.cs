using System.Globalization;
using System.Text;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.Simulation.Redis;

/// <summary>
/// The Redis commands on a client's key, whose number decides its type. A write adds an element that names its attempt, or deletes the
/// key. Either way, its last argument names the attempt, so that it can be recognised in the log.
/// </summary>
internal static class KeyCommands
{
    /// <summary>Large enough that a few elements need pages.</summary>
    private const int ElementBytes = 600;

    public static readonly ValueKind[] Kinds = [ValueKind.Hash, ValueKind.Set, ValueKind.List, ValueKind.SortedSet, ValueKind.Stream];

    public static ValueKind KindOf(string key) => Kinds[int.Parse(key[1..], CultureInfo.InvariantCulture) % Kinds.Length];

    public static string[] ReadAll(string key) => KindOf(key) switch
    {
        ValueKind.Hash => ["HKEYS", key],
        ValueKind.Set => ["SMEMBERS", key],
        ValueKind.List => ["LRANGE", key, "0", "-1"],
        ValueKind.SortedSet => ["ZRANGE", key, "0", "-1"],
        _ => ["XRANGE", key, "-", "+"],
    };

    /// <param name="name">The name under which the key is stored at that moment.</param>
    public static string[] Write(SimCommand command, string name)
    {
        var element = command.Attempt.PadRight(ElementBytes);
        return command.Removes ? ["DEL", name, $"{{{command.Key}}}{command.Attempt}"] : KindOf(command.Key) switch
        {
            ValueKind.Hash => ["HSET", name, element, command.Attempt],
            ValueKind.Set => ["SADD", name, element],
            ValueKind.List => ["RPUSH", name, element],
            ValueKind.SortedSet => ["ZADD", name, "0", element],
            _ => ["XADD", name, "*", "element", element],
        };
    }

    /// <summary>The attempt of a <see cref="Write"/>; null for any other command.</summary>
    public static string? AttemptOf(ReadOnlySpan<byte> name, ReadOnlySpan<byte> lastArgument) =>
        Encoding.ASCII.GetString(name).ToUpperInvariant() is "DEL" or "HSET" or "SADD" or "RPUSH" or "ZADD" or "XADD"
            ? Encoding.ASCII.GetString(lastArgument[(lastArgument.IndexOf((byte)'}') + 1)..]).TrimEnd()
            : null;

    /// <summary>The attempts whose elements a reply contains, in its order.</summary>
    public static string[] ElementsOf(ReadOnlySpan<byte> reply) =>
        [.. Encoding.ASCII.GetString(reply).Split("\r\n").Where(line => line.Length == ElementBytes).Select(line => line.TrimEnd())];

    /// <summary>The order of a hash's or a set's elements means nothing, and a sorted set with equal scores sorts by name.</summary>
    public static string[] InOrder(string key, IEnumerable<string> elements) =>
        KindOf(key) is ValueKind.List or ValueKind.Stream ? [.. elements] : [.. elements.Order(StringComparer.Ordinal)];

    public static byte[] Encode(string[] words)
    {
        var encoder = new CommandEncoder();
        Array.ForEach(words, word => encoder.Add(Encoding.ASCII.GetBytes(word)));
        return encoder.ToArray();
    }
}
