using System.Collections.Immutable;
using System.Globalization;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>One line of CLUSTER NODES.</summary>
/// <param name="Ip">Empty if the node has no address yet.</param>
/// <param name="Hostname">Empty unless the node announces one.</param>
/// <param name="PrimaryId">The node that it replicates; null for a primary.</param>
/// <param name="OpenSlots">Marks of a key-by-key migration. Only a node's own line has them.</param>
internal sealed record NodeEntry(
    string Id, string Ip, string Hostname, int Port, ImmutableArray<string> Flags, string? PrimaryId, ulong ConfigEpoch, SlotSet Slots,
    ImmutableArray<OpenSlot> OpenSlots)
{
    public int BusPort { get; init; }

    public bool IsSelf => Flags.Contains("myself");

    public bool IsPrimary => Flags.Contains("master") || Flags.Contains("primary");

    /// <summary>A majority of the primaries considers the node down.</summary>
    public bool HasFailed => Flags.Contains("fail");

    /// <summary>The server whose view this is gets no answer from the node on the cluster bus.</summary>
    public bool IsSuspected => HasFailed || Flags.Contains("fail?");

    /// <summary>Another node answers at its address. Redis never marks such a node as failed.</summary>
    public bool HasLostAddress => Flags.Contains("noaddr");

    public bool MayTakeOver => PrimaryId is not null && !Flags.Contains("nofailover");

    /// <summary>The node has a temporary id and is not a member yet.</summary>
    public bool InHandshake => Flags.Contains("handshake");

    /// <summary>The announced addresses, the IP address first.</summary>
    public IEnumerable<ServerAddress> Addresses =>
        new[] { Ip, Hostname }.Where(host => host.Length > 0 && Port > 0).Select(host => new ServerAddress(host, Port));

    /// <summary>Whether its chain of primaries in the view has no end. A late message after a failover can cause that.</summary>
    public bool ReplicatesInALoop(IEnumerable<NodeEntry> view)
    {
        var (seen, id) = (new HashSet<string>(), PrimaryId);
        while (id is not null && seen.Add(id))
        {
            id = view.FirstOrDefault(line => line.Id == id)?.PrimaryId;
        }

        return id is not null;
    }

    /// <exception cref="FormatException">A line is malformed.</exception>
    public static ImmutableArray<NodeEntry> ParseAll(string reply) =>
        [.. reply.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(Parse)];

    private static NodeEntry Parse(string line)
    {
        // <id> <ip:port@bus[,hostname[,key=value…]]> <flags> <primary> <ping> <pong> <epoch> <link> <slots…>
        var fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (fields.Length < 8 || fields[0].Length != 40 || !fields[0].All(char.IsAsciiHexDigit))
        {
            throw Malformed(line);
        }

        var names = fields[1].Split(',');
        var endpoint = names[0].Split('@')[0];
        var colon = endpoint.LastIndexOf(':');
        if (colon < 0 || !ushort.TryParse(endpoint.AsSpan(colon + 1), CultureInfo.InvariantCulture, out var port)
            || !ulong.TryParse(fields[6], CultureInfo.InvariantCulture, out var epoch))
        {
            throw Malformed(line);
        }

        var slots = fields.Skip(8).ToLookup(field => field[0] == '[');
        return new NodeEntry(
            fields[0], endpoint[..colon].Trim('[', ']'), names is [_, var host, ..] && ServerAddress.IsHost(host) ? host : "", port,
            [.. fields[2].Split(',')], fields[3] == "-" ? null : fields[3], epoch,
            SlotSet.Of(slots[false].Select(field => SlotRange.TryParse(field, out var range) ? range : throw Malformed(line))),
            [.. slots[true].Select(field => ParseMark(field) ?? throw Malformed(line))])
        {
            BusPort = names[0].Split('@') is [_, var bus] && ushort.TryParse(bus, CultureInfo.InvariantCulture, out var given) ? given : 0,
        };
    }

    // "[93->-<id>]" is migrating, "[93-<-<id>]" is importing.
    private static OpenSlot? ParseMark(string field) =>
        field.Trim('[', ']').Split('-') is [var slot, ">" or "<", _] parts
            && int.TryParse(slot, CultureInfo.InvariantCulture, out var number)
            ? new OpenSlot(number, IsImporting: parts[1] == "<") : null;

    private static FormatException Malformed(string line) =>
        new($"CLUSTER NODES returned a line that cannot be read: {line[..Math.Min(line.Length, 160)]}");
}

/// <summary>A slot that is marked as migrating or importing.</summary>
internal readonly record struct OpenSlot(int Slot, bool IsImporting);
