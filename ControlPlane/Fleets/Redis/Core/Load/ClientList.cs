using System.Globalization;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>One line of CLIENT LIST.</summary>
/// <param name="Command">Its latest one.</param>
/// <param name="Calls">The commands that it has run. A redirected one does not count. Null before Valkey 8 and Redis 8.</param>
internal sealed record ClientConnection(
    long Id, ClientIdentity Who, string Command, long IdleSeconds, long? Calls, long BytesIn, long BytesOut, long BufferBytes);

/// <summary>Parses the reply to CLIENT LIST.</summary>
internal static class ClientList
{
    private const int MaxText = 64;

    /// <summary>The clients by id, without replication, migrations and the connection that asked.</summary>
    public static Dictionary<long, ClientConnection> Parse(string reply)
    {
        var (connections, identities) = (new Dictionary<long, ClientConnection>(), new HashSet<ClientIdentity>());
        foreach (var line in reply.AsSpan().EnumerateLines())
        {
            var isServer = Field(line, " flags=").IndexOfAny("MSiEgo") >= 0;
            if (isServer || Field(line, " cmd=") is "client|list" || Number(line, "id=") is not { } id)
            {
                continue;
            }

            var library = $"{Text(line, " lib-name=")} {Text(line, " lib-ver=")}".Trim();
            var who = new ClientIdentity(Text(line, " name="), Text(line, " user="), library, HostOf(Text(line, " addr=")));
            identities.Add(who);
            identities.TryGetValue(who, out var shared);
            connections[id] = new(
                id, shared!, Text(line, " cmd="), Number(line, " idle=") ?? 0, Number(line, " tot-cmds="),
                Number(line, " tot-net-in=") ?? 0, Number(line, " tot-net-out=") ?? 0,
                Number(line, " omem=") + Number(line, " qbuf=") ?? 0);
        }

        return connections;
    }

    private static string HostOf(string address) => address.LastIndexOf(':') is > 0 and var colon ? address[..colon] : address;

    // No value has a space, so a client's name cannot imitate a field.
    private static ReadOnlySpan<char> Field(ReadOnlySpan<char> line, string name)
    {
        var start = line.IndexOf(name, StringComparison.Ordinal);
        var rest = start < 0 ? [] : line[(start + name.Length)..];
        return rest.IndexOf(' ') is >= 0 and var end ? rest[..end] : rest;
    }

    private static long? Number(ReadOnlySpan<char> line, string name) =>
        long.TryParse(Field(line, name), CultureInfo.InvariantCulture, out var value) ? value : null;

    private static string Text(ReadOnlySpan<char> line, string name)
    {
        var value = Field(line, name);
        var text = value.Length > MaxText ? $"{value[..MaxText]}…" : value.ToString();
        return text.Any(char.IsControl) ? string.Concat(text.Select(letter => char.IsControl(letter) ? '?' : letter)) : text;
    }
}
