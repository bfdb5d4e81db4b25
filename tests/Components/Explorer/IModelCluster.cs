using ShardConsole.ControlPlane.Contracts.Fleet;

namespace ShardConsole.Components.Explorer;

/// <summary>Stands in for an engine's servers and sockets. All code above those is the product's.</summary>
internal interface IModelCluster : IFleet
{
    const int TickSeconds = 5;

    /// <summary>The names of the nodes that do not respond.</summary>
    HashSet<string> Stopped { get; }

    /// <summary>Reports the last interval, and takes the migrations one step further.</summary>
    Task TickAsync();

    Task GrowAsync();
}
