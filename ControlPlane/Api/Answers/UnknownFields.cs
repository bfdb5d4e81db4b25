using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Api.Answers;

/// <summary>
/// Writes null for the fields that a cluster cannot measure or does not have. The records are shared with the node protocol, where
/// these fields are plain numbers, so the rule is applied when JSON and CSV are written.
/// </summary>
internal static class UnknownFields
{
    private static readonly Func<FleetCapabilities, bool> NoCommands = can => !can.CountsCommands;
    private static readonly Func<FleetCapabilities, bool> NoCopies = can => !can.RetainsCopies;
    private static readonly Func<FleetCapabilities, bool> Primaries = can => can.HasPrimaries;

    private static readonly ILookup<Type, Rule> Rules = new Rule[]
    {
        new(typeof(ShardRow), NoCommands, [nameof(ShardRow.OpsPerSecond)]),
        new(typeof(Overview), NoCommands, [nameof(Overview.OpsPerSecond)], IsZero),
        new(typeof(WhatIfColumn), NoCommands, [nameof(WhatIfColumn.ViolationMinutes), nameof(WhatIfColumn.HighestP99Ms)]),
        new(typeof(ScoreBreakdown), NoCommands,
        [
            nameof(ScoreBreakdown.Reads), nameof(ScoreBreakdown.Writes), nameof(ScoreBreakdown.Kib), nameof(ScoreBreakdown.Scans),
            nameof(ScoreBreakdown.CostFactor), nameof(ScoreBreakdown.UnexplainedMillicores), nameof(ScoreBreakdown.PeakOperations),
        ]),
        new(typeof(MigrationLimits), NoCopies,
        [
            nameof(MigrationLimits.ClientP99GuardMicros), nameof(MigrationLimits.RetainSeconds), nameof(MigrationLimits.CutOverLimitMs),
            nameof(MigrationLimits.MaxNodeMoves), nameof(MigrationLimits.CutOverAttempts),
        ]),
        new(typeof(MigrationStatus), NoCopies,
        [
            nameof(MigrationStatus.ShadowLag), nameof(MigrationStatus.CutOverMicros), nameof(MigrationStatus.RetainUntilUnixMs),
            nameof(MigrationStatus.AllowedBytesPerSecond), nameof(MigrationStatus.PredictedCopyMs),
        ], IsZero),
        new(typeof(ScoreBreakdown), Primaries, [nameof(ScoreBreakdown.PeakDiskBytes)]),
        new(typeof(ClusterSummary), Primaries, [nameof(ClusterSummary.MetaLeader)]),
        new(typeof(PhaseEntry), Primaries, [nameof(PhaseEntry.RaftIndex)]),
        new(typeof(NodeCapacity), Primaries, [nameof(NodeCapacity.DiskBytesPerSecond)]),
        new(typeof(NodeCapacity), Primaries, [nameof(NodeCapacity.MemoryBytes), nameof(NodeCapacity.NetworkBytesPerSecond)], IsZero),
        new(typeof(NodeUse), Primaries, [nameof(NodeUse.DiskBytesPerSecond)]),
        new(typeof(NodeRow), Primaries, [nameof(NodeRow.RoundTripMicros)]),
        new(typeof(NodeRow), Primaries, [nameof(NodeRow.Use)], use => use is NodeUse { MemoryBytes: 0 }),
        new(typeof(ReplicaRow), Primaries, [nameof(ReplicaRow.Applied), nameof(ReplicaRow.Lag)]),
        new(typeof(MemberRow), Primaries,
        [
            nameof(MemberRow.SuspectedBy), nameof(MemberRow.Incarnation), nameof(MemberRow.RoundTripMicros), nameof(MemberRow.RoundTrips),
            nameof(MemberRow.InMetaGroup), nameof(MemberRow.LeadsMetaGroup), nameof(MemberRow.Share),
        ]),
    }.ToLookup(rule => rule.Owner);

    /// <summary>Applies the rules. <paramref name="capabilities"/> is read when a type is first used, after the host has started.</summary>
    public static void Configure(JsonSerializerOptions options, Func<FleetCapabilities> capabilities) =>
        options.TypeInfoResolver = (options.TypeInfoResolver ?? new DefaultJsonTypeInfoResolver()).WithAddedModifier(type =>
        {
            foreach (var rule in Rules[type.Type].Where(rule => rule.Applies(capabilities())))
            {
                foreach (var field in rule.Fields)
                {
                    Replace(type, options.PropertyNamingPolicy?.ConvertName(field) ?? field, rule.IsUnknown);
                }
            }
        });

    /// <summary>Whether a rule makes this field null on any kind of cluster.</summary>
    public static bool CanBeNull(Type owner, string field) => Rules[owner].Any(rule => rule.Fields.Contains(field));

    private static void Replace(JsonTypeInfo type, string name, Func<object?, bool>? isUnknown)
    {
        var old = type.Properties.Single(p => p.Name == name);
        var nullable = old.PropertyType.IsValueType ? typeof(Nullable<>).MakeGenericType(old.PropertyType) : old.PropertyType;
        var (property, read) = (type.CreateJsonPropertyInfo(nullable, name), old.Get!);
        property.Get = owner => isUnknown is not null && read(owner) is var value && !isUnknown(value) ? value : null;
        type.Properties[type.Properties.IndexOf(old)] = property;
    }

    private static bool IsZero(object? value) => value is 0L or 0.0;

    /// <summary>Fields that are null where the rule applies: always, or for the values that <paramref name="IsUnknown"/> selects.</summary>
    private sealed record Rule(Type Owner, Func<FleetCapabilities, bool> Applies, string[] Fields, Func<object?, bool>? IsUnknown = null);
}
