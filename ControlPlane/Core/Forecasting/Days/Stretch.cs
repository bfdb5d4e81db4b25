namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>How a stretch of history differs from comparable days.</summary>
internal enum StretchKind : byte
{
    Ordinary,
    Burst,
    Dip,

    /// <summary>Nothing was measured for an hour or more.</summary>
    Missing,
}

/// <summary>Steps that are set aside, by their indexes in the history.</summary>
/// <param name="To">Exclusive.</param>
internal readonly record struct Stretch(int From, int To, StretchKind Kind);
