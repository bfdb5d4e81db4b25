using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>Receives a fleet's load, whether its nodes push it or the fleet polls or generates it. Safe for concurrent use.</summary>
internal interface ILoadSink
{
    /// <summary>Raised the first time that a report is accepted. Handlers must not block.</summary>
    event Action<LoadReport>? Taken;

    /// <summary>True once <see cref="StartAsync"/> has completed.</summary>
    bool IsStarted { get; }

    /// <summary>Call once, when the number of segments is known. Earlier reports get <see cref="IntakeVerdict.NotReady"/>.</summary>
    /// <param name="reportSeconds">Real seconds between two reports of a node, at least 1.</param>
    Task StartAsync(int segmentCount, int reportSeconds, CancellationToken cancellation);

    /// <summary>Counts each node, boot and sequence number once.</summary>
    Task<IntakeAnswer> AcceptAsync(LoadReport report, CancellationToken cancellation);
}

/// <summary>The outcome of a report.</summary>
internal enum IntakeVerdict
{
    /// <summary>Accepted, now or earlier.</summary>
    Taken,

    /// <summary>The cluster is not known yet. The sender keeps the report and retries.</summary>
    NotReady,

    /// <summary>From another cluster, or from a node that is not a member.</summary>
    Foreign,

    /// <summary>The figures are impossible.</summary>
    Invalid,
}

/// <summary>The verdict on a report, the reason for a refusal, and whether the report was a duplicate.</summary>
internal readonly record struct IntakeAnswer(IntakeVerdict Verdict, string Detail = "", bool Repeated = false);
