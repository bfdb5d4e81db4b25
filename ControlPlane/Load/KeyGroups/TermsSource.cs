using System.Text;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.KeyGroups.Core;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Load.KeyGroups;

/// <summary>Provides the terms of the cluster as it is now. Safe for concurrent use.</summary>
internal sealed class TermsSource(
    IFleet fleet, KeyGroupCache groups, TimeProvider time, ForecastStore forecasts, EpisodeStore episodes, ModelClock clock,
    IImportedKeys? imports = null)
{
    private readonly KeptAnswer<ClusterTerms> kept = new(time, TimeSpan.FromMinutes(1));

    public ClusterTerms Current => fleet.State is var state ? kept.Get([state], () => Of(state)) : ClusterTerms.OwnNodes;

    /// <inheritdoc cref="ClusterTerms.Primaries"/>
    public static IReadOnlyDictionary<string, string>? PrimariesOf(IFleet fleet) =>
        fleet is { Capabilities.HasPrimaries: true, State: var state }
        ? state.Map.Shards.ToDictionary(s => s.Id.ToString(), s => state.Find(s.PreferredLeader)?.Member.Name ?? s.Id.ToString()) : null;

    private ClusterTerms Of(FleetState state) =>
        new(PrimariesOf(fleet), state.LargestCpu)
        {
            Layout = state.OwnLayout,
            KeyGroups = groups.Report,
            Explain = Explain,
            ImportedKeyOf = segment => ImportedKeyOf(segment, state.Layout),
        };

    // A slot may have been given a segment of its own since the import.
    private string? ImportedKeyOf(int segment, SlotLayout layout) =>
        groups.Unknown != IntakeOptions.KeyNamesOff && imports?.ImportedKeyOf(segment) is { } key
        && KeyName.Of(Encoding.UTF8.GetBytes(key)) is var name && layout.SegmentOf(name.Slot).Value == segment ? name.Tag ?? key : null;

    private ServerExplanation? Explain(string name) => fleet.State is var state
        && (state.Nodes.FirstOrDefault(n => n.Member.Name == name) ?? state.Nodes.FirstOrDefault(n => n.Aliases.Contains(name))) is { } node
            ? HeatCauses.Of(
                node, state, groups.Hottest(), groups.UsualOf, groups.Unknown, forecasts.LatestResult(LoadMetric.Cpu)?.Usual ?? [],
                OverloadedSince(node))
            : null;

    private DateTimeOffset? OverloadedSince(FleetNode node) => episodes.Log.Of(node.Member.Name) is { Risen.Count: > 0 } episode
        ? time.GetUtcNow() - clock.ToReal(clock.GetUtcNow() - episode.BeganAt) : null;
}
