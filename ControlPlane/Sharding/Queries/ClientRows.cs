using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>The clients' history as the console and REST show it.</summary>
internal static class ClientRows
{
    /// <summary>The current figures are the mean of this real time, so that a single poll does not decide them.</summary>
    private static readonly TimeSpan Current = TimeSpan.FromSeconds(15);

    /// <param name="span">The real time that the samples cover.</param>
    public static IReadOnlyList<ServerClients> Of(
        IEnumerable<NodeRow> nodes, ClientHistory history, TimeSpan span, DateTimeOffset realNow, ModelClock clock) =>
    [
        .. nodes.Select(node =>
        {
            var samples = history.Of(node.Id);
            var now = node.State == NodeHealth.Alive && samples.Count > 0
                ? ClientFigures.Of([.. samples.Where(sample => sample.To > samples[^1].To - Current)]) : null;
            return new ServerClients(node.Name, node.Role, now,
            [
                .. samples.Where(sample => span > TimeSpan.Zero && sample.To > realNow - span)
                    .Select(sample => sample with { From = clock.ToModel(sample.From), To = clock.ToModel(sample.To) }),
            ]);
        }),
    ];
}
