namespace ShardConsole.ControlPlane.Core.Episodes;

/// <remarks>Persisted by number, append-only.</remarks>
internal enum PredictionOutcome
{
    /// <summary>Its time has not been measured.</summary>
    Pending,

    /// <summary>Its time was measured without an overload, which may still come late.</summary>
    Overdue,

    Came,

    /// <summary>It came on the node's segments of that time, some of which had moved away.</summary>
    Prevented,

    DidNotCome,
}

/// <summary>An overload of a node's CPU that was predicted while the node was calm.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="At">When the overload was to begin.</param>
/// <param name="Led">The segments that the node led when it was predicted; empty once it is judged.</param>
/// <param name="Followed">The same for those that it followed.</param>
internal sealed record OverloadPrediction(string Node, DateTimeOffset MadeAt, DateTimeOffset At, int[] Led, int[] Followed)
{
    public PredictionOutcome Outcome { get; init; }

    internal bool IsOpen => Outcome is PredictionOutcome.Pending or PredictionOutcome.Overdue;
}

/// <summary>The overloads of a node's CPU that were less than an hour apart.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Until">When it was last measured, to within ten minutes.</param>
internal sealed record RecordedOverload(string Node, DateTimeOffset BeganAt, DateTimeOffset Until, bool WasForeseen);

/// <summary>What was predicted, and what happened.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Since">The start of the time that it covers.</param>
internal sealed record OverloadRecord(
    DateTimeOffset Since, IReadOnlyList<OverloadPrediction> Predictions, IReadOnlyList<RecordedOverload> Overloads)
{
    public OverloadTally Tally()
    {
        int Count(PredictionOutcome outcome) => Predictions.Count(prediction => prediction.Outcome == outcome);
        var came = Count(PredictionOutcome.Came) + Count(PredictionOutcome.Prevented);
        return new(
            Since, came + Count(PredictionOutcome.DidNotCome), came, Count(PredictionOutcome.Prevented), Overloads.Count,
            Overloads.Count(overload => overload.WasForeseen));
    }
}

/// <summary>How well this cluster's CPU overloads were predicted, in up to 28 days.</summary>
/// <param name="Since">The start of that time.</param>
/// <param name="Predicted">The overloads that were predicted for a calm node, and whose time has passed.</param>
/// <param name="Came">Those of them that came within an hour of their time, under the placement that they were predicted for.</param>
/// <param name="Prevented">Those that came only under that placement, because segments or leaders had moved.</param>
/// <param name="Overloads">The real overloads, including the prevented ones.</param>
/// <param name="Foreseen">Those of them that were predicted at least an hour ahead.</param>
internal sealed record OverloadTally(DateTimeOffset Since, int Predicted, int Came, int Prevented, int Overloads, int Foreseen);
