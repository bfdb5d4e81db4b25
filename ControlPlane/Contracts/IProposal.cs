namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The response to an operator's request for a plan.</summary>
internal interface IProposal
{
    /// <summary>Null if no plan was stored.</summary>
    string? Id { get; }

    double? ExpectedStallMs { get; }

    IReadOnlyList<string> Warnings { get; }
}
