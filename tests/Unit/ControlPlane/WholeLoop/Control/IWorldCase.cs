namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

/// <summary>What a <see cref="ControlWorld"/> plays. Times are seconds from <see cref="Origin"/>, and loads are millicores.</summary>
internal interface IWorldCase
{
    int Seed { get; }

    DateTimeOffset Origin { get; }

    int Start { get; }

    int End { get; }

    int PollSeconds { get; }

    /// <summary>The length of a step while nothing is being copied. It divides <see cref="PollSeconds"/>.</summary>
    int StepSeconds { get; }

    /// <summary>The relative deviation of a server's load from poll to poll.</summary>
    double Noise { get; }

    double MissedPolls { get; }

    WorldCluster Layout { get; }

    /// <summary>The demand without noise that follows each segment, and that stays on each server.</summary>
    /// <param name="owners">The present shard of each segment.</param>
    (double[] Segments, double[] Servers) DemandAt(double second, int[] owners);
}
