namespace ShardConsole.NodeAgent.Store.Failpoints;

/// <summary>A step that a failpoint lets fail.</summary>
internal sealed class FailpointException(string point) : IOException($"Failpoint {point} made this step fail.");
