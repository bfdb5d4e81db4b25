namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>
/// A few rows of the command table that belong together. <see cref="CommandFamilies"/> lists every implementation.
/// </summary>
internal interface ICommandFamily
{
    IEnumerable<CommandSpec> Commands { get; }
}
