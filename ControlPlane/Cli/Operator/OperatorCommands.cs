using System.CommandLine;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>The commands that inspect and steer a running control plane. They use only its REST API.</summary>
internal static class OperatorCommands
{
    /// <param name="host">Called only when one of the commands runs.</param>
    public static IEnumerable<Command> Create(Func<CommandHost> host) =>
    [
        StatusCommand.Create(host),
        ClustersCommand.Create(host),
        TopologyCommands.Nodes(host),
        TopologyCommands.Shards(host),
        TopCommand.Create(host),
        ExplainCommand.Create(host),
        IncidentCommands.Incidents(host),
        IncidentCommands.Silences(host),
        CapacityCommand.Create(host),
        PlanCommands.Create(host),
        RebalanceCommand.Create(host),
        MoveCommand.Create(host),
        MigrationCommands.Create(host),
        DrainCommand.Create(host),
        HaltCommands.Halt(host),
        HaltCommands.Resume(host),
        ApplyCommand.Create(host),
    ];
}
