namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>The port to an operator, a managed service or a script that adds and removes servers and moves the slots itself.</summary>
internal interface IClusterOwner
{
    /// <summary>Asks for a number of primaries. It may return before the cluster has changed.</summary>
    /// <param name="giveUp">Ends the request by force.</param>
    /// <returns>Why the request failed; null if it was accepted.</returns>
    Task<string?> ResizeAsync(int primaries, CancellationToken giveUp);
}
