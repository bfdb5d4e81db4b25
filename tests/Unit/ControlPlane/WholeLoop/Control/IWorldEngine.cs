using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

/// <summary>Carries out the moves of a <see cref="ControlWorld"/>, and presents its servers to the control plane.</summary>
internal interface IWorldEngine
{
    IFleet Fleet { get; }

    bool IsMoving { get; }

    /// <summary>Queues a move that the control plane did not request.</summary>
    void Move(int segment, int toShard);

    /// <summary>Starts what is queued. Returns the source and the target server of each running copy.</summary>
    IEnumerable<int> StartCopies();

    /// <summary>Advances the moves, and commits to the world those that end.</summary>
    /// <param name="utilisation">The demand on each server as a share of its capacity.</param>
    void Advance(int seconds, double[] utilisation);

    /// <summary>The reports of the servers that answer this poll.</summary>
    List<LoadReport> Poll();
}
