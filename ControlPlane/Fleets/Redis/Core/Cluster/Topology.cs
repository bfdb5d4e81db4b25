using System.Collections.Immutable;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>The members of the cluster and the owner of each slot, merged from the views of all servers that answered.</summary>
/// <param name="Servers">Ascending by name.</param>
/// <param name="SlotOwners">A node id per slot; null where no primary claims the slot.</param>
internal sealed record Topology(ImmutableArray<Server> Servers, ImmutableArray<string?> SlotOwners)
{
    /// <summary>The ids of the primaries that own slots.</summary>
    public IReadOnlySet<string> Owners { get; } = Distinct(SlotOwners);

    /// <summary>The number of slots that no primary claims.</summary>
    public int Unclaimed { get; } = SlotOwners.Count(owner => owner is null);

    /// <summary>The ids of the owners with a replica that may take over.</summary>
    public IReadOnlySet<string> Replicated { get; } =
        Servers.Where(s => s.Line.MayTakeOver).Select(s => s.Line.PrimaryId!).Intersect(Distinct(SlotOwners)).ToHashSet();

    /// <summary>Merges one poll. Null if no server of the cluster answered.</summary>
    /// <param name="knownIds">The members so far; empty for a new cluster. Servers that know none of them are ignored.</param>
    public static Topology? Merge(IReadOnlyList<NodeSnapshot> snapshots, IReadOnlySet<string> knownIds, Topology? previous)
    {
        // A node that was removed and reset keeps its id but knows only itself. The view with the most slots is the cluster's.
        var reference = snapshots
            .Where(s => knownIds.Count == 0
            || s.View.Any(line => knownIds.Contains(line.Id) && (!line.IsSelf || !line.Slots.Ranges.IsEmpty)))
            .MaxBy(s => (s.View.Sum(line => line.Slots.Count), s.View.Count(line => !line.InHandshake), s.Self.IsPrimary));
        if (reference is null)
        {
            return null;
        }

        // A seed can be a second address of a member.
        var answered = snapshots.Where(s => reference.View.Any(line => line.Id == s.Self.Id))
            .DistinctBy(s => s.Self.Id).ToDictionary(s => s.Self.Id);
        var earlier = (previous?.Servers ?? []).ToDictionary(s => s.Id, s => s.Latest);
        var servers = answered.Values.SelectMany(s => s.View).Where(line => !line.InHandshake).GroupBy(line => line.Id).Select(lines =>
        {
            var now = answered.GetValueOrDefault(lines.Key);
            var line = now is null ? lines.MaxBy(l => (l.ConfigEpoch, l.Addresses.Any()))! : Promotion(now, answered) ?? now.Self;
            return new Server(line, NameOf(line, lines, now), now)
            {
                Earlier = earlier.GetValueOrDefault(lines.Key),
                HasFailed = now is null && (lines.Any(l => l.HasFailed) || lines.All(l => l.HasLostAddress)),
            };
        }).ToList();
        return new Topology([.. WithUniqueNames(servers).OrderBy(s => s.Name, StringComparer.Ordinal)], OwnersOf(servers));
    }

    /// <summary>The cluster without some servers, unless they own slots.</summary>
    public Topology Without(IReadOnlyCollection<string> ids) =>
        ids.Count == 0 ? this : new(Servers.RemoveAll(server => ids.Contains(server.Id) && !Owners.Contains(server.Id)), SlotOwners);

    /// <summary>The same with what is stated about each server. The settings take precedence over a pod's limits.</summary>
    public Topology With(IReadOnlyList<ServerRule> settings, IReadOnlyList<ServerRule> pods) => settings.Count + pods.Count == 0 ? this
        : this with
        {
            Servers = [.. Servers.Select(s => s with { Stated = ServerRule.For(settings, s.Aliases).Or(ServerRule.For(pods, s.Aliases)) })],
        };

    /// <summary>The same cluster after a poll in which no server answered.</summary>
    public Topology Silent() => this with { Servers = [.. Servers.Select(s => s with { Now = null, Earlier = s.Latest })] };

    /// <summary>
    /// The line of a replica that was promoted after it answered, as its former primary lists it; otherwise null.
    /// Without it, each of the two would be the other's replica, and their shard would vanish.
    /// </summary>
    private static NodeEntry? Promotion(NodeSnapshot replica, Dictionary<string, NodeSnapshot> answered) =>
        replica.Self.PrimaryId is { } id && answered.GetValueOrDefault(id) is { } former && former.Self.PrimaryId == replica.Self.Id
        && former.View.FirstOrDefault(line => line.Id == replica.Self.Id) is { IsPrimary: true } promoted
        && promoted.ConfigEpoch > replica.View.FirstOrDefault(line => line.Id == id)?.ConfigEpoch
            ? promoted : null;

    // Slots come in ranges, and hashing an id for each of them would take most of a merge.
    private static HashSet<string> Distinct(ImmutableArray<string?> owners)
    {
        var (distinct, previous) = (new HashSet<string>(), "");
        foreach (var owner in owners)
        {
            if (owner is not null && owner != previous)
            {
                distinct.Add(previous = owner);
            }
        }

        return distinct;
    }

    // A node does not always know its own IP address; the others do.
    private static string NameOf(NodeEntry line, IEnumerable<NodeEntry> others, NodeSnapshot? now) =>
        others.Prepend(line).SelectMany(l => l.Addresses.Reverse()).Select(a => a.ToString()).FirstOrDefault()
        ?? now?.Address.ToString() ?? line.Id[..8];

    // A replaced node lingers under the address of its successor until it is forgotten.
    private static IEnumerable<Server> WithUniqueNames(IEnumerable<Server> servers) => servers.GroupBy(s => s.Name).SelectMany(same =>
        same.OrderBy(s => s.Now is null).Select((s, i) => i == 0 ? s : s with { Name = $"{s.Name}~{s.Id[..8]}" }));

    // As in the cluster itself, the higher configuration epoch wins a slot.
    private static ImmutableArray<string?> OwnersOf(IEnumerable<Server> servers)
    {
        var owners = new string?[Slot.Count];
        foreach (var server in servers.Where(s => s.Line.IsPrimary).OrderBy(s => (s.Line.ConfigEpoch, s.Now is not null)))
        {
            foreach (var range in server.Line.Slots.Ranges)
            {
                owners.AsSpan(range.First, range.Last - range.First + 1).Fill(server.Id);
            }
        }

        return [.. owners];
    }
}
