namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>Optional for an <see cref="IFleet"/>: checks that every node is set up for watching and for moves.</summary>
internal interface IDiagnosis
{
    /// <summary>Asks every node now. Changes nothing. Ascending by node name.</summary>
    Task<IReadOnlyList<NodeDiagnosis>> DiagnoseAsync(CancellationToken cancellation);
}
