namespace ShardConsole.Shared.Contracts;

/// <summary>A condition of a running node that needs an operator. It lasts as long as its cause.</summary>
/// <param name="Title">Names the kind, and reads well before "on n2": "Disk full". Constant while the condition lasts.</param>
/// <param name="Detail">The values and the remedy.</param>
/// <param name="IsFault">The node's replicas cannot take writes, so they do not count toward a quorum.</param>
public sealed record NodeProblem(string Title, string Detail, bool IsFault = false);
