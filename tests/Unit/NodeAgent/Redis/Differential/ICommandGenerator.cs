namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

/// <summary>Draws the commands of one family. <see cref="DifferentialTests"/> finds every implementation in this assembly.</summary>
internal interface ICommandGenerator
{
    /// <summary>Sends one random command and checks its reply. Both servers must hold the same data afterwards.</summary>
    Task StepAsync(ServerPair servers, Draw draw);
}
