using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Shared.Plans;

/// <summary>A move of one segment to another shard.</summary>
/// <param name="Number">Position in the plan, from 1. Together with the plan's hash, it identifies the move.</param>
/// <param name="Segment">The segment to move.</param>
/// <param name="From">Owner when the plan was made: a precondition.</param>
/// <param name="To">The new owner.</param>
/// <param name="PeakMillicores">The segment's predicted peak load score within the horizon, in millicores.</param>
/// <param name="Bytes">Bytes to copy, estimated.</param>
/// <param name="Reason">Why the segment moves, and why to this target.</param>
/// <param name="StartAt">Its own start, in model time, if the plan follows its schedule; null: with the plan. Hashed only if set.</param>
/// <param name="Clump">The co-access group that moves together with this segment; null without one. Hashed only if set.</param>
public sealed record Move(
    int Number, SegmentId Segment, ShardId From, ShardId To, double PeakMillicores, long Bytes, string Reason, DateTimeOffset? StartAt = null, int? Clump = null);

/// <summary>A transfer of a shard's leadership to another of its replicas. No data is copied.</summary>
/// <param name="Number">Position in the plan. Transfers are numbered after the moves, but run before them.</param>
/// <param name="Shard">The shard.</param>
/// <param name="From">Preferred leader when the plan was made: a precondition.</param>
/// <param name="To">The new preferred leader.</param>
/// <param name="PeakMillicores">The shard's predicted peak load score within the horizon, in millicores.</param>
/// <param name="Reason">Why leadership moves, and why to this node.</param>
/// <param name="StartAt">Its own start, in model time, if the plan follows its schedule; null: with the plan. Hashed only if set.</param>
public sealed record LeaderTransfer(int Number, ShardId Shard, NodeId From, NodeId To, double PeakMillicores, string Reason, DateTimeOffset? StartAt = null);

/// <summary>Why a replica is replaced.</summary>
/// <remarks>Persisted, append-only, never renumber.</remarks>
[JsonConverter(typeof(JsonStringEnumConverter<ReplacementCause>))]
public enum ReplacementCause : byte
{
    /// <summary>Its node is dead.</summary>
    Dead = 1,

    /// <summary>Its node is to be empty.</summary>
    Drain = 2,

    /// <summary>An ended plan is taken back.</summary>
    Undo = 3,

    /// <summary>A new node takes its share of the replicas.</summary>
    Fill = 4,
}

/// <summary>A move of a shard's replica to another node. The new replica is built from the live ones before the old one is removed.</summary>
/// <param name="Number">Position in the plan, after the leader transfers.</param>
/// <param name="Shard">The shard.</param>
/// <param name="From">The node that has the replica: a precondition.</param>
/// <param name="To">A node that has no replica of the shard: a precondition.</param>
/// <param name="TakesLead">Whether the new replica takes over as preferred leader.</param>
/// <param name="Bytes">Bytes to fetch, estimated.</param>
/// <param name="Cause">Why it is replaced. If the cause is a dead node, the node must still be dead.</param>
/// <param name="Reason">What would happen without it, and why this target.</param>
public sealed record ReplicaReplacement(int Number, ShardId Shard, NodeId From, NodeId To, bool TakesLead, long Bytes, ReplacementCause Cause, string Reason);

/// <summary>A change of the number of primaries. The moves that fill or drain them are planned when it runs.</summary>
/// <param name="From">The primaries when the plan was made: a precondition.</param>
/// <param name="Replicas">The servers that come with each new primary.</param>
/// <param name="Remove">The servers that a scale-in removes, replicas included.</param>
/// <param name="Moves">The segments to move, estimated.</param>
public sealed record PlanResize(int From, int To, int Replicas, ImmutableArray<NodeId> Remove, int Moves = 0)
{
    /// <summary>The cluster's owner chooses the servers and moves the slots. Hashed only if set.</summary>
    public bool ByOwner { get; init; }

    /// <summary>Negative for a scale-in.</summary>
    [JsonIgnore]
    public int Change => To - From;
}

/// <summary>Identity of a move: the meta group accepts each one once.</summary>
public readonly record struct MoveId(string PlanHash, int Number)
{
    /// <summary>"7c1e…:3".</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{PlanHash}:{Number}");
}

/// <summary>A candidate move that the planner rejected, with the reason.</summary>
public sealed record Refusal(SegmentId Segment, ShardId From, ShardId? To, string Reason);

/// <summary>What must still hold when a plan is approved and when each of its moves starts.</summary>
/// <param name="ShardsUsed">Shards that must exist.</param>
/// <param name="MembersUsed">Nodes that must be members and alive.</param>
/// <param name="ForecastTolerance">How far a used shard's latest predicted peak may drift against the plan, as a ratio of the sharding threshold.</param>
/// <param name="ShardPeaks">The predicted peak of each used shard at planning time, in millicores and in the same order.</param>
/// <param name="ThresholdMillicores">The sharding threshold at planning time; 0 in plans of older versions, whose tolerance is relative to the planned peak. Hashed only if above 0.</param>
/// <param name="Emptied">The member that the plan drains; empty for none. Cancelling the drain ends the plan. Hashed only if set.</param>
public sealed record PlanPreconditions(
    ImmutableArray<ShardId> ShardsUsed, ImmutableArray<NodeId> MembersUsed, double ForecastTolerance, ImmutableArray<double> ShardPeaks, double ThresholdMillicores = 0, NodeId Emptied = default);

/// <summary>An immutable list of moves, leader transfers and replica replacements. The hash covers everything that an operator approves.</summary>
/// <param name="Transfers">Leader transfers, numbered after the moves. Hashed only if there are any.</param>
/// <param name="Replacements">Replica replacements, numbered after the transfers. Hashed only if there are any.</param>
/// <param name="Resize">Set only in a plan of kind "resize", which has no other action. Hashed only if set.</param>
public sealed record Plan(
    string Kind, DateTimeOffset MadeAt, ulong Epoch, string Reason, ImmutableArray<Move> Moves, PlanPreconditions Preconditions, ImmutableArray<LeaderTransfer> Transfers = default,
    ImmutableArray<ReplicaReplacement> Replacements = default, PlanResize? Resize = null)
{
    /// <summary>Leader transfers, which run before the moves.</summary>
    public ImmutableArray<LeaderTransfer> Transfers { get; init; } = Transfers.IsDefault ? [] : Transfers;

    /// <summary>Replica replacements, which run a few at a time.</summary>
    public ImmutableArray<ReplicaReplacement> Replacements { get; init; } = Replacements.IsDefault ? [] : Replacements;

    /// <summary>Moves, transfers and replacements together.</summary>
    [JsonIgnore]
    public int ActionCount => Moves.Length + Transfers.Length + Replacements.Length;

    /// <summary>Lower-case hexadecimal SHA-256 over the plan's canonical text; the first 4 digits are its short name.</summary>
    public string Hash { get; } = ComputeHash(Kind, MadeAt, Epoch, Reason, Moves, Preconditions, Transfers, Replacements, Resize);

    /// <summary>The transfer of a number; null where the number is a move's or nothing's.</summary>
    public LeaderTransfer? TransferOf(int number) => number > Moves.Length && number <= Moves.Length + Transfers.Length ? Transfers[number - Moves.Length - 1] : null;

    /// <summary>The replacement of a number; null where the number is another action's or nothing's.</summary>
    public ReplicaReplacement? ReplacementOf(int number) =>
        number > Moves.Length + Transfers.Length && number <= ActionCount ? Replacements[number - Moves.Length - Transfers.Length - 1] : null;

    /// <summary>Some of the actions, with their numbers and this plan's hash. It is for estimates, and cannot be run or looked up by number.</summary>
    public Plan Part(IReadOnlySet<int> numbers) => this with
    {
        Moves = [.. Moves.Where(move => numbers.Contains(move.Number))],
        Transfers = [.. Transfers.Where(transfer => numbers.Contains(transfer.Number))],
        Replacements = [.. Replacements.Where(replacement => numbers.Contains(replacement.Number))],
    };

    private static string ComputeHash(
        string kind, DateTimeOffset madeAt, ulong epoch, string reason, ImmutableArray<Move> moves, PlanPreconditions preconditions, ImmutableArray<LeaderTransfer> transfers,
        ImmutableArray<ReplicaReplacement> replacements, PlanResize? resize)
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"{kind}|{madeAt.ToUnixTimeMilliseconds()}|{epoch}|{reason.Length}:{reason}\n");
        foreach (var move in moves)
        {
            text.Append(CultureInfo.InvariantCulture, $"{move.Number}|{move.Segment}|{move.From}|{move.To}|{move.PeakMillicores:R}|{move.Bytes}|{move.Reason.Length}:{move.Reason}");
            if (move.StartAt is { } start)
            {
                text.Append(CultureInfo.InvariantCulture, $"|{start.ToUnixTimeMilliseconds()}");
            }

            if (move.Clump is { } clump)
            {
                text.Append(CultureInfo.InvariantCulture, $"|clump {clump}");
            }

            text.Append('\n');
        }

        text.AppendJoin(',', preconditions.ShardsUsed).Append('|').AppendJoin(',', preconditions.MembersUsed);
        text.Append(CultureInfo.InvariantCulture, $"|{preconditions.ForecastTolerance:R}|");
        foreach (var peak in preconditions.ShardPeaks)
        {
            text.Append(CultureInfo.InvariantCulture, $"{peak:R},");
        }

        if (preconditions.ThresholdMillicores > 0)
        {
            text.Append(CultureInfo.InvariantCulture, $"|{preconditions.ThresholdMillicores:R}");
        }

        if (!preconditions.Emptied.IsNone)
        {
            text.Append(CultureInfo.InvariantCulture, $"|empties {preconditions.Emptied}");
        }

        foreach (var transfer in transfers.IsDefault ? [] : transfers)
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"\nleader {transfer.Number}|{transfer.Shard}|{transfer.From}|{transfer.To}|{transfer.PeakMillicores:R}|{transfer.Reason.Length}:{transfer.Reason}");
            if (transfer.StartAt is { } start)
            {
                text.Append(CultureInfo.InvariantCulture, $"|{start.ToUnixTimeMilliseconds()}");
            }
        }

        foreach (var one in replacements.IsDefault ? [] : replacements)
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"\nreplica {one.Number}|{one.Shard}|{one.From}|{one.To}|{one.TakesLead}|{one.Bytes}|{one.Cause}|{one.Reason.Length}:{one.Reason}");
        }

        if (resize is not null)
        {
            text.Append(CultureInfo.InvariantCulture, $"\nresize {resize.From}|{resize.To}|{resize.Replicas}|{resize.Moves}|")
                .AppendJoin(',', resize.Remove).Append(resize.ByOwner ? "|owner" : "");
        }

        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString())));
    }
}
